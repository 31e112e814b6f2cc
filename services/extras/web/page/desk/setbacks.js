// Tell an operator that a flight was displaced, moved or otherwise lost: at once,
// or when the desk is opened again. A setback that the board shows gets no notice.
//
// The browser stores which setbacks a visible page has told, and which flights
// were live. So it also notices a flight that the server no longer lists.
import {loadPort} from "../common/api.js";
import {isolated, portName} from "../common/names.js";
import {N_, say, sayStored, sayWord, storedText} from "../common/words.js";
import {isGivenUp} from "./airborne.js";
import {closedText} from "./closed.js";
import {isLive} from "./flight_list.js";
import {clockOf, DAY, HOUR, loadClock} from "./local.js";
import {recall, remember} from "./memory.js";
import {followPorts} from "./port_list.js";
import {unansweredText} from "./readiness.js";
import {signal} from "./signals.js";
/** @import {FlightChange, Port} from "#openapi" */
/** @import {StoredText, Text} from "../common/words.js" */
/** @import {Flight, FlightList, Row} from "./flight_list.js" */
/** @import {Desk} from "./main.js" */

/**
 * @typedef {{id: string, route: StoredText, port: string, start: number, end:
 *   number}} Brief
 */

/** @typedef {{brief: Brief, leg?: Row, key?: string}} News */

const NOTICES_MAX = 2; // at one time; one more counts the others
const OPEN_MAX = 16; // more notices than the page holds
const LIVE_MAX = 500; // so many of the next flights are stored

/**
 * Return a lost flight's slot at the port that has closed, and that port as it is now.
 * watchSetbacks() sets this.
 * @type {(row: Row) => [Port?, Row?]}
 */
let closedSlotOf = () => [];

/**
 * @param {Row[]} legs
 * @returns {string}
 */
export const routeOf = (legs) =>
  legs.map(({port}) => portName(port)).join(" → ");

/** @param {FlightChange} change */
function setbackWord({from, to, cause, moved}) {
  if (cause === "terminate") return "terminated";
  if (!isLive({state: to})) return cause === "close_pad" ? "closed" : to;
  if (cause === "end_emergency") return "emergency_ended";
  if (to === "contingent" && from !== "cleared")
    return cause === "revoke" ? "unblocked" : "contingent";
  return moved ? "moved" : from === "cleared" ? "withdrawn" : "changed";
}

/**
 * False if a leg has no setback, or has got another slot since then.
 * @param {Row} leg
 */
const isHit = ({setback, state, port, pad, start, end, emergency}) =>
  Boolean(setback) &&
  !(emergency && setbackWord(setback) !== "withdrawn") &&
  setback.port === port &&
  setback.pad === pad &&
  setback.start <= end &&
  start <= setback.end &&
  (setback.to !== "contingent" || state === "contingent");

/**
 * Return the leg with the flight's newest setback, or undefined. An ended leg
 * comes before one that was only changed by the same block.
 * @param {Flight} flight
 * @returns {Row | undefined}
 */
export const hitLeg = ({legs}) =>
  legs
    .filter((leg) => isHit(leg) && !isGivenUp(leg))
    .sort(
      (a, b) =>
        b.setback.height - a.setback.height ||
        Number(isLive(a)) - Number(isLive(b)),
    )[0];

const SETBACKS = {
  preempted: N_("Displaced by a flight of higher priority. Book another time."),
  closed: N_("Revoked, because a pad was closed. Book another time or pad."),
  revoked: N_("Revoked by the port or the authority."),
  terminated: N_("Ended by the authority."),
  cancelled: N_("Ended, and not by you. Ask the authority why."),
  expired: N_("Expired before it was confirmed or used."),
  no_show: N_("Ended, because it was not used in time."),
  moved: N_("Moved to {0}, pad {1}: {2}."),
  withdrawn: N_("The clearance at {0} is revoked. Do not use it."),
  contingent: N_(
    "The flight has no regular slot at {0} any more. Call the port.",
  ),
  unblocked: N_(
    "{0} no longer keeps its pad free for this aircraft. Call the port.",
  ),
  emergency_ended: N_(
    "The emergency at {0} was ended, and not by you. If the aircraft is in the air, declare it again, and call the port.",
  ),
  changed: N_("The port or the authority has changed it."),
};

/** @param {Row} row */
const isClosedOut = ({setback}) =>
  Boolean(setback?.closed_port) && setbackWord(setback) === "closed";

/** @param {FlightChange} setback */
const closureText = ({closed_port: port, reason}) =>
  port
    ? say(
        "Reason for the closure at {0}: {1}",
        portName(port),
        isolated(reason),
      )
    : say("Reason for the closure: {0}", isolated(reason));

/**
 * Describe a setback by the slot that it has hit, wherever the leg is now.
 * @param {Row} row
 * @param {"span" | "fullSpan"} [form] of its times
 * @returns {string}
 */
export function setbackText(row, form = "span") {
  if (row.withdrawn) return say("Ended after its clearance was withdrawn.");
  if (row.unanswered) return unansweredText(row);

  const {setback} = row,
    {port, pad, start, end} = setback;
  const [closed, slot] = isClosedOut(row) ? closedSlotOf(row) : [];
  const closure =
    slot && closedText(closed, slot, form === "span" ? "moment" : "fullMoment");
  if (closure) return `${say("Revoked.")} ${closure}`;

  const text = sayWord(
    SETBACKS,
    setbackWord(setback),
    portName(port),
    pad,
    clockOf(port)[form](start, end),
  );
  return setback.reason ? `${text} ${closureText(setback)}` : text;
}

/**
 * Return the port that a setback's text says to call, if any.
 * @param {Row} row
 * @returns {string[]}
 */
export const portsToCall = ({setback}) =>
  ["contingent", "unblocked", "emergency_ended"].includes(setbackWord(setback))
    ? [setback.port]
    : [];

/**
 * True if the pilot's view follows this landing, and so has the news as its head.
 * @param {News} news
 * @param {FlightList} list
 */
const isFlown = ({leg}, list) =>
  leg?.airborne &&
  list.flightOf(leg.reservation).legs.find(isLive) === leg &&
  location.hash === "#pilot?reservation=" + leg.reservation;

/**
 * Red means "act now": from an hour before the take-off until the flight's end.
 * @param {News} news
 * @param {number} now
 */
const isUrgent = ({brief: {start, end}, leg}, now) =>
  leg?.airborne || (start < now + HOUR && (now < end || (leg && isLive(leg))));

/** @param {News} news */
const newsText = ({brief: {route, port, start}, leg}) =>
  [leg?.aircraft, sayStored(route), clockOf(port).fullMoment(start)]
    .filter(Boolean)
    .join(", ") +
  ": " +
  (leg
    ? setbackText(leg, "fullSpan")
    : say(
        "This flight is no longer listed, and the reason is unknown. See the flight log.",
      ));

/**
 * @param {Desk} desk
 * @param {FlightList} list
 * @param {() => void} drawBoard calls setShown() if the board is visible
 */
export function watchSetbacks(desk, list, drawBoard) {
  const name = "flights " + desk.party.key.hex;
  /** @type {{told: string[], live: Brief[]}} */
  const stored = JSON.parse(recall("localStorage", name)) ?? {
    told: [],
    live: [],
  };
  const told = new Set(stored.told); // "id height"
  let {live} = stored;
  /** @type {Flight[] | null} */
  let checked = null;
  /** @type {Set<string>} */
  let shown = new Set(); // the ids of the flights whose setbacks the board shows
  /** @type {{news: News[], close: () => void}[]} */
  let notices = [];
  const closed = followPorts(desk, drawBoard);
  closedSlotOf = ({reservation, setback: {closed_port: name}}) => [
    closed.ports.get(name),
    list.flightOf(reservation)?.legs.findLast(({port}) => port === name),
  ];

  /** @param {Flight} flight */
  const briefOf = ({id, legs}) => ({
    id,
    route: storedText(() => routeOf(legs)),
    port: legs[0].port,
    start: legs[0].start,
    end: legs.at(-1).end,
  });

  /**
   * @param {News[]} news
   * @param {Text} text
   * @param {string[]} [ports]
   */
  function notify(news, text, ports) {
    const isRed = news.some((one) => isUrgent(one, desk.now()));
    notices = [
      ...notices.slice(-OPEN_MAX),
      {news, close: desk.notify(text, isRed ? "bad" : "bad can-wait", ports)},
    ];
  }

  /**
   * A notice is written once, so it waits for the closure's end.
   * @param {string} port
   */
  async function loadClosed(port) {
    const [record] = await Promise.all([loadPort(port), loadClock(port)]);
    if (record) closed.ports.set(port, record);
  }

  /** @param {News[]} all */
  async function tell(all) {
    if (all.length === 0) return;
    drawBoard();
    const news = all.filter(
      (one) => !shown.has(one.brief.id) && !isFlown(one, list),
    );
    const first = news.slice(0, NOTICES_MAX),
      rest = news.slice(NOTICES_MAX);
    await Promise.allSettled(
      first.flatMap(({brief, leg}) => [
        ...[brief, leg ?? brief].map(({port}) => loadClock(port)),
        leg && isClosedOut(leg) && loadClosed(leg.setback.closed_port),
      ]),
    );

    signal("setback");
    for (const one of first)
      notify([one], () => newsText(one), one.leg && portsToCall(one.leg));
    if (rest.length > 0)
      notify(rest, () =>
        say(
          "More flights are lost or changed ({0}). See My flights.",
          rest.length,
        ),
      );
  }

  /**
   * Close the notices that the board repeats.
   * @param {Flight[]} flights
   */
  function setShown(flights) {
    shown = new Set(flights.map(({id}) => id));
    closeOld();
  }

  // The notice of a lost slot would mislead a pilot who has another slot by now.
  function closeOld() {
    const old = notices.filter(({news}) =>
      news.every(
        ({brief, leg, key}) =>
          shown.has(brief.id) || (leg?.airborne && !told.has(key)),
      ),
    );
    notices = notices.filter((one) => !old.includes(one));
    old.forEach(({close}) => close());
  }

  /** @param {Flight[]} flights */
  function findNews(flights) {
    const now = Date.now();
    const listed = new Set(
      flights.flatMap(({legs}) => legs.map((leg) => leg.reservation)),
    );
    const hits = flights
      .filter(hitLeg)
      .map((flight) => ({brief: briefOf(flight), leg: hitLeg(flight)}))
      .filter(({brief}) => brief.end > now - DAY)
      .map((hit) => ({
        ...hit,
        key: `${hit.leg.reservation} ${hit.leg.setback.height}`,
      }));
    closed.need(
      hits
        .filter(({leg}) => isClosedOut(leg))
        .map(({leg}) => leg.setback.closed_port),
    );
    const gone = live.filter(
      ({id, end}) => list.isComplete && end > now && !listed.has(id),
    );

    const news = [
      ...hits.filter(({key}) => !told.has(key)),
      ...gone.map((brief) => ({brief})),
    ];
    told.clear();
    hits.forEach(({key}) => told.add(key));
    live = flights
      .filter(({legs}) => legs.some(isLive))
      .slice(0, LIVE_MAX)
      .map((flight) => ({
        ...briefOf(flight),
        id: flight.legs.findLast(isLive).reservation,
      }));
    return news;
  }

  // Nobody reads a hidden tab, and it may be closed unseen.
  function save() {
    if (checked && !document.hidden)
      remember("localStorage", name, JSON.stringify({told: [...told], live}));
  }

  document.addEventListener("visibilitychange", save);
  list.watch(() => {
    if (list.flights === checked) return;
    checked = list.flights;
    tell(findNews(checked)).then(closeOld);
    save();
  });
  return {setShown};
}
