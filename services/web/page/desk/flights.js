// The view "My flights": each flight or single slot with its state, and the
// operator's files.
import {classes, el, fill} from "../common/dom.js";
import {portName, watchNames} from "../common/names.js";
import {NC_, N_, isParked, number, say, sayWord} from "../common/words.js";
import {createCalendar} from "./calendar.js";
import {callShape} from "./call.js";
import {createReports} from "./files.js";
import {
  actionName,
  movementText,
  actionsOf,
  addChangeSentences,
  openChange,
  shortId,
} from "./flight_change.js";
import {flightList, isLive, pilotAddress} from "./flight_list.js";
import {fingerprint} from "./join.js";
import {amount, clockOf} from "./local.js";
import {endsTooSoon, may, tooSoonText} from "./party.js";
import {
  hitLeg,
  portsToCall,
  routeOf,
  setbackText,
  watchSetbacks,
} from "./setbacks.js";
import {errorText} from "./signing.js";
import {canTakeOff} from "./start.js";
import {isHeldInVain} from "./turnaround.js";
/** @import {Child} from "../common/dom.js" */
/** @import {Flight, FlightList, Proof, Row} from "./flight_list.js" */
/** @import {Desk, View} from "./main.js" */
/** @import {Party} from "./party.js" */

const PAGE = {live: 20, ended: 5}; // so many flights are shown, and then added
/** @type {Record<string, string>} */
const MOODS = {
  confirmed: "good",
  held: "warn",
  waitlisted: "warn",
  unverified: "warn",
  overstay: "bad",
  contingent: "bad",
  preempted: "bad",
  revoked: "bad",
  no_show: "bad",
  expired: "bad",
};

// ---- one flight ----

/**
 * Return the word for a flight's state. Only a proof says "reserved" or
 * "cancelled", and only the pilot's view says "cleared".
 * @param {Flight} flight
 * @param {FlightList} list
 */
function stateOf(flight, list) {
  const live = flight.legs.filter(isLive),
    leg = live.at(-1) ?? flight.legs.at(-1);
  if (
    live.length > 0 &&
    leg.state !== "confirmed" &&
    leg.state !== "cleared" &&
    leg.state !== "held"
  )
    return isParked(leg) ? "parked" : leg.state;
  if (
    live.some(
      (one) => one.airborne || one.unreported || one.state === "cleared",
    )
  )
    return "under_way";
  if (live.length === 0 && leg.state !== "cancelled") return leg.state;

  const proofs = (live.length > 0 ? live : [leg]).map((one) =>
    list.proofOf(one, flight),
  );
  if (proofs.includes(undefined)) return "checking";
  if (proofs.every((proof) => proof?.state === leg.state)) return leg.state;
  return live.length > 0 ? "unverified" : "ended";
}

/**
 * @param {Row} leg
 * @param {Proof | null | undefined} proof
 */
function priceText(leg, proof) {
  const {price = 0, currency} = proof?.price ?? leg.terms ?? {};
  const text = price > 0 ? amount(price, currency) : say(NC_("price", "free"));
  return proof?.price
    ? text
    : proof === undefined
      ? ""
      : say("{0} (not verified)", text);
}

/**
 * @param {Row} leg
 * @param {Flight} flight
 * @param {FlightList} list
 */
function legShape(leg, flight, list) {
  const clock = clockOf(leg.port);
  return el(
    "li",
    {key: leg.reservation, class: classes(!isLive(leg) && "over")},
    el("span", {class: "movement"}, movementText(leg.movement)),
    el("b", {}, say("{0}, pad {1}", portName(leg.port), leg.pad)),
    el("span", {class: "when"}, clock.span(leg.start, leg.end)),
    el(
      "span",
      {class: "price"},
      isLive(leg) && priceText(leg, list.proofOf(leg, flight)),
    ),
  );
}

/**
 * @param {Flight} flight
 * @param {string} state
 */
function remarkOf(flight, state) {
  const hit = hitLeg(flight),
    {port, until} = flight.legs[0];
  if (hit && (hit.setback.height === hit.change.height || hit.setback.moved))
    return el(
      "p",
      {class: "message bad"},
      setbackText(hit),
      callShape(portsToCall(hit)),
    );
  if (flight.legs.some((leg) => isLive(leg) && leg.stranded))
    return el(
      "p",
      {class: "message bad"},
      say(
        "The landing after this take-off was taken away. Book another one " +
          "before you fly.",
      ),
    );
  if (flight.legs[0].state === "held")
    return el(
      "p",
      {class: "message warn"},
      say("Confirm it before {0}, or it ends.", clockOf(port).moment(until)),
    );
  return (
    state === "unverified" &&
    el(
      "p",
      {class: "note"},
      say(
        "The server lists this, but has no block that proves this time and " +
          "pad. That is usual after a waiting list, a diversion, an early " +
          "start or a new key, and for old blocks.",
      ),
    )
  );
}

/**
 * No block proves whose a key is. So name each other key that a proof rests on.
 * @param {Party} party
 * @param {Flight} flight
 * @param {FlightList} list
 */
function signerShape(party, flight, list) {
  const signers = flight.legs
    .filter(isLive)
    .map((leg) => list.proofOf(leg, flight)?.signer)
    .filter((key) => key && key !== party.key.hex);
  const names = [...new Set(signers)].map((key) =>
    key === party.hex
      ? say("the company's own key")
      : party.keys.find((one) => one.key === key).label || fingerprint(key),
  );
  return (
    names.length > 0 &&
    el(
      "p",
      {key: "signer", class: "note signer"},
      say(
        "Signed by {0}. The server lists that key for {1}.",
        names.join(", "),
        party.name,
      ),
    )
  );
}

const REQUESTS = {
  asked_start: N_(
    "A request to take off is open since {0}. The aircraft may start.",
  ),
  asked_land: N_("A request to land is open since {0}."),
  unreported: N_(
    "The port has not reported the outcome of the take-off. The aircraft " +
      "may start, or be in the air.",
  ),
};

/**
 * A dispatcher must see what can start an aircraft, whichever device has asked.
 * @param {Row} leg
 */
function requestShape(leg) {
  const word =
    leg.asked > 0
      ? canTakeOff(leg) && !leg.airborne
        ? "asked_start"
        : "asked_land"
      : leg.unreported && "unreported";
  return (
    isLive(leg) &&
    word &&
    el(
      "p",
      {key: leg.reservation, class: "message warn request"},
      sayWord(REQUESTS, word, clockOf(leg.port).moment(leg.asked)),
    )
  );
}

// ---- files ----

/**
 * @param {Desk} desk
 * @param {() => void} redraw
 */
function createFiles(desk, redraw) {
  const operator = desk.party.key.hex;
  const calendarShape = createCalendar(desk, redraw);
  const reportsShape = createReports(desk, {operator}, redraw);

  return () =>
    el(
      "section",
      {key: "files", class: "files stack"},
      el("h2", {}, say("Files and calendar")),
      reportsShape(),
      calendarShape(),
    );
}

// ---- the view ----

const DONE = {
  move: N_("{0} is moved. This browser has verified block {1}."),
  shorten: N_("{0} is shortened. This browser has verified block {1}."),
  cancel: N_("{0} is cancelled. This browser has verified block {1}."),
  confirm: N_("{0} is confirmed. This browser has verified block {1}."),
};

const STATES = {
  parked: N_("parked"),
  checking: N_("verifying…"),
  unverified: N_("not verified"),
  confirmed: NC_("reservation", "reserved"),
  held: N_("held"),
  waitlisted: N_("on the waiting list"),
  under_way: N_("under way"),
  occupied: N_("on the pad"),
  overstay: N_("overstays"),
  contingent: N_("not as planned"),
  released: NC_("reservation", "done"),
  cancelled: NC_("reservation", "cancelled"),
  ended: N_("ended, not verified"),
  expired: N_("expired"),
  no_show: N_("not used"),
  preempted: N_("displaced"),
  revoked: NC_("reservation", "revoked"),
};

const TITLES = {
  live: NC_("heading", "My flights"),
  ended: N_("Recently ended"),
};

/**
 * @param {HTMLElement} root
 * @param {Desk} desk
 * @returns {View}
 */
export function createFlights(root, desk) {
  const list = flightList(desk);
  const filesShape = createFiles(desk, draw);
  const shown = {...PAGE};
  let isShown = false;
  /**
   * @type {(ReturnType<typeof openChange> & {id: string, action: string}) |
   *   null}
   */
  let change = null; // the open form

  /**
   * @param {string} id
   * @param {string} [selector]
   */
  const focus = (id, selector = "h3") =>
    root
      .querySelector(`[data-flight="${CSS.escape(id)}"] ${selector}`)
      ?.focus();

  /** @param {Flight} flight */
  const actionsFor = (flight) =>
    may(desk.party, "book") ? actionsOf(flight) : [];

  function closeChange() {
    change?.close();
    change = null;
  }

  /**
   * @param {Flight} flight
   * @param {string} action
   */
  function toggle(flight, action) {
    const wasOpen = change?.id === flight.id && change.action === action;
    if (change?.isBusy()) return;
    closeChange();
    if (!wasOpen) {
      change = {
        id: flight.id,
        action,
        ...openChange(desk, flight, action, {
          redraw: draw,
          again() {
            closeChange();
            toggle(list.flightOf(flight.id), action);
            focus(flight.id, ".change");
          },
          onDone({height}) {
            closeChange();
            desk.notify(
              sayWord(DONE, action, routeOf(flight.legs), number(height)),
            );
            draw();
            focus(flight.id);
          },
        }),
      };
    }
    draw();
  }

  /** @param {Flight} flight */
  function flightShape(flight) {
    const {id, legs} = flight,
      state = stateOf(flight, list),
      actions = actionsFor(flight);
    const isOpen = change?.id === id && actions.includes(change.action);
    list.needClocks(legs);
    return el(
      "li",
      {key: id, class: "flight stack", "data-flight": id, "data-state": state},
      el(
        "div",
        {class: "bar"},
        el(
          "h3",
          {tabindex: -1},
          routeOf(legs),
          " ",
          el(
            "small",
            {},
            [legs[0].aircraft, shortId(id)].filter(Boolean).join(" · "),
          ),
        ),
        el(
          "span",
          {class: classes("badge", MOODS[state])},
          sayWord(STATES, state),
        ),
      ),
      el(
        "ul",
        {class: "legs"},
        legs.map((leg) => legShape(leg, flight, list)),
      ),
      remarkOf(flight, state),
      signerShape(desk.party, flight, list),
      legs.map(requestShape),
      legs.some(
        (leg) => leg.state === "confirmed" && leg.movement === "departure",
      ) &&
        endsTooSoon(desk.party, legs.at(-1).end) &&
        el(
          "p",
          {key: "ends", class: "message warn ends"},
          tooSoonText(desk.party),
        ),
      isHeldInVain(list, legs.at(-1)) &&
        el(
          "p",
          {key: "unused", class: "message warn idle-hold"},
          say(
            "The pad is still booked for a turnaround, at its price, but no next " +
              "leg starts there. Book one, or give the time back with Shorten " +
              "while the aircraft is on the ground.",
          ),
        ),
      legs.some(isLive) &&
        el(
          "div",
          {key: "actions", class: "choice"},
          el(
            "a",
            {class: "button fly", href: pilotAddress(flight)},
            say("Fly"),
          ),
          actions.map((action) =>
            el(
              "button",
              {
                key: action,
                name: action,
                "aria-expanded": isOpen && change.action === action,
                onclick: () => toggle(flight, action),
              },
              actionName(action),
            ),
          ),
        ),
      isOpen && change.shape(flight),
    );
  }

  /**
   * @param {"live" | "ended"} part
   * @param {Flight[]} flights
   * @param {...Child} remarks
   */
  function partShape(part, flights, ...remarks) {
    const rest = flights.length - shown[part];
    return el(
      "section",
      {key: part, id: "flights-" + part, class: "stack"},
      el("h2", {}, sayWord(TITLES, part)),
      remarks,
      flights.length > 0 &&
        el(
          "ul",
          {class: "rows"},
          flights.slice(0, shown[part]).map(flightShape),
        ),
      rest > 0 &&
        el(
          "p",
          {key: "more"},
          el(
            "button",
            {
              onclick() {
                shown[part] += PAGE.live;
                draw();
              },
            },
            say("Show more ({0} left)", number(rest)),
          ),
        ),
    );
  }

  function draw() {
    if (!isShown) return;
    const {flights, problem, isComplete} = list;
    const changed = change && list.flightOf(change.id);
    if (
      change &&
      !change.isBusy() &&
      !(changed && actionsFor(changed).includes(change.action))
    )
      closeChange();
    /** @param {Flight} flight */
    const endOf = ({legs}) => legs.at(-1).change?.time ?? 0;
    const live = (flights ?? []).filter(({legs}) => legs.some(isLive));
    const ended = (flights ?? [])
      .filter(({legs}) => !legs.some(isLive))
      .sort((a, b) => endOf(b) - endOf(a));

    fill(
      root,
      partShape(
        "live",
        live,
        problem &&
          desk.isOnline &&
          el("p", {class: "message bad"}, errorText(problem)),
        flights &&
          !isComplete &&
          el(
            "p",
            {class: "message warn"},
            say(
              "You have more reservations than this page can keep, so some are " +
                "missing here. The flight log has all.",
            ),
          ),
        live.length === 0 &&
          el(
            "p",
            {class: "empty"},
            !flights
              ? say("Loading…")
              : [
                  say("You have no flight."),
                  " ",
                  may(desk.party, "book") &&
                    el("a", {href: "#book"}, say("Book one.")),
                ],
          ),
      ),
      ended.length > 0 &&
        partShape(
          "ended",
          ended,
          el(
            "p",
            {class: "note"},
            say("As the server reports them. The flight log has all."),
          ),
        ),
      filesShape(),
    );
  }

  addChangeSentences(desk);
  watchSetbacks(desk, list);
  list.watch(draw);
  watchNames(draw);
  desk.on("link", draw);

  return {
    show() {
      isShown = true;
      draw();
    },
    hide() {
      isShown = false;
      // A new language hides the view, and shows it again at once.
      queueMicrotask(() => isShown || change?.isBusy() || closeChange());
    },
  };
}
