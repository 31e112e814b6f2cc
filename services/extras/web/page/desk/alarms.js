// The alarm for flights that others have ended or changed. It is derived from the
// operator's rows, as are the board's lists; setbacks.js decides for both. The browser
// stores only which setbacks the user has dismissed.
//
// The board and a pilot's open flight show their own setbacks, so flights.css hides the
// alarm there.
import {classes, el, fill} from "../common/dom.js";
import {watchNames} from "../common/names.js";
import {number, say} from "../common/words.js";
import {callShape} from "./call.js";
import {flightList} from "./flight_list.js";
import {clockOf} from "./local.js";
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
  vanishedFlights,
} from "./setbacks.js";
import {signal} from "./signals.js";
/** @import {Flight} from "./flight_list.js" */
/** @import {Desk} from "./main.js" */

const isFlightOpen = () =>
  Boolean(document.querySelector("#view-pilot:not([hidden]) #verdict"));

/**
 * While a flight is open, its pilot hears no setback of another flight. The pilot's
 * view signals a setback in the air and the loss of a clearance itself. The list can
 * learn of that loss later, and its signal would then follow the next green one.
 * @param {Flight} flight
 */
function isAudible(flight) {
  if (!isFlightOpen()) return true;
  const {airborne, setback} = hitLeg(flight);
  return (
    !airborne &&
    setback.from !== "cleared" &&
    flight.legs.some(({reservation}) => location.hash.includes(reservation))
  );
}

/**
 * @param {Flight} flight
 * @param {"moment" | "fullMoment"} form
 */
function flightText({legs}, form) {
  const [{aircraft, port, start}] = legs;
  return [aircraft, routeOf(legs), clockOf(port)[form](start)]
    .filter(Boolean)
    .join(", ");
}

/**
 * @param {Flight} flight
 * @param {{isRed: boolean, more: number, dismiss: () => void}} options
 */
function alarmShape(flight, {isRed, more, dismiss}) {
  const [{port, start}] = flight.legs,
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
        flightText(flight, "moment"),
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
  /** @type {Flight[]} */
  let checked = []; // the list at the last check for vanished flights

  const hitFlights = () => (list.flights ?? []).filter(hitLeg);
  /** @returns {string[]} */
  const dismissed = () => JSON.parse(recall("localStorage", name)) ?? [];

  const unsettled = () =>
    unsettledFlights(list.flights ?? [], new Set(dismissed()));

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

  function reportVanished() {
    if (list.problem || !list.isComplete || isFlightOpen()) return;
    for (const flight of vanishedFlights(checked, list.flightOf, desk.now()))
      desk.notify(
        () =>
          `${flightText(flight, "fullMoment")}: ` +
          say(
            "This flight is no longer listed, and the reason is unknown. See the flight log.",
          ),
        "bad",
      );
    checked = list.flights;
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
    list.needClocks(hitFlights().flatMap(({legs}) => legs));
    reportVanished();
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
