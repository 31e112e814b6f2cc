// The movements of one day at a port, in order of time.
import {classes, el} from "../../common/dom.js";
import {NC_, N_, isParked, say, sayWord} from "../../common/words.js";
import {clockOf} from "../local.js";
import {field, operatorText} from "./parts.js";
/** @import {Reservation} from "#openapi" */
/** @import {Clock} from "../local.js" */
/** @import {PortDay} from "../port.js" */

/** @type {Record<string, string>} */
const MOODS = {
  cleared: "good",
  occupied: "good",
  held: "warn",
  overstay: "bad",
  contingent: "bad",
};
const ENDED = ["released", "no_show", "preempted", "revoked"];

const REQUESTS = {
  asked_start: N_("asked to take off at {0}: may start"),
  asked_land: N_("asked to land at {0}"),
  may_start: N_("may start"),
};

/**
 * @param {Reservation} reservation
 * @param {Clock} clock
 */
function requestShape({asked, movement, airborne, unreported}, clock) {
  const word =
    asked > 0
      ? movement === "arrival" || airborne
        ? "asked_land"
        : "asked_start"
      : unreported && "may_start";
  return (
    word &&
    el("small", {class: "request"}, sayWord(REQUESTS, word, clock.time(asked)))
  );
}

const MOVEMENTS = {
  any: N_("take-off or landing"),
  departure: N_("take-off"),
  arrival: N_("landing"),
};

const STATES = {
  held: N_("held"),
  confirmed: NC_("reservation", "reserved"),
  cleared: N_("cleared"),
  occupied: N_("on the pad"),
  parked: N_("parked"),
  overstay: N_("overstays"),
  contingent: N_("emergency"),
  released: NC_("reservation", "done"),
  no_show: N_("no-show"),
  preempted: N_("displaced"),
  revoked: NC_("reservation, for its port", "revoked"),
};

/**
 * @param {Reservation} one
 * @param {PortDay} day
 * @param {Clock} clock
 */
function rowShape(one, day, clock) {
  // The heading has the date and the offset. A window that has others names its own.
  const isPlain = [one.start, one.end].every(
    (at) =>
      at >= day.from &&
      at <= day.until &&
      clock.offset(at) === clock.offset(day.from),
  );
  const hasEnded = ENDED.includes(one.state);

  return el(
    "tr",
    {
      key: one.reservation,
      "data-state": one.state,
      "data-pad": one.pad,
      class: classes(hasEnded && "ended"),
    },
    el(
      "td",
      {},
      isPlain
        ? `${clock.time(one.start)}–${clock.time(one.end)}`
        : clock.span(one.start, one.end),
      el("small", {}, sayWord(MOVEMENTS, one.movement)),
    ),
    el("td", {}, one.pad),
    el("td", {}, operatorText(one), el("small", {}, one.aircraft)),
    el(
      "td",
      {},
      el(
        "span",
        {class: classes("badge", MOODS[one.state])},
        sayWord(STATES, isParked(one) ? "parked" : one.state),
      ),
      !hasEnded && requestShape(one, clock),
      !hasEnded && one.airborne && el("small", {}, say("may be in the air")),
    ),
  );
}

/**
 * @param {PortDay} day
 * @param {Clock} clock
 */
const tableShape = (day, clock) =>
  day.movements.length === 0
    ? el("p", {class: "empty"}, say("No movements."))
    : el(
        "table",
        {class: "table movements"},
        el(
          "thead",
          {},
          el(
            "tr",
            {},
            [
              say("Time"),
              say("Pad"),
              say("Operator, aircraft"),
              say("State"),
            ].map((title) => el("th", {scope: "col"}, title)),
          ),
        ),
        el(
          "tbody",
          {},
          day.movements.map((one) => rowShape(one, day, clock)),
        ),
      );

const TURNS = {
  day_before: N_("Day before"),
  today: N_("Today"),
  day_after: N_("Day after"),
  earlier: N_("Earlier"),
  later: NC_("next page", "Later"),
};

/**
 * @param {string} port
 * @param {() => void} redraw
 */
export function createMovements(port, redraw) {
  /** @type {number | null} */
  let at = null; // a time of the day; null: today, also after midnight
  let filter = {pad: "", ended: 1};
  /** @type {PortDay["next"][]} */
  let pages = []; // where each page after the first begins
  let edition = 0; // a new one resets the field of the date

  /** @param {() => void} change */
  function select(change) {
    pages = [];
    change();
    redraw();
  }

  /**
   * @param {string} name
   * @param {number} time
   * @param {string} [sign]
   */
  const turn = (name, time, sign) =>
    el(
      "button",
      {
        type: "button",
        "data-turn": name,
        "aria-label": sign && sayWord(TURNS, name),
        onclick: () =>
          select(() => {
            at = time;
            edition++;
          }),
      },
      sign ?? sayWord(TURNS, name),
    );

  /**
   * @param {PortDay} day
   * @param {Clock} clock
   */
  const tools = (day, clock) =>
    el(
      "div",
      {class: "row tools"},
      field(
        N_("Day"),
        el("input", {
          type: "date",
          name: "date",
          min: "2000-01-01",
          key: edition,
          max: "2099-12-31",
          value: clock.date(at ?? day.from),
          onchange: ({target}) =>
            target.value &&
            target.validity.valid &&
            select(() => (at = clock.at(target.value, "12:00"))),
        }),
      ),
      el(
        "div",
        {class: "choice"},
        turn("day_before", clock.dayOf(at ?? day.from).from - 1, "←"),
        turn("today", null),
        turn("day_after", clock.dayOf(at ?? day.from).until, "→"),
      ),
      field(
        N_("Pads"),
        el(
          "select",
          {
            name: "shown",
            oninput: ({target}) =>
              select(() => (filter = {...filter, pad: target.value})),
          },
          el("option", {value: ""}, say("All")),
          day.port.pads.map(({name}) =>
            el("option", {value: name, selected: name === filter.pad}, name),
          ),
        ),
      ),
      el(
        "label",
        {class: "check"},
        el("input", {
          type: "checkbox",
          name: "ended",
          checked: filter.ended === 1,
          onchange: ({target}) =>
            select(() => (filter = {...filter, ended: Number(target.checked)})),
        }),
        say("Also those that have ended"),
      ),
    );

  /**
   * @param {PortDay} day
   * @param {boolean} isCurrent
   */
  function pager(day, isCurrent) {
    /**
     * @param {string} name
     * @param {PortDay["next"][]} next
     */
    const button = (name, next) =>
      el(
        "button",
        {
          type: "button",
          "data-page": name,
          "aria-disabled": !next,
          onclick() {
            pages = next && isCurrent ? next : pages;
            redraw();
          },
        },
        sayWord(TURNS, name),
      );
    return (
      (day.next || pages.length > 0) &&
      el(
        "div",
        {class: "row pager"},
        el(
          "p",
          {class: "note"},
          say(
            "A busy day: this is page {0}, in order of time.",
            pages.length + 1,
          ),
        ),
        button("earlier", pages.length > 0 && pages.slice(0, -1)),
        button("later", day.next && [...pages, day.next]),
      )
    );
  }

  return {
    // Return the parameters for /api/v1/days.
    query: () => ({
      ...(at !== null && {at}),
      ...(filter.pad && {pad: filter.pad}),
      ended: filter.ended,
      ...pages.at(-1),
    }),

    /**
     * @param {PortDay} day
     * @param {boolean} isCurrent
     */
    shape(day, isCurrent) {
      const clock = clockOf(port);
      return el(
        "section",
        {key: "movements", id: "port-movements", class: "stack"},
        el(
          "h3",
          {},
          say(
            "Movements on {0} ({1})",
            clock.day(day.from),
            clock.zone(day.from),
          ),
        ),
        tools(day, clock),
        filter.ended === 1 &&
          day.ended_since > day.from &&
          el(
            "p",
            {class: "message warn gap"},
            say(
              "Reservations that ended before {0} may be missing: this server " +
                "keeps only its last changes. The flight log has all.",
              clock.moment(day.ended_since),
            ),
          ),
        pager(day, isCurrent),
        el("div", {"aria-busy": !isCurrent}, tableShape(day, clock)),
      );
    },
  };
}
