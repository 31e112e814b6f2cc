// One flight or single slot: its state, what a block proves of it, and the buttons
// that change it.
import {detailsShape} from "../common/details.js";
import {classes, el} from "../common/dom.js";
import {portName} from "../common/names.js";
import {NC_, N_, isParked, isVacated, say, sayWord} from "../common/words.js";
import {isGivenUp, isInAir} from "./airborne.js";
import {actionName, movementText} from "./flight_change.js";
import {flightList, isLive, pilotAddress} from "./flight_list.js";
import {fingerprint} from "./join.js";
import {isUnfinished} from "./legs.js";
import {DAY, amount, clockOf} from "./local.js";
import {routeOf} from "./setbacks.js";
/** @import {Child} from "../common/dom.js" */
/** @import {Flight, FlightList, Row} from "./flight_list.js" */
/** @import {Desk} from "./main.js" */
/** @import {Party} from "./party.js" */

/** @type {Record<string, string>} */
const MOODS = {
  under_way: "active",
  held: "warn",
  waitlisted: "warn",
  unverified: "warn",
  overstay: "bad",
  contingent: "bad",
  emergency: "bad",
};

// ---- one flight ----

/**
 * Return the word for a flight's state that needs no proof.
 * @param {Flight} flight
 * @returns {string}
 */
export function listedState(flight) {
  if (flight.legs.some(isGivenUp)) return "given_up";
  if (flight.legs.some(isVacated)) return "landed";
  if (flight.legs.some((leg) => leg.emergency && isLive(leg) && !leg.on_pad))
    return "emergency";

  const live = flight.legs.filter(isUnfinished),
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
  if (live.length > 0) return "planned";
  if (leg.withdrawn) return "withdrawn";
  if (leg.unanswered) return "unanswered";
  return leg.state === "cancelled" ? "ended" : leg.state;
}

/**
 * Only a proof says "reserved" or "cancelled", and only the pilot's view says
 * "cleared".
 * @param {Flight} flight
 * @param {FlightList} list
 */
function stateOf(flight, list) {
  const listed = listedState(flight);
  if (!["planned", "ended"].includes(listed)) return listed;

  const live = flight.legs.filter(isUnfinished),
    leg = live.at(-1) ?? flight.legs.at(-1);
  const proofs = (live.length > 0 ? live : [leg]).map((one) =>
    list.proofOf(one, flight),
  );
  if (proofs.includes(undefined)) return "checking";
  if (proofs.every((proof) => proof?.state === leg.state)) return leg.state;
  return live.length > 0 ? "unverified" : "ended";
}

/** @param {{price?: number, currency?: string}} [terms] */
const priceText = ({price = 0, currency} = {}) =>
  price > 0 ? amount(price, currency) : say(NC_("price", "free"));

/**
 * Return a leg's day, and its zone if the viewer's differs.
 * @param {Row} leg
 */
const dayText = ({port, start}) =>
  clockOf(port).withZone(clockOf(port).day(start), start);

/**
 * The card's head has the day and zone of the first leg, so a leg repeats neither.
 * @param {Row} leg
 * @param {Flight} flight
 * @param {FlightList} list
 */
function legShape(leg, flight, list) {
  const {port, pad, start, end} = leg,
    clock = clockOf(port),
    [first] = flight.legs,
    proved = isUnfinished(leg) && list.proofOf(leg, flight)?.price;
  const unproved =
    isUnfinished(leg) && leg.terms?.price > 0 && say("price: see Details");
  const isPlain =
    clock.offset(start) === clock.offset(end) && end - start < DAY / 2;
  return el(
    "li",
    {key: leg.reservation, class: classes(!isUnfinished(leg) && "over")},
    el("span", {class: "movement"}, movementText(leg.movement)),
    el("b", {}, say("{0}, pad {1}", portName(port), pad)),
    el(
      "span",
      {class: "when"},
      !isGivenUp(leg) &&
        (isPlain
          ? [
              `${clock.time(start)}–${clock.time(end)}`,
              dayText(leg) !== dayText(first) && ` · ${dayText(leg)}`,
            ]
          : clock.span(start, end)),
    ),
    el("span", {class: "price"}, proved ? priceText(proved) : unproved),
  );
}

/** @param {Row} [leg] */
const alternateShape = (leg) =>
  leg &&
  el(
    "p",
    {key: "alternate", class: "alternate"},
    say(
      "Alternate: {0}, pad {1}.",
      portName(leg.alternate_port),
      leg.alternate_pad,
    ),
  );

/**
 * Describe a flight's id, and what its state rests on. No block proves whose a key
 * is, so each other key of a proof is named.
 * @param {Party} party
 * @param {Flight} flight
 * @param {FlightList} list
 */
function sourceShape(party, flight, list) {
  const signers = flight.legs
    .filter(isUnfinished)
    .map((leg) => list.proofOf(leg, flight)?.signer)
    .filter((key) => key && key !== party.key.hex);
  const names = [...new Set(signers)].map((key) =>
    key === party.hex
      ? say("the company's own key")
      : party.keys.find((one) => one.key === key).label || fingerprint(key),
  );
  return [
    names.length > 0 &&
      el(
        "p",
        {key: "signer", class: "note signer"},
        say("Signed by {0}.", names.join(", ")),
      ),
    detailsShape(
      "flight " + flight.id,
      flight.legs.map((leg) =>
        el("p", {}, `${movementText(leg.movement)}: ${leg.reservation}`),
      ),
      flight.legs
        .filter(
          (leg) =>
            isUnfinished(leg) &&
            leg.terms?.price > 0 &&
            !list.proofOf(leg, flight)?.price,
        )
        .map((leg) =>
          el(
            "p",
            {},
            say(
              "The server reports a price of {0} at {1}. No single block proves that price.",
              priceText(leg.terms),
              portName(leg.port),
            ),
          ),
        ),
      stateOf(flight, list) === "unverified" &&
        el(
          "p",
          {},
          say(
            "The server lists this flight, but has no block that proves its time " +
              "and pad. This is normal after a booking from a waiting list, a " +
              "diversion, an early start or a key replacement, and for old blocks.",
          ),
        ),
      names.length > 0 &&
        el(
          "p",
          {},
          say(
            "Signed by {0}. The server lists that key for {1}.",
            names.join(", "),
            party.name,
          ),
        ),
    ),
  ];
}

// ---- the card ----

const STATES = {
  planned: NC_("flight", "planned"),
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
  emergency: N_("emergency"),
  landed: N_("landed"),
  released: NC_("reservation", "done"),
  cancelled: NC_("reservation", "cancelled"),
  ended: N_("ended, not verified"),
  given_up: N_("ended by its operator"),
  expired: N_("expired"),
  no_show: N_("not used"),
  withdrawn: N_("clearance withdrawn"),
  unanswered: N_("got no clearance"),
  preempted: N_("displaced"),
  revoked: NC_("reservation", "revoked"),
};

/**
 * @param {string} state of listedState()
 * @returns {string}
 */
export const flightStateText = (state) => sayWord(STATES, state);

/**
 * remarks: they follow the legs. actions: those to offer. tasks: more buttons.
 * form: that of the action `open`.
 * corner: the button that closes the card.
 * @param {Desk} desk
 * @param {Flight} flight
 * @param {{remarks: Child, actions: string[], tasks: Child, form: Child, corner: Child,
 *   open?: string, toggle: (action: string) => void, divert: (landing: Row) => void}} options
 * @returns {Child}
 */
export function cardShape(
  desk,
  flight,
  {remarks, actions, tasks, form, corner, open, toggle, divert},
) {
  const {id, legs} = flight,
    list = flightList(desk),
    state = stateOf(flight, list);
  list.needClocks(legs);
  return el(
    "div",
    {key: id, class: "flight", "data-flight": id, "data-state": state},
    el("div", {class: "bar"}, el("h3", {tabindex: -1}, routeOf(legs)), corner),
    el(
      "p",
      {class: "about"},
      el(
        "span",
        {class: classes("badge", MOODS[state])},
        sayWord(STATES, state),
      ),
      " ",
      [legs[0].aircraft, dayText(legs[0])].filter(Boolean).join(" · "),
    ),
    el(
      "ul",
      {class: "legs"},
      legs.map((leg) => legShape(leg, flight, list)),
    ),
    alternateShape(legs.findLast((leg) => leg.alternate_port)),
    remarks,
    el(
      "div",
      {key: "actions", class: "choice"},
      legs.some(isLive) &&
        el("a", {class: "button fly", href: pilotAddress(flight)}, say("Fly")),
      legs.some(isInAir) &&
        el(
          "button",
          {
            key: "divert",
            name: "divert",
            onclick: () => divert(legs.findLast(isInAir)),
          },
          say("Divert…"),
        ),
      actions.map((action) =>
        el(
          "button",
          {
            key: action,
            name: action,
            "aria-expanded": open === action,
            onclick: () => toggle(action),
          },
          actionName(action),
        ),
      ),
      tasks,
    ),
    form,
    sourceShape(desk.party, flight, list),
  );
}
