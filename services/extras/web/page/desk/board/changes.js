// The tasks that change booked flights: move or delay, shorten, cancel, give to another
// aircraft, and confirm. review.js explains a task.
import {loadPorts} from "../../common/api.js";
import {el} from "../../common/dom.js";
import {groupBy} from "../../common/lists.js";
import {portName} from "../../common/names.js";
import {say, settings} from "../../common/words.js";
import {movesAlone} from "../flight_change.js";
import {flightList, isLive} from "../flight_list.js";
import {isPlanned} from "../legs.js";
import {HOUR, MINUTE, clockOf, length} from "../local.js";
import {askPlanner, emptyOffer, sumCosts} from "../plan/ask.js";
import {
  boardRequest,
  button,
  carriedShape,
  checkbox,
  editorOf,
  inputField,
  scopeShape,
  seriesShape,
  stopsShape,
} from "../plan/forms.js";
import {about, freePadShape} from "../plan/words.js";
import {routeOf} from "../setbacks.js";
import {OPS_MAX, hex, openOperation, operation, unhex} from "../wire.js";
/** @import {Port} from "#openapi" */
/** @import {Flight, Row} from "../flight_list.js" */
/** @import {Desk} from "../main.js" */
/** @import {Offer} from "../plan/ask.js" */
/** @import {Request} from "../plan/check.js" */
/** @import {Edit} from "../plan/forms.js" */
/** @import {Task} from "./review.js" */

const DELAY_MS_MAX = 12 * HOUR;
const MINUTES_MAX = 30 * 24 * 60; // the ledger grants nothing later
const SPARES_SHOWN = 12;
const STAND_INS_TRIED = 3;

/** @param {Flight} flight */
const timeOf = ({legs: [{port, start}]}) => clockOf(port).time(start);

/** @param {string} text */
const hintShape = (text) => el("p", {key: "hint", class: "note"}, text);

// ---- other times ----

/**
 * Return a function like askPlanner that moves no flight which has moved since this
 * call. A colleague may have entered the same delay, also from another flight.
 * @param {Desk} desk
 * @returns {(request: Request) => Promise<Offer>}
 */
function createMover(desk) {
  /** @param {Flight[]} flights */
  const byId = (flights) =>
    new Map(
      flights.flatMap(({legs}) => legs).map((row) => [row.reservation, row]),
    );
  const opened = byId(flightList(desk).flights);

  return async (request) => {
    const offer = await askPlanner(desk, request),
      present = byId(offer.seen);
    const shifted = offer.ops
      .flat()
      .map(openOperation)
      .filter(
        ({name, fields}) =>
          name === "amend" &&
          fields.start !== present.get(hex(fields.reservation)).start,
      )
      .map(({fields}) => hex(fields.reservation));
    const moved = [request.selected[0].reservation, ...shifted]
      .map((id) => present.get(id))
      .find(
        (row) =>
          row && row.start !== (opened.get(row.reservation) ?? row).start,
      );
    if (!moved) return offer;

    const text = say(
      "This flight was moved to {0} meanwhile. To delay it further, close this form, and begin again.",
      clockOf(moved.port).time(moved.start),
    );
    return emptyOffer(about(opened.get(moved.reservation), text));
  };
}

/**
 * Return the fields for a reservation's new start, and a function that sets them.
 * When summer time ends, a clock shows an hour twice. So the request has the shift
 * itself, which is read from the fields only when the user changes them.
 * @param {Row} row
 * @param {Edit} edit
 */
function createStart({port, start}, edit) {
  /** @param {number} ms */
  const faceAt = (ms) => ({
    date: clockOf(port).date(ms),
    time: clockOf(port).time(ms),
  });
  /** @type {ReturnType<typeof faceAt> | null} */
  let face = null;

  /**
   * @param {"date" | "time"} name
   * @param {string} label
   */
  const field = (name, label) =>
    inputField(
      label,
      {
        name,
        type: name,
        step: start % MINUTE ? "any" : null,
        value: (face ?? faceAt(start))[name],
      },
      (text) => {
        const old = faceAt(start);
        const {date, time} = (face = {...old, ...face, [name]: text ?? ""});
        const isOld = date === old.date && time === old.time;
        edit({by_ms: isOld ? 0 : clockOf(port).at(date, time) - start});
      },
    );

  return {
    shape: () => [
      field("date", say("Day")),
      field("time", say("Start at {0}", portName(port))),
    ],
    /** @param {number} by_ms */
    shift(by_ms) {
      face = faceAt(start + by_ms);
      edit({by_ms});
    },
  };
}

/**
 * @param {Row[]} legs
 * @param {Port[]} ports without them, only the present pads can be chosen
 * @param {Request} request
 * @param {Edit} edit
 */
const padFields = (legs, ports, {pads}, edit) =>
  legs.map((leg, i) =>
    el(
      "label",
      {key: i, class: "field"},
      el("span", {}, say("Pad at {0}", portName(leg.port))),
      el(
        "select",
        {
          name: "pad" + i,
          "data-value": pads[i] || leg.pad,
          onchange: ({target}) =>
            edit({
              pads: pads.map((old, j) => (i === j ? target.value : old)),
              changes_pads: false,
            }),
        },
        (
          ports.find(({name}) => name === leg.port)?.pads ?? [{name: leg.pad}]
        ).map(({name}) => el("option", {key: name}, name)),
      ),
    ),
  );

/**
 * Describe what could end the obstacle of a move.
 * @param {Desk} desk
 * @param {Offer} offer
 * @param {Row | null} first the reservation, if one flight moves alone
 * @param {(by_ms: number) => void} shift
 */
const remediesShape = (desk, {request, notes, better_ms: ms}, first, shift) => [
  request?.scope === "day" &&
    notes.some(
      ({word, other}) =>
        word === "slot_taken" && flightList(desk).rowOf(other?.reservation),
    ) &&
    hintShape(
      say("If your own aircraft are in the way, delay the whole fleet."),
    ),
  Boolean(ms) &&
    button(
      "better",
      first
        ? say(
            "Take the next free time: {0}",
            clockOf(first.port).moment(first.start + ms),
          )
        : say(
            "Move by {0}, when the pads are free",
            (ms < 0 ? "−" : "+") + length(Math.abs(ms)),
          ),
      () => shift(ms),
    ),
];

/**
 * Return the request that moves one flight, or delays all flights of a wider scope.
 * @param {Flight} flight
 * @param {Partial<Request>} form
 * @returns {Request}
 */
function moveRequest(flight, {pads, is_carried, changes_pads, ...form}) {
  if (form.scope !== "flight")
    return {...boardRequest("delay", flight), ...form};
  return {
    action: flight.legs.every(isPlanned) ? "delay" : "amend",
    selected: [{reservation: flight.legs.find(isLive).reservation}],
    ...form,
    pads: form.is_series ? [] : pads,
    is_carried,
    changes_pads,
  };
}

/**
 * Until the user chooses a scope, a delay in minutes takes the rest of the aircraft's
 * day along, and a new start or pad concerns the flight alone.
 * @param {Desk} desk
 * @param {Flight} flight
 * @param {() => void} ask
 * @returns {Task & {add: (ms: number) => void}}
 */
function moveTask(desk, flight, ask) {
  const legs = flight.legs.filter(isLive),
    [first] = legs;
  const canMove = movesAlone(flight);
  /** @type {Partial<Request>} */
  const form = {
    scope: canMove ? "flight" : "day",
    by_ms: 0,
    pads: legs.map(() => ""),
  };
  let hasScope = !canMove || !first.aircraft;
  /** @type {Port[]} */
  let ports = [];
  /** @type {Edit} */
  function edit(changes) {
    hasScope ||= Boolean(changes.scope || changes.pads);
    Object.assign(form, changes);
    ask();
  }
  const start = createStart(first, edit),
    move = createMover(desk);
  const isAlone = () => form.scope === "flight";
  /** @param {number} ms */
  function delay(ms) {
    if (!hasScope) form.scope = "day";
    start.shift(ms);
  }

  // Without a change, a plan can still hold a stop that is not held.
  async function plan() {
    if (ports.length === 0) ports = await loadPorts(legs.map(({port}) => port));
    if (Number.isNaN(form.by_ms) || !(form.by_ms || isAlone()))
      return emptyOffer();
    if (!isAlone() && Math.abs(form.by_ms) > DELAY_MS_MAX)
      return emptyOffer(
        say(
          "Enter whole minutes, up to {0}. With a minus, the flights go earlier.",
          DELAY_MS_MAX / MINUTE,
        ),
      );
    const offer = await move(moveRequest(flight, form));
    const isAsked = form.by_ms || form.pads.some(Boolean);
    return isAsked || offer.ops.length > 0
      ? offer
      : {...emptyOffer(), has_night: offer.has_night};
  }

  /** @param {Offer} offer */
  function fields(offer) {
    const request = moveRequest(flight, form),
      hasStops = first.aircraft && request.action === "delay";
    return [
      el(
        "div",
        {key: "times", class: "row shift"},
        inputField(
          say("Delay, min"),
          {
            name: "minutes",
            type: "number",
            min: -MINUTES_MAX,
            max: MINUTES_MAX,
            value: Math.round(form.by_ms / MINUTE) || "",
          },
          (minutes) => delay(Number(minutes) * MINUTE),
        ),
        (isAlone() || isPlanned(first)) && start.shape(),
      ),
      first.aircraft && scopeShape(request, edit),
      isAlone() &&
        !form.is_series &&
        el(
          "div",
          {key: "pads", class: "row shift"},
          padFields(legs, ports, request, edit),
        ),
      hasStops && [
        seriesShape(request, edit),
        isAlone() &&
          carriedShape(Boolean(form.is_carried), (is_carried) =>
            edit({is_carried}),
          ),
        stopsShape(request, edit, {
          ...offer,
          has_jump: offer.has_jump && !isAlone(),
        }),
      ],
      isAlone() &&
        freePadShape(offer.notes, ({subject, free_pad}) =>
          edit({
            changes_pads: true,
            pads: form.pads.map((pad, i) =>
              legs[i].port === subject.port ? free_pad : pad,
            ),
          }),
        ),
      remediesShape(desk, offer, isAlone() ? first : null, start.shift),
    ];
  }

  return {
    title: () =>
      isAlone()
        ? say("Move {0}", routeOf(flight.legs))
        : say("Delay from {0}", timeOf(flight)),
    get request() {
      return moveRequest(flight, form);
    },
    plan,
    fields,
    add: (ms) => delay((form.by_ms || 0) + ms),
  };
}

/** @type {(desk: Desk, flight: Flight, ask: () => void) => Task} */
function shortenTask(desk, flight, ask) {
  const legs = () =>
    (flightList(desk).flightOf(flight.id) ?? flight).legs.filter(isLive);
  /** @type {Record<string, string>} */
  const minutes = {}; // by reservation: the user's input
  const edit = editorOf(minutes, ask);
  /** @param {Row} leg */
  const wanted = (leg) => Math.round(Number(minutes[leg.reservation]) * MINUTE);

  // A request has one length. The two halves do not depend on each other.
  async function plan() {
    const offers = await Promise.all(
      legs()
        .filter((leg) => wanted(leg) > 0 && wanted(leg) < leg.end - leg.start)
        .map((leg) =>
          askPlanner(desk, {
            action: "amend",
            selected: [{reservation: leg.reservation}],
            length_ms: wanted(leg),
          }),
        ),
    );
    if (offers.length === 0) return emptyOffer();
    return (
      offers.find(({ops}) => ops.length === 0) ?? {
        ...offers.at(-1),
        ops: [offers.flatMap(({ops}) => ops.flat())],
        cost: sumCosts(offers.flatMap(({cost}) => cost)),
      }
    );
  }

  /**
   * @param {Row} leg
   * @param {number} i
   */
  const field = ({reservation, port, start, end}, i) =>
    inputField(
      say("Minutes at {0} (now {1})", portName(port), length(end - start)),
      {
        name: "minutes" + i,
        type: "number",
        min: 0,
        step: "any",
        value: minutes[reservation] ?? (end - start) / MINUTE,
      },
      (text) => edit({[reservation]: text ?? ""}),
    );

  return {
    title: () => say("Shorten {0}", routeOf(flight.legs)),
    plan,
    fields: (offer) => [
      el("div", {class: "row"}, legs().map(field)),
      !offer.request && hintShape(say("Enter fewer minutes.")),
    ],
  };
}

// ---- cancel, reassign, confirm ----

/** @type {(desk: Desk, flight: Flight, ask: () => void) => Task} */
function cancelTask(desk, flight, ask) {
  const {reservation, aircraft} = flight.legs.find(isLive);
  /** @type {Request} */
  const request = {
    action: "cancel",
    selected: [{reservation}],
    scope: "flight",
  };
  const edit = editorOf(request, ask);
  return {
    title: () =>
      request.scope === "flight"
        ? say("Cancel {0}", routeOf(flight.legs))
        : say("Cancel from {0}", timeOf(flight)),
    request,
    plan: () => askPlanner(desk, request),
    fields: () =>
      aircraft && [scopeShape(request, edit), seriesShape(request, edit)],
  };
}

/**
 * Return the offer for a swap. Its stand-in has a random id, which no rival can
 * register first. A port that asks for a class or a mass refuses that id, so then try
 * the company's other aircraft.
 * @param {Desk} desk
 * @param {Request} request
 * @param {string[]} others the least busy first
 */
async function planSwap(desk, request, others) {
  const random = hex(crypto.getRandomValues(new Uint8Array(4))).toUpperCase();
  for (const stand_in of [
    "SWAP" + random,
    ...others.slice(0, STAND_INS_TRIED),
  ]) {
    const offer = await askPlanner(desk, {...request, stand_in}),
      {code, op} = offer.refused ?? {};
    const isUnfit =
      op?.name === "reassign" &&
      op.fields.aircraft === stand_in &&
      ["port_rule", "price", "aircraft_busy"].includes(code);
    if (!isUnfit) return offer;
  }
  return emptyOffer(
    say(
      "A port asks for each aircraft's class or mass, so this swap needs a third " +
        "registered aircraft that is free meanwhile. It does not fly.",
    ),
  );
}

/**
 * If the chosen aircraft is busy, the task proposes that the two swap.
 * @param {Desk} desk
 * @param {Flight} flight
 * @param {string[]} fleet
 * @param {() => void} ask
 * @returns {Task}
 */
export function reassignTask(desk, flight, fleet, ask) {
  const request = {...boardRequest("reassign", flight, "day"), aircraft: ""},
    edit = editorOf(request, ask);
  let hasDecided = false; // the user has set `swaps` for this aircraft
  /** @param {string} aircraft */
  function choose(aircraft) {
    hasDecided = false;
    edit({aircraft, swaps: false});
  }
  const [{aircraft: old}] = flight.legs;
  /** @param {string} aircraft */
  const workOf = (aircraft) =>
    flightList(desk)
      .ofAircraft(aircraft)
      .filter(({legs}) => isLive(legs[0])).length;
  const spares = fleet
    .filter((one) => one !== old)
    .sort((a, b) => workOf(a) - workOf(b))
    .slice(0, SPARES_SHOWN);

  async function plan() {
    if (!request.aircraft) return emptyOffer();
    const verifier = await desk.ledger.verifier();
    const aircraft = verifier.aircraftId(request.aircraft, settings.language);
    const asked = JSON.stringify(request);
    if (!request.swaps) {
      const offer = await askPlanner(desk, {...request, aircraft});
      const isBusy = offer.notes.some(({word}) => word === "aircraft_busy");
      if (!isBusy || !old || hasDecided || asked !== JSON.stringify(request))
        return offer;
      request.swaps = true;
    }
    const others = spares.filter((one) => one !== aircraft);
    return planSwap(desk, {...request, aircraft}, others);
  }

  return {
    title: () =>
      request.swaps
        ? say(
            "Swap {0} and {1} from {2}",
            old,
            request.aircraft,
            timeOf(flight),
          )
        : say("Replace {0} from {1}", old, timeOf(flight)),
    request,
    plan,
    fields: (offer) => [
      scopeShape(request, edit),
      seriesShape(request, edit),
      inputField(
        say("Which aircraft takes over?"),
        {
          name: "spare",
          autocomplete: "off",
          spellcheck: "false",
          value: request.aircraft,
        },
        (text) => choose(text.trim()),
      ),
      el(
        "div",
        {class: "choice"},
        spares.map((aircraft) =>
          button("spare-" + aircraft, aircraft, () => choose(aircraft), {
            "aria-pressed": aircraft === request.aircraft,
          }),
        ),
      ),
      old &&
        (request.swaps ||
          hasDecided ||
          (spares.includes(request.aircraft) &&
            workOf(request.aircraft) > 0)) &&
        checkbox(
          "swaps",
          say("{0} takes the flights of {1}", old, request.aircraft),
          request.swaps,
          (swaps) => {
            hasDecided = true;
            edit({swaps});
          },
        ),
      fleet.includes(offer.request?.stand_in) &&
        hintShape(
          say(
            "The flights pass through {0}, which does not fly.",
            offer.request.stand_in,
          ),
        ),
      stopsShape(request, edit, offer),
    ],
  };
}

/**
 * Confirm a held flight, or all of them. That changes no slot, so it needs no planner.
 * @param {Desk} desk
 * @param {Flight} [flight]
 * @returns {Task}
 */
export const confirmTask = (desk, flight) => ({
  title: () =>
    flight ? say("Confirm {0}", routeOf(flight.legs)) : say("Confirm all"),
  fields: () => null,
  async plan() {
    const seen = await flightList(desk).loaded();
    const ops = seen
      .filter(({id}) => !flight || id === flight.id)
      .map(({legs}) => legs.find(({state}) => state === "held"))
      .filter(Boolean)
      .map(({reservation, version}) =>
        operation("confirm", {reservation: unhex(reservation), version}),
      );
    const txs = groupBy(ops, (op) => Math.floor(ops.indexOf(op) / OPS_MAX));
    return {...emptyOffer(), seen, ops: [...txs.values()]};
  },
});

/**
 * The tasks that appear in a flight's card, by the name of their button.
 * @type {Record<string, (desk: Desk, flight: Flight, ask: () => void) => Task>}
 */
export const CARD_TASKS = {
  move: moveTask,
  shorten: shortenTask,
  cancel: cancelTask,
  confirm: confirmTask,
};
