// The top of both boards: each aircraft in the air that needs help, with the list of
// places where it can land. A dispatcher diverts it, and a port's owner makes an offer.
import {get, loadPort} from "../common/api.js";
import {unverifiedShape} from "../common/details.js";
import {classes, el} from "../common/dom.js";
import {operatorName, portName} from "../common/names.js";
import {N_, isStopped, say, sayWord} from "../common/words.js";
import {
  distressOf,
  isInAir,
  isOvertaken,
  mayHaveEmergency,
  mayOffer,
  padTrouble,
} from "./airborne.js";
import {callShape} from "./call.js";
import {isSamePad} from "./legs.js";
import {createPlaces, placeOutcome} from "./places.js";
import {button} from "./plan/forms.js";
import {closureText} from "./setbacks.js";
/** @import {Port} from "#openapi" */
/** @import {Child} from "../common/dom.js" */
/** @import {Arrival, LandingPad} from "./airborne.js" */
/** @import {Desk} from "./main.js" */

/**
 * Each aircraft has its own list, so a diversion without an answer holds up no other.
 * @typedef {object} Card
 * @property {Arrival} row
 * @property {ReturnType<typeof createPlaces>} places
 * @property {LandingPad} [pad]
 * @property {string | null} [trouble] see padTrouble()
 * @property {string | null} [distress]
 * @property {boolean} [isFlying] the view still lists it as in the air
 * @property {boolean} [isOpen] the list is shown
 * @property {() => ReturnType<typeof placeOutcome>} [outcome]
 * @property {number} [version] of the landing, after that outcome
 */

const TITLES = {
  emergency: N_("{0} has declared an emergency"),
  no_pad: N_("{0} is in the air without a pad"),
  overdue: N_("{0} is overdue"),
  no_slot: N_("{0} is in the air without a regular slot"),
};

const PADS = {
  stopped: N_("The staff have stopped {0}, pad {1}."),
  closed: N_("{0}, pad {1}, is closed."),
  unusable: N_("{0}, pad {1}, cannot be used now."),
  expected: N_("It is expected at {0}, pad {1}."),
};

/**
 * @param {Arrival} row
 * @param {Port} [port]
 * @returns {LandingPad | undefined}
 */
function padOf(row, port) {
  const pad = port?.pads.find(({name}) => name === row.pad);
  return pad && {...pad, isStopped: isStopped(pad)};
}

/**
 * Throw unless an offer is still safe. The view can be seconds old.
 * @param {Arrival} row
 * @param {number} now
 */
async function checkOffer(row, now) {
  const [{flight}, port] = await Promise.all([
    get(`flights/${row.reservation}`),
    loadPort(row.port),
  ]);
  if (!isSamePad(flight, row) || !mayOffer(flight, padOf(flight, port), now))
    throw new Error(say("The flight or its pad has changed."));
  return true;
}

/** @param {Card} card */
function factsText({row, trouble}) {
  return [
    sayWord(PADS, trouble ?? "expected", portName(row.port), row.pad),
    row.setback?.reason &&
      row.setback.height === row.change?.height &&
      closureText(row.setback),
    row.disputed && say("A port reports that it is on the ground."),
  ]
    .filter(Boolean)
    .join(" ");
}

/**
 * @param {Card} card
 * @param {boolean} isPort
 */
function headShape(card, isPort) {
  const {row, distress, isFlying} = card,
    name = row.aircraft || say("An aircraft");
  return el(
    "div",
    {key: "head"},
    el(
      "h2",
      {tabindex: -1},
      distress ? sayWord(TITLES, distress, name) : name,
      isPort && [" ", el("small", {}, operatorName(row.operator))],
    ),
    isFlying && el("p", {}, factsText(card), unverifiedShape()),
  );
}

/**
 * @param {Card} card
 * @param {boolean} isPort
 */
const cautionShape = ({row}, isPort) =>
  el(
    "p",
    {key: "caution", class: "caution"},
    isPort
      ? say(
          "An offer does not steer the aircraft. Keep pad {0} out of service until it has landed.",
          row.pad,
        )
      : say(
          "Agree on a place with the pilot first. A diversion does not steer the aircraft, and its old pad stays free for 5 minutes at most.",
        ),
    mayHaveEmergency(row) && [
      " ",
      el(
        "b",
        {},
        say(
          "A new slot ends any emergency and its priority. Ask the pilot first.",
        ),
      ),
    ],
  );

/** @param {ReturnType<typeof placeOutcome>} outcome */
const outcomeShape = ({isAsChosen, text}) =>
  el(
    "p",
    {key: "outcome", class: classes("outcome message", !isAsChosen && "bad")},
    text,
    isAsChosen && [
      " ",
      el("b", {}, say("Tell the pilot, who must fly there and ask to land.")),
    ],
  );

/**
 * Return
 *   update(rows, ports)  call it before shape(), with all landings in the air
 *   shape()
 *   open(row)            show the places of any aircraft in the air
 *   has(row)             true if the landing is shown as needing help
 * @param {HTMLElement} root
 * @param {Desk} desk
 * @param {() => void} redraw
 */
export function createUrgent(root, desk, redraw) {
  const isPort = desk.party.role === "controller";
  /** @type {Map<string, Card>} */
  const cards = new Map(); // by id. A new card comes last, so it moves no open list

  /** @param {Arrival} row */
  function cardOf(row) {
    if (!cards.has(row.reservation))
      cards.set(row.reservation, {row, places: createPlaces(desk, redraw)});
    return cards.get(row.reservation);
  }

  /** @param {Card} card */
  const mayMove = ({row, pad, isFlying}) =>
    isFlying && (!isPort || mayOffer(row, pad, desk.now()));

  /**
   * @param {Arrival[]} rows
   * @param {Map<string, Port>} ports
   */
  function update(rows, ports) {
    for (const card of cards.values())
      Object.assign(card, {distress: null, isFlying: false});
    for (const row of rows.filter(isInAir)) {
      // A port that fails to load ends no alarm.
      const old = cards.get(row.reservation);
      const pad =
          padOf(row, ports.get(row.port)) ??
          (old && isSamePad(old.row, row) ? old.pad : undefined),
        trouble = padTrouble(row, pad, desk.now()),
        distress = distressOf(row, pad, desk.now());
      // A choice must not undo what the pilot or the port has done since.
      if (old && !old.places.isBusy() && isOvertaken(old.row, row))
        old.places.reset();
      if (distress || old)
        Object.assign(cardOf(row), {
          row,
          pad,
          trouble,
          distress,
          isFlying: true,
        });
    }

    for (const [id, card] of cards) {
      card.isOpen &&= mayMove(card) || card.places.isBusy();
      // The new slot of a diversion can be lost, too.
      if (card.row.version > card.version) card.outcome = null;
      if (!card.distress && !card.isOpen && !card.outcome) cards.delete(id);
    }
  }

  /**
   * @param {Card} card
   * @param {Pick<Card, "isOpen" | "outcome" | "version">} next
   */
  function show(card, {isOpen, outcome, version}) {
    if (!card.places.isBusy()) {
      Object.assign(card, {isOpen, outcome, version});
      card.places.reset();
    }
    redraw();
    root
      .querySelector(`[data-landing="${CSS.escape(card.row.reservation)}"] h2`)
      ?.focus();
  }

  /** @param {Card} card */
  const placesShape = (card) =>
    card.places.shape(card.row, {
      mustChoose: true,
      isClosed: card.trouble === "closed",
      ...(isPort && {
        isOffer: true,
        mayProceed: () => checkOffer(card.row, desk.now()),
      }),
      onSettled: (entry) =>
        show(card, {
          outcome: () => placeOutcome(desk, entry),
          version: entry.receipt?.ops[0]?.details?.version,
        }),
    });

  /** @param {Card} card */
  const buttonsShape = (card) =>
    el(
      "div",
      {key: "buttons", class: "choice"},
      !card.isOpen &&
        mayMove(card) &&
        button(
          "places",
          isPort ? say("Offer a place…") : say("Divert…"),
          () => show(card, {isOpen: true}),
          {class: card.distress && "primary"},
        ),
      !isPort && callShape([card.row.port]),
      (card.isOpen || card.outcome) &&
        button("close", "✕", () => show(card, {}), {
          "aria-label": say("Close"),
          disabled: card.places.isBusy(),
        }),
    );

  /** @param {Card} card */
  function cardShape(card) {
    const {row, distress, isOpen, outcome} = card;
    return el(
      "div",
      {
        key: row.reservation,
        class: classes("message stack", distress && "bad"),
        "data-landing": row.reservation,
        "data-distress": distress,
      },
      el("div", {class: "bar"}, headShape(card, isPort), buttonsShape(card)),
      outcome && outcomeShape(outcome()),
      isOpen
        ? el(
            "div",
            {key: "list", class: "list stack", "aria-live": "off"},
            cautionShape(card, isPort),
            placesShape(card),
          )
        : distress &&
            !mayMove(card) &&
            el(
              "p",
              {class: "no-offer"},
              say(
                "To offer another place, first stop pad {0}: the aircraft may still come there.",
                row.pad,
              ),
            ),
    );
  }

  return {
    update,
    /** @returns {Child} */
    shape: () =>
      el(
        "div",
        {key: "urgent", id: "urgent", class: "stack", "aria-live": "assertive"},
        [...cards.values()].map(cardShape),
      ),
    /** @param {Arrival} row */
    open: (row) => show(cardOf(row), {isOpen: true}),
    /** @param {Arrival} row */
    has: (row) => Boolean(cards.get(row.reservation)?.distress),
  };
}
