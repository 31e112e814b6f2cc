// The form that moves, shortens, confirms or cancels one flight. A dry run shows
// the price or the obstacle before anything is signed.
import {el} from "../common/dom.js";
import {loadPorts} from "../common/api.js";
import {operatorName, portName} from "../common/names.js";
import {N_, ownerWords, say, sayWord} from "../common/words.js";
import {flightList, isLive} from "./flight_list.js";
import {amount, clockOf, DAY, length, MINUTE} from "./local.js";
import {
  addSentences,
  causeOf,
  createSigner,
  errorText,
  limitSentences,
  outcomeText,
  outdatedShape,
} from "./signing.js";
import {agreedOps, simulate, unlimitedOps} from "./dry_run.js";
import {amendStep, arrange, flightsOf, stopAtFault} from "./turnaround.js";
import {
  carriedShape,
  notesShape,
  padFor,
  stopShape,
} from "./turnaround_view.js";
import {hex, unhex} from "./wire.js";
/** @import {Operations} from "#messages" */
/** @import {Port, State} from "#openapi" */
/** @import {Answer} from "../common/answers.d.ts" */
/** @import {Failure} from "../common/api.js" */
/** @import {Attributes, Child} from "../common/dom.js" */
/** @import {Flight, Row} from "./flight_list.js" */
/** @import {Desk} from "./main.js" */
/** @import {Entry} from "./outbox.js" */
/**
 * @import {FlightEdit, Leg, Obstacle, Plan, Slot, Step, Stop}
 *   from "./turnaround.js"
 */
/** @import {EncodedOp, Receipt} from "./wire.js" */

/**
 * @typedef {object} ChangeForm
 * @property {string} action
 * @property {number} start
 * @property {string} date
 * @property {string} time
 * @property {string[]} pads
 * @property {number[]} minutes
 * @property {boolean} isCarried
 * @property {string} [movesStop]
 * @property {boolean} [keepsStop]
 */

/**
 * @typedef {Pick<Plan, "stops" | "notes"> & {steps: Step[], obstacle?: Obstacle
 *   | null}} ChangePlan
 */

/**
 * The result of a dry run, or its error.
 * @typedef {object} DryRun
 * @property {EncodedOp[] | null} ops
 * @property {Receipt} [receipt]
 * @property {Answer<"simulate", "post">["fees"]} [fees]
 * @property {Step} [step] the refused one
 * @property {string | null} [pad] a better pad for its stop
 * @property {Failure} [error]
 */

/**
 * Steps, and the text that identifies them.
 * @typedef {{name: string, steps: Step[]}} Tried
 */

const DRY_RUN_MS = 5000; // a fee grows with time, so a dry run is repeated

// ---- words for the operations ----

/**
 * @param {string} id
 * @returns {string}
 */
export const shortId = (id) => id.slice(0, 8);

const MOVEMENTS = {
  any: N_("Slot"),
  departure: N_("Take-off"),
  arrival: N_("Landing"),
};

/**
 * @param {string} movement
 * @returns {string}
 */
export const movementText = (movement) => sayWord(MOVEMENTS, movement);

const ACTIONS = {
  move: N_("Move"),
  shorten: N_("Shorten"),
  cancel: N_("Cancel"),
  confirm: N_("Confirm"),
};

/**
 * @param {string} action
 * @returns {string}
 */
export const actionName = (action) => sayWord(ACTIONS, action);

/**
 * @param {Partial<Leg>} leg
 * @returns {string}
 */
export const legText = ({movement, port, pad, start, end}) =>
  say(
    "{0} at {1}, pad {2}: {3}",
    movementText(movement),
    port,
    pad,
    clockOf(port).span(start, end),
  );

/** @param {Desk} desk */
export function addChangeSentences(desk) {
  const list = flightList(desk);
  /** @param {Uint8Array} bytes */
  const legsOf = (bytes) => list.flightOf(hex(bytes))?.legs ?? [];

  /**
   * An operation names only an id. A server could list another flight under it.
   * @param {Uint8Array} bytes
   */
  function doubt(bytes) {
    const legs = legsOf(bytes);
    return (
      legs.some((leg) => isLive(leg) && !list.proofOf(leg, {legs})) &&
      say(
        "No block proves the details of this reservation. Compare its id " +
          "before you sign.",
      )
    );
  }

  /** @param {Operations["amend"]} op */
  function amend({reservation, pad, start, end, ...limits}) {
    const id = hex(reservation);
    const {movement = "any", port = ""} =
      legsOf(reservation).find((leg) => leg.reservation === id) ?? {};
    return [
      legText({movement, port, pad, start, end}),
      say("This replaces the time and pad of reservation {0}.", shortId(id)),
      doubt(reservation),
      ...limitSentences(limits),
    ];
  }

  /** @param {Operations["extend"]} op */
  function extend({reservation, end, ...limits}) {
    const id = hex(reservation),
      {port = "", pad = "", start = end} = list.rowOf(id) ?? {};
    return [
      say(
        "Turnaround at {0}, pad {1}: {2}",
        port,
        pad,
        clockOf(port).span(start, end),
      ),
      say("The landing {0} lasts until then.", shortId(id)),
      doubt(reservation),
      ...limitSentences(limits),
    ];
  }

  /**
   * @param {string} text
   * @param {{reservation: Uint8Array}} op
   */
  const naming = (text, {reservation}) => [
    say(text, shortId(hex(reservation))),
    ...legsOf(reservation).map((leg) => say("{0}.", legText(leg))),
    doubt(reservation),
  ];
  addSentences({
    amend,
    extend,
    cancel: (op) => [
      ...naming(
        N_("Cancel reservation {0}, and its other half if it is a flight"),
        op,
      ),
      say(
        "Time that you give back within the port's notice period is charged, " +
          "up to the price that you have signed.",
      ),
    ],
    confirm: (op) =>
      naming(
        N_("Confirm reservation {0}, and its other half if it is a flight"),
        op,
      ),
    split: () => [say("Unlink take-off and landing for this move")],
    join: () => [say("Make them one flight again")],
  });
}

// ---- operations ----

/**
 * The ledger checks a flight after each operation. So the half moves first that
 * leaves room for the other. A landing may be a day after its take-off at most:
 * for a longer way, the flight is split meanwhile.
 * @param {Row[]} legs
 * @param {Leg[]} moved
 * @returns {Step[]}
 */
function moveSteps(legs, moved) {
  const shift = moved[0].start - legs[0].start;
  const isFar =
    legs.length === 2 && legs[1].start + Math.abs(shift) > legs[0].end + DAY;
  const steps = legs
    .map(
      (leg, i) =>
        /** @type {const} */ (["pad", "start", "end"]).some(
          (name) => moved[i][name] !== leg[name],
        ) && {
          ...amendStep(leg, moved[i], leg.version + Number(isFar)),
          stop: moved[i].stop,
        },
    )
    .filter(Boolean);
  if (shift > 0) steps.reverse();
  if (!isFar) return steps;

  const [first, second] = legs.map((leg) => unhex(leg.reservation));
  return [
    {name: "split", fields: {reservation: first}},
    ...steps,
    {name: "join", fields: {first, second}},
  ];
}

/**
 * Return the steps that confirm or shorten a flight.
 * @param {ChangeForm} form
 * @param {Row[]} legs
 * @returns {Step[]}
 */
function stepsOf({action, minutes}, legs) {
  const reservation = unhex(legs[0].reservation);
  if (action === "confirm")
    return [{name: "confirm", fields: {reservation, version: legs[0].version}}];
  if (action === "shorten") {
    return legs
      .map((leg, i) => ({
        leg,
        end: leg.start + Math.round(minutes[i] * MINUTE),
      }))
      .filter(({leg, end}) => end > leg.start && end < leg.end)
      .map(({leg, end}) => amendStep(leg, {...leg, end}));
  }
  return [];
}

/**
 * Return what a form asks for.
 * @param {ChangeForm} form
 * @param {Row[]} old
 * @param {Pick<FlightEdit, "flights" | "ports">} around
 * @returns {ChangePlan}
 */
function planOf(form, old, around) {
  const shift = form.start - old[0].start;
  if (form.action === "cancel") {
    const plan = arrange({...around, old: form.keepsStop ? [] : old, legs: []});
    return {
      ...plan,
      steps: [
        {name: "cancel", fields: {reservation: unhex(old[0].reservation)}},
        ...plan.first,
      ],
    };
  }
  if (form.action !== "move" || !(form.start > 0))
    return {steps: stepsOf(form, old), stops: [], notes: []};

  const plan = arrange({
    ...around,
    ...form,
    old,
    legs: old.map((leg, i) => ({
      ...leg,
      pad: form.pads[i],
      start: leg.start + shift,
      end: leg.end + shift,
    })),
  });
  return {
    ...plan,
    steps: plan.obstacle
      ? []
      : [...plan.first, ...moveSteps(old, plan.legs), ...plan.last],
  };
}

/**
 * Make a dry run. Without operations, first find the limits
 * for them. They stay null if the ledger refuses the steps at any price.
 * @param {Desk} desk
 * @param {Step[]} steps
 * @param {EncodedOp[] | null} ops
 * @returns {Promise<DryRun>}
 */
async function tryOut(desk, steps, ops) {
  if (ops) return {...(await simulate(desk, ops)), ops};
  const found = await simulate(desk, unlimitedOps(steps));
  const code = causeOf(found.receipt);
  if (code) {
    const step = steps[found.receipt.ops.findIndex((op) => op.code === code)];
    return {
      ...found,
      ops: null,
      step,
      pad: step?.stop && code === "slot_taken" ? await padFor(step.stop) : null,
    };
  }
  return {...found, ops: agreedOps(steps, found)};
}

/**
 * Return the actions that the ledger can grant for a flight, as far as its rows
 * tell.
 * @param {Flight} flight
 * @returns {string[]}
 */
export function actionsOf({legs}) {
  const live = legs.filter(isLive);
  /** @param {...State} wanted */
  const all = (...wanted) =>
    live.length > 0 && live.every((leg) => wanted.includes(leg.state));
  const isGrounded = live.every((leg) => !leg.airborne && !leg.unreported);
  return [
    all("held") && "confirm",
    all("held", "confirmed") && (isGrounded || live.length === 1) && "move",
    all("held", "confirmed", "occupied") && isGrounded && "shorten",
    all("held", "confirmed", "waitlisted") &&
      (isGrounded || live[0].disputed) &&
      "cancel",
  ].filter(Boolean);
}

// ---- the form ----

/** @param {Leg} leg */
const slotOf = ({reservation, port, pad, start, end}) =>
  [reservation, port, pad, start, end].join();

/**
 * @param {string} label
 * @param {Child} input
 */
const field = (label, input) =>
  el("label", {class: "field"}, el("span", {}, label), input);

/**
 * @param {string} action
 * @param {DryRun["fees"]} fees
 */
function feeText(action, fees) {
  const due = fees
    .filter((fee) => fee.amount > 0)
    .map((fee) => `${amount(fee.amount, fee.currency)} (${fee.port})`)
    .join(" + ");
  if (action === "cancel")
    return due
      ? say(
          "If you cancel now, you still pay {0}, says the server. The fee " +
            "grows with time.",
          due,
        )
      : say("Cancelling now is free, says the server.");
  return (
    due &&
    say(
      "It is too late to give the old time back for free. According to the " +
        "server, you also pay {0} for it.",
      due,
    )
  );
}

const SIGN_LABELS = {
  move: N_("Sign and move"),
  shorten: N_("Sign and shorten"),
  cancel: N_("Sign and cancel"),
  confirm: N_("Sign and confirm"),
};

const PROMPTS = {
  move: N_("Choose another time or pad. A landing moves with its take-off."),
  shorten: N_("Enter fewer minutes."),
};

/**
 * redraw(): the view draws itself again. onDone(entry): the change is granted.
 * again(): the user wants a new form. Return {shape(flight), close()}.
 * @param {Desk} desk
 * @param {Flight} flight
 * @param {string} action
 * @param {{redraw: () => void, onDone: (entry: Entry) => void, again: () =>
 *   void}} options
 */
export function openChange(desk, flight, action, {redraw, onDone, again}) {
  const first = flight.legs.filter(isLive),
    clock = clockOf(first[0].port);
  /**
   * When summer time ends, a clock shows an hour twice. So the form keeps the
   * start itself, and reads it from its date and time only when the user
   * changes them.
   * @param {number} start
   */
  const startFields = (start) => ({
    start,
    date: clock.date(start),
    time: clock.time(start),
  });
  /** @type {ChangeForm} */
  const form = {
    action,
    ...startFields(first[0].start),
    pads: first.map((leg) => leg.pad),
    minutes: first.map((leg) => (leg.end - leg.start) / MINUTE),
    isCarried: false,
  };
  const signer = createSigner(desk, redraw);
  /** @type {Map<string, Port>} */
  const ports = new Map(); // by name
  let hasPorts = false; // the request for them has ended
  const around = () => ({
    ports,
    flights: flightsOf(flightList(desk), first[0].aircraft, flight.id),
  });
  const opened = new Set([...first, ...around().flights.flat()].map(slotOf));
  let wanted = ""; // names the steps of the last drawing
  /** @type {(Tried & DryRun) | null} */
  let dryRun = null;
  /** @type {(Tried & Entry) | null} */
  let refused = null; // the ledger's own answer
  let timer = 0,
    turn = 0;

  /**
   * A repeated dry run keeps its operations: no price rises while the user
   * reads it.
   * @param {string} name
   * @param {Step[]} steps
   * @param {EncodedOp[] | null} [ops]
   */
  async function run(name, steps, ops = null) {
    const own = ++turn;
    clearTimeout(timer);
    /** @type {DryRun} */
    const answer = await tryOut(desk, steps, ops).catch((error) => ({
      ops,
      error,
    }));
    if (own !== turn || name !== wanted) return;
    // A closure or a rule can refuse a shorter landing, but no cancellation.
    form.keepsStop ||= action === "cancel" && answer.step?.isReturn;
    timer = setTimeout(() => run(name, steps, answer.ops), DRY_RUN_MS);
    if (!signer.isBusy()) dryRun = {name, steps, ...answer};
    redraw();
  }

  /**
   * @param {string} name
   * @param {Attributes} attributes
   * @param {(value: string) => void} store
   */
  const input = (name, attributes, store) =>
    el("input", {
      name,
      ...attributes,
      oninput({target}) {
        store(target.value);
        redraw();
      },
    });

  // The inputs keep what the user types. A new key gives them the form's values.
  let filled = 0;
  /** @param {Partial<ChangeForm>} changes */
  function refill(changes) {
    Object.assign(form, changes);
    filled++;
    redraw();
  }

  /**
   * Return the form's values for a free slot of one half, or null if the
   * aircraft's other flights exclude it.
   * @param {Step} step
   * @param {{pad: string, start: number}} slot
   */
  function valuesFor(step, {pad, start}) {
    const half = first.findIndex(
      (leg) => leg.reservation === step.leg.reservation,
    );
    if (half < 0) return null;
    const at = first[0].start + start - first[half].start;
    const values = {
      ...startFields(Math.ceil(at / 1000) * 1000),
      pads: form.pads.map((old, i) => (i === half ? pad : old)),
    };
    return planOf({...form, ...values}, first, around()).obstacle
      ? null
      : values;
  }

  /**
   * @param {Stop} stop
   * @param {string} pad
   */
  const moveStop = ({side, row}, pad) =>
    refill({
      movesStop: row.reservation,
      pads: form.pads.map((old, i) =>
        i === side * (first.length - 1) ? pad : old,
      ),
    });

  /** @param {"date" | "time"} name */
  const startInput = (name) =>
    input(name, {type: name, value: form[name]}, (value) => {
      const old = startFields(first[0].start);
      form[name] = value;
      form.start =
        form.date === old.date && form.time === old.time
          ? old.start
          : clock.at(form.date, form.time);
    });

  /** @param {Row[]} legs */
  const moveFields = (legs) => [
    field(say("Day"), startInput("date")),
    field(
      say(
        "Start at {0} ({1})",
        portName(legs[0].port),
        clock.zone(legs[0].start),
      ),
      startInput("time"),
    ),
    legs.map((leg, i) =>
      field(
        say("Pad at {0}", portName(leg.port)),
        el(
          "select",
          {
            name: "pad" + i,
            onchange({target}) {
              form.pads[i] = target.value;
              redraw();
            },
          },
          (ports.get(leg.port)?.pads.map(({name}) => name) ?? [leg.pad]).map(
            (pad) =>
              el("option", {key: pad, selected: pad === form.pads[i]}, pad),
          ),
        ),
      ),
    ),
  ];

  /** @param {Row[]} legs */
  const shortenFields = (legs) =>
    legs.map((leg, i) =>
      field(
        say(
          "Minutes at {0} (now {1})",
          portName(leg.port),
          length(leg.end - leg.start),
        ),
        input(
          "minutes" + i,
          {
            type: "number",
            min: 1,
            step: "any",
            value: form.minutes[i],
            max: (leg.end - leg.start) / MINUTE,
          },
          (value) => (form.minutes[i] = Number(value)),
        ),
      ),
    );

  /**
   * Return the state in which a step has found its reservation, or null. A row can
   * be outdated, but the ledger checks the step's version before the state.
   * @param {Step} [step]
   */
  function stateOf(step) {
    const {reservation, version} = /** @type {Partial<Operations["amend"]>} */ (
      step?.fields ?? {}
    );
    const row = reservation && flightList(desk).rowOf(hex(reservation));
    return row && row.version === version ? {state: row.state} : null;
  }

  /** @param {Tried & DryRun} dryRun */
  function refusalShape({name, steps, receipt, pad}) {
    const code = causeOf(receipt),
      at = receipt.ops.findIndex((op) => op.code === code);
    const details = receipt.ops[at]?.details,
      port = steps[at]?.leg?.port;
    /** @param {Slot} slot */
    const span = ({start, end}) => clockOf(port).span(start, end);
    const stop = stopAtFault(steps[at], code);
    const slot =
      action === "move" &&
      !stop &&
      details?.free?.find((free) => valuesFor(steps[at], free));
    return el(
      "div",
      {key: "refusal", class: "refusal message bad stack"},
      el(
        "p",
        {},
        details?.type === "port_rule"
          ? `${portName(details.port)}: ${ownerWords(details)}`
          : desk.refusal(code, steps[at], details ?? stateOf(steps[at])),
      ),
      details?.conflicts?.map((other) =>
        el(
          "p",
          {},
          say(
            "In the way: {0}, pad {1}, {2}",
            operatorName(other.operator_name) || say("another operator"),
            other.pad,
            span(other),
          ),
        ),
      ),
      code === "price" &&
        el(
          "p",
          {},
          el(
            "button",
            {class: "reprice", onclick: () => run(name, steps)},
            say("Show the new price"),
          ),
        ),
      stop && stopShape({code, stop, pad}, moveStop),
      slot &&
        el(
          "p",
          {},
          el(
            "button",
            {class: "free", onclick: () => refill(valuesFor(steps[at], slot))},
            say("Next free at {0}: pad {1}, {2}", port, slot.pad, span(slot)),
          ),
        ),
    );
  }

  /** @param {Tried & DryRun} dryRun */
  function offerShape({name, steps, ops, fees}) {
    const fee = feeText(action, fees);
    return [
      fee && el("p", {key: "fee", class: "fee message warn"}, fee),
      signer.shape(ops, {
        label: sayWord(SIGN_LABELS, action),
        danger: action === "cancel",
        isStale: name !== wanted,
        onSettled(entry) {
          if (entry.state === "granted") return onDone(entry);
          refused = {name, steps, ...entry};
          return run(name, steps, ops);
        },
      }),
    ];
  }

  /** @param {ChangePlan} plan */
  function answerShape({steps, notes, obstacle}) {
    if (signer.isBusy()) return offerShape(dryRun);
    if (obstacle)
      return el(
        "div",
        {key: "refusal", class: "refusal message bad stack"},
        obstacle.stop
          ? stopShape(obstacle, moveStop)
          : el("p", {}, desk.refusal(obstacle.code)),
      );
    if (steps.length === 0 && hasPorts)
      return el("p", {class: "note"}, sayWord(PROMPTS, action));
    if (!dryRun) return el("p", {class: "note"}, say("Asking for the price…"));
    if (dryRun.error)
      return el("p", {class: "message bad"}, errorText(dryRun.error));
    return [
      refused?.name === wanted &&
        el(
          "p",
          {key: "outcome", class: "message bad"},
          say("The flight is unchanged."),
          " ",
          outcomeText(refused, desk),
        ),
      causeOf(dryRun.receipt)
        ? refusalShape(dryRun)
        : [notesShape(notes), offerShape(dryRun)],
    ];
  }

  /**
   * True if the flight, or a neighbour that the steps change, is not as it was when
   * the form opened. The steps carry the rows' newest versions, so the ledger
   * refuses only a change that this page has not seen yet.
   * @param {Row[]} legs
   * @param {Step[]} steps
   */
  const isOutdated = (legs, steps) =>
    !signer.isBusy() &&
    (legs.length !== first.length ||
      [...legs, ...steps.map(({leg}) => leg).filter(Boolean)].some(
        (leg) => !opened.has(slotOf(leg)),
      ));

  /** @param {...Child} children */
  const frameShape = (...children) =>
    el(
      "div",
      {
        key: action,
        class: "change stack",
        role: "group",
        tabindex: -1,
        "aria-label": actionName(action),
      },
      children,
    );

  /** @param {Flight} flight */
  function shape({legs: all}) {
    const legs = all.filter(isLive),
      plan = planOf(form, legs, around());
    if (isOutdated(legs, plan.steps))
      return frameShape(outdatedShape(say("Start again"), again));

    const steps = hasPorts ? plan.steps : [];
    const name = JSON.stringify(steps.map(({fields}) => fields));
    if (name !== wanted) {
      wanted = name;
      if (steps.length > 0) run(name, steps);
    }
    return frameShape(
      ["move", "shorten"].includes(action) &&
        el(
          "div",
          {key: filled, class: "row"},
          action === "move" ? moveFields(legs) : shortenFields(legs),
        ),
      plan.stops.length > 0 &&
        carriedShape(form.isCarried, (isCarried) => refill({isCarried})),
      el(
        "div",
        {key: "answer", class: "stack", "aria-live": "polite"},
        answerShape(plan),
      ),
    );
  }

  // Without the ports, only the present pads can be chosen.
  loadPorts(first.map((leg) => leg.port))
    .then(
      (found) => found.forEach((port) => ports.set(port.name, port)),
      () => {},
    )
    .then(() => {
      hasPorts = true;
      redraw();
    });

  return {
    shape,
    isBusy: signer.isBusy,
    close() {
      wanted = null;
      clearTimeout(timer);
    },
  };
}
