// The alarm for flights that others have ended or changed. It is derived from the
// operator's rows, as are the board's lists; setbacks.js decides for both. The browser
// stores only which setbacks the user has dismissed.
//
// The board and the pilot's view show their own setbacks, so flights.css hides the alarm there.
import {classes, el, fill} from "../common/dom.js";
import {watchNames} from "../common/names.js";
import {number, say} from "../common/words.js";
import {callShape} from "./call.js";
import {flightList} from "./flight_list.js";
import {DAY, clockOf} from "./local.js";
import {recall, remember} from "./memory.js";
import {button} from "./plan/forms.js";
import {followPorts} from "./port_list.js";
import {
  explainClosures,
  hitLeg,
  isUrgent,
  portsToCall,
  routeOf,
  setbackKey,
  setbackText,
  unsettledFlights,
} from "./setbacks.js";
import {signal} from "./signals.js";
/** @import {Port} from "#openapi" */
/** @import {Flight} from "./flight_list.js" */
/** @import {Desk} from "./main.js" */

/** @typedef {ReturnType<typeof watchSetbacks>} Setbacks */

/**
 * Return when the first pad of a port is free of the closures that begin before a time.
 * @param {Port} port
 * @param {number} ms
 */
const reopeningOf = ({pads}, ms) =>
  Math.min(
    ...pads.map(({closures}) =>
      Math.max(0, ...closures.map(({from, until}) => (from < ms ? until : 0))),
    ),
  );

/**
 * The pilot hears no setback of another flight. In the air, the pilot's view has its
 * own signal.
 * @param {Flight} flight
 */
const isAudible = (flight) =>
  !document.querySelector("#view-pilot:not([hidden])") ||
  (!hitLeg(flight).airborne &&
    flight.legs.some(({reservation}) => location.hash.includes(reservation)));

/**
 * @param {Flight} flight
 * @param {{isRed: boolean, more: number, dismiss: () => void}} options
 */
function alarmShape(flight, {isRed, more, dismiss}) {
  const [{aircraft, port, start}] = flight.legs,
    hit = hitLeg(flight);
  return el(
    "div",
    {class: classes("message banner", isRed ? "bad" : "warn")},
    el(
      "p",
      {},
      el(
        "a",
        {href: "#flights?flight=" + flight.id},
        [aircraft, routeOf(flight.legs), clockOf(port).moment(start)]
          .filter(Boolean)
          .join(", "),
      ),
      ": ",
      clockOf(port).withoutDay(setbackText(hit), start),
      callShape(portsToCall(hit)),
      more > 0 && [
        " ",
        say(
          "More flights are lost or changed ({0}). See My flights.",
          number(more),
        ),
      ],
    ),
    button("dismiss", say("Dismiss"), dismiss),
  );
}

/**
 * Show the alarm. Return
 *   unsettled()       the flights whose setbacks still need the dispatcher
 *   dismiss(flights)  settle their setbacks in this browser
 * @param {Desk} desk
 * @param {() => void} drawBoard
 */
export function watchSetbacks(desk, drawBoard) {
  const list = flightList(desk),
    name = "dismissed " + desk.party.key.hex,
    closed = followPorts(desk, drawAll),
    root = Object.assign(document.createElement("div"), {
      id: "setback",
      ariaLive: "polite",
    });
  /** @type {Set<string> | null} */
  let sounded = null; // the keys of the setbacks that this page has signalled

  const hitFlights = () => (list.flights ?? []).filter(hitLeg);
  /** @returns {string[]} */
  const dismissed = () => JSON.parse(recall("localStorage", name)) ?? [];

  /**
   * Until a closed port is loaded, assume a long closure. That avoids a false alarm
   * for a flight that was booked again for the next morning.
   * @param {Flight} flight
   */
  function reopensAt(flight) {
    const port = hitLeg(flight).setback.closed_port;
    if (!port) return 0;
    return closed.ports.has(port)
      ? reopeningOf(closed.ports.get(port), flight.legs.at(-1).end)
      : desk.now() + DAY;
  }

  const unsettled = () =>
    unsettledFlights(list.flights ?? [], {
      dismissed: new Set(dismissed()),
      now: desk.now(),
      reopensAt,
    });

  /** @param {Flight[]} flights */
  function dismiss(flights) {
    const listed = new Set(hitFlights().map(setbackKey));
    const keys = [
      ...dismissed().filter((key) => listed.has(key)),
      ...flights.map(setbackKey),
    ];
    remember("localStorage", name, JSON.stringify(keys));
    drawAll();
  }

  /** @param {Flight[]} flights */
  function sound(flights) {
    const isNews = flights.some(
      (one) => sounded && !sounded.has(setbackKey(one)) && isAudible(one),
    );
    if (isNews) signal("setback");
    sounded = new Set(hitFlights().map(setbackKey));
  }

  function draw() {
    if (!list.flights) return;
    const flights = unsettled(),
      urgent = flights.find((one) => isUrgent(one, desk.now()));
    const next = flights.find(({legs}) => legs[0].start > desk.now());
    const first = urgent ?? next ?? flights.at(-1);

    closed.need(
      hitFlights()
        .map((one) => hitLeg(one).setback.closed_port)
        .filter(Boolean),
    );
    list.needClocks(flights.flatMap(({legs}) => legs));
    sound(flights);
    fill(
      root,
      first &&
        alarmShape(first, {
          isRed: Boolean(urgent),
          more: flights.length - 1,
          dismiss: () => dismiss([first]),
        }),
    );
  }

  function drawAll() {
    draw();
    drawBoard();
  }

  explainClosures(({reservation, setback: {closed_port}}) => [
    closed.ports.get(closed_port),
    list.flightOf(reservation)?.legs.findLast(({port}) => port === closed_port),
  ]);
  document.getElementById("outbox").after(root);
  list.watch(draw);
  watchNames(draw);
  desk.on("minute", draw);
  addEventListener("storage", ({key}) => key === name && drawAll());
  new MutationObserver(draw).observe(document.documentElement, {
    attributeFilter: ["lang"],
  });
  return {unsettled, dismiss};
}
