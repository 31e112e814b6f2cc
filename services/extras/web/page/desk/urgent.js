// The top of both boards: each aircraft in the air that needs help, with the list of
// places where it can land. Only its dispatcher can divert it; a port's owner just sees it.
import {unverifiedShape} from "../common/details.js";
import {classes, el} from "../common/dom.js";
import {isolated, operatorName, portName} from "../common/names.js";
import {N_, say, sayWord} from "../common/words.js";
import {distressOf, isInAir, isOvertaken} from "./airborne.js";
import {callShape} from "./call.js";
import {landingTrouble} from "./no_clearance.js";
import {createPlaces, placeOutcome} from "./places.js";
import {button} from "./plan/forms.js";
import {lastKnownShape} from "./stale.js";
/** @import {Port} from "#openapi" */
/** @import {Child} from "../common/dom.js" */
/** @import {Arrival} from "./airborne.js" */
/** @import {Verdict} from "./clearance.js" */
/** @import {Desk} from "./main.js" */

/**
 * Each aircraft has its own list, so a diversion without an answer holds up no other.
 * @typedef {object} Card
 * @property {Arrival} row
 * @property {ReturnType<typeof createPlaces>} places
 * @property {Port} [port]
 * @property {Verdict | null} [trouble] why its pad cannot be used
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

/** @param {Card} card */
function padText({row, trouble}) {
  const place = [portName(row.port), row.pad];
  if (!trouble) return say("It is expected at {0}, pad {1}.", ...place);
  if (trouble.reason === "stopped") return trouble.text;
  return trouble.reason === "closed"
    ? say("{0}, pad {1}, is closed.", ...place)
    : say("{0}, pad {1}, cannot be used now.", ...place);
}

/** @param {Card} card */
function factsText(card) {
  const {row, port, trouble} = card,
    pad = port?.pads.find(({name}) => name === row.pad);
  return [
    padText(card),
    trouble?.reason === "closed" &&
      pad.closures
        .filter(
          ({reason, from, until}) =>
            reason && from < row.end && row.start < until,
        )
        .map(({reason}) => say("Reason for the closure: {0}", isolated(reason)))
        .join(" "),
    row.emergency &&
      (row.state === "cleared"
        ? say("The port has cleared it to land.")
        : say("It waits for a clearance.")),
    row.disputed && say("A port reports that it is on the ground."),
  ]
    .filter(Boolean)
    .join(" ");
}

/**
 * @param {Card} card
 * @param {boolean} isPort
 * @param {boolean} isStale
 */
function headShape(card, isPort, isStale) {
  const {row, distress, isFlying} = card,
    name = row.aircraft || say("An aircraft");
  return el(
    "div",
    {key: "head"},
    el(
      "h2",
      {tabindex: -1},
      lastKnownShape(isStale),
      distress ? sayWord(TITLES, distress, name) : name,
      isPort && [" ", el("small", {}, operatorName(row.operator))],
    ),
    isFlying && el("p", {}, factsText(card), unverifiedShape()),
  );
}

/** @param {Card} card */
const cautionShape = ({row}) =>
  el(
    "p",
    {key: "caution", class: "caution"},
    say(
      "Agree on a place with the pilot first. A diversion does not steer the aircraft, and frees its old pad for others at once.",
    ),
    row.emergency && [
      " ",
      el(
        "b",
        {},
        say(
          "A new slot ends the emergency and its priority. Ask the pilot first.",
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
 *   shape(isStale)       an alarm stays while the status is unknown, with a mark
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
  const mayMove = ({isFlying}) => isFlying && !isPort;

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
      const port =
          ports.get(row.port) ??
          (old?.row.port === row.port ? old.port : undefined),
        now = desk.now(),
        trouble =
          port && landingTrouble(desk.ledger.loaded(), row, [port], now),
        distress = distressOf(row, Boolean(trouble), now);
      // A choice must not undo what the pilot or a colleague has done since.
      if (old && !old.places.isBusy() && isOvertaken(old.row, row))
        old.places.reset();
      if (distress || old)
        Object.assign(cardOf(row), {
          row,
          port,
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
      isClosed: card.trouble?.reason === "closed",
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
        button("places", say("Divert…"), () => show(card, {isOpen: true}), {
          class: card.distress && "primary",
        }),
      !isPort && callShape([card.row.port]),
      (card.isOpen || card.outcome) &&
        button("close", "✕", () => show(card, {}), {
          "aria-label": say("Close"),
          disabled: card.places.isBusy(),
        }),
    );

  /**
   * @param {Card} card
   * @param {boolean} isStale
   */
  function cardShape(card, isStale) {
    const {row, distress, isOpen, outcome} = card;
    return el(
      "div",
      {
        key: row.reservation,
        class: classes("message stack", distress && "bad"),
        "data-landing": row.reservation,
        "data-distress": distress,
      },
      el(
        "div",
        {class: "bar"},
        headShape(card, isPort, isStale),
        buttonsShape(card),
      ),
      outcome && outcomeShape(outcome()),
      isOpen
        ? el(
            "div",
            {key: "list", class: "list stack", "aria-live": "off"},
            cautionShape(card),
            placesShape(card),
          )
        : distress &&
            isPort &&
            el(
              "p",
              {class: "advice"},
              say(
                "Only its operator can send it elsewhere. It may still come to pad {0}, so keep people away.",
                row.pad,
              ),
            ),
    );
  }

  return {
    update,
    /** @type {(isStale: boolean) => Child} */
    shape: (isStale) =>
      el(
        "div",
        {key: "urgent", id: "urgent", class: "stack", "aria-live": "assertive"},
        [...cards.values()].map((card) => cardShape(card, isStale)),
      ),
    /** @param {Arrival} row */
    open: (row) => show(cardOf(row), {isOpen: true}),
    /** @param {Arrival} row */
    has: (row) => Boolean(cards.get(row.reservation)?.distress),
  };
}
