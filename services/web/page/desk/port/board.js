// A port's day as a time line, with a row for each pad. The row also has the pad's
// state, buttons and forms, which pads.js describes.
import {el} from "../../common/dom.js";
import {NC_, N_, say, sayWord} from "../../common/words.js";
import {clockOf} from "../local.js";
import {createTimeline, daysShape} from "../timeline.js";
import {barOf, movementShape} from "./movements.js";
import {field} from "./parts.js";
/** @import {Pad} from "#openapi" */
/** @import {Child} from "../../common/dom.js" */
/** @import {PortDay, PortView} from "../port.js" */
/** @import {Track} from "../timeline.js" */
/** @import {createPads} from "./pads.js" */

const ALL = {pad: "", ended: 1};
const TURNS = {earlier: N_("Earlier"), later: NC_("next page", "Later")};

/**
 * @param {HTMLElement} root
 * @param {PortView} view
 * @param {ReturnType<typeof createPads>} pads
 */
export function createBoard(root, {port, redraw}, pads) {
  /** @type {number | null} */
  let at = null; // a time of the day; null: today, also after midnight
  let filter = ALL;
  /** @type {PortDay["next"][]} */
  let pages = []; // where each page after the first begins
  /** @type {string | null} */
  let selected = null;
  const timeline = createTimeline(root, {
    redraw,
    onPick(id) {
      selected = id === selected ? null : id;
      redraw();
    },
  });

  /** @param {() => void} change */
  function select(change) {
    pages = [];
    change();
    redraw();
  }

  /** @param {number} time */
  function pickDay(time) {
    const {date} = clockOf(port);
    select(() => (at = date(time) === date(Date.now()) ? null : time));
  }

  /**
   * Bars can lie beyond the edge of the screen. The filter hides no row, because
   * each pad needs its button to stop.
   * @param {Pad} pad
   * @param {number} count
   * @param {PortDay} day
   */
  const countText = (pad, count, day) =>
    filter.pad && filter.pad !== pad.name
      ? say("Movements are hidden")
      : !day.next && pages.length === 0 && say("Movements: {0}", count);

  /**
   * @param {Pad} pad
   * @param {PortDay} day
   * @returns {Track}
   */
  function trackOf(pad, day) {
    const name = say("Pad {0}", pad.name);
    const bars = day.movements.filter((one) => one.pad === pad.name).map(barOf);
    return {
      name,
      attributes: {"data-pad": pad.name},
      head: [
        el(
          "p",
          {},
          el("b", {}, name),
          pads.badge(pad, day),
          el("small", {}, countText(pad, bars.length, day)),
        ),
        pads.buttonsShape(pad),
      ],
      foot: pads.footShape(pad, day),
      bars,
      bands: (pad.open ? pads.closures(pad) : [day]).map(({from, until}) => ({
        kind: "closed",
        start: from,
        end: until,
        text: say(NC_("pad", "closed")),
      })),
    };
  }

  /** @param {PortDay} day */
  const filterShape = (day) => [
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
  ];

  /**
   * Describe the tools for a day that has more movements than one answer.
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
    const hasPages = Boolean(day.next) || pages.length > 0;
    return (
      (hasPages || filter !== ALL) &&
      el(
        "div",
        {key: "pager", class: "row pager"},
        filterShape(day),
        hasPages && [
          el(
            "p",
            {class: "message warn"},
            say(
              "A busy day: this is page {0}, in order of time.",
              pages.length + 1,
            ),
          ),
          button("earlier", pages.length > 0 && pages.slice(0, -1)),
          button("later", day.next && [...pages, day.next]),
        ],
      )
    );
  }

  /**
   * @param {PortDay} day
   * @param {boolean} isCurrent
   * @returns {Child}
   */
  function shape(day, isCurrent) {
    const clock = clockOf(port);
    const label = clock.withZone(
      say("Movements on {0}", clock.day(day.from)),
      day.from,
    );
    pads.follow(day.port.pads);
    const tracks = day.port.pads.map((pad) => trackOf(pad, day));
    const chosen = day.movements.find((one) => one.reservation === selected);

    return el(
      "section",
      {key: "board", id: "port-board", class: "stack"},
      el(
        "div",
        {class: "bar"},
        el("h3", {}, label),
        daysShape(clock, clock.dayOf(at ?? Date.now()), pickDay),
        timeline.zoomShape(),
      ),
      pads.toolsShape(day),
      pads.wholeShape(day),
      pager(day, isCurrent),
      el(
        "div",
        {key: "picture", id: "port-pads", "aria-busy": !isCurrent},
        timeline.shape({label, clock, day, tracks, selected}),
      ),
      el(
        "div",
        {key: "chosen", id: "port-movement", role: "status"},
        chosen
          ? movementShape(chosen)
          : el(
              "p",
              {class: "note"},
              day.movements.length === 0
                ? say("No movements.")
                : say("Choose a movement to see its details."),
            ),
      ),
      filter.ended === 1 &&
        day.ended_since > day.from &&
        el(
          "p",
          {class: "note gap"},
          say(
            "Reservations that ended before {0} may be missing here. The flight log lists them all.",
            clock.moment(day.ended_since),
          ),
        ),
    );
  }

  return {
    shape,
    drawn: timeline.drawn,
    // Return the parameters for /api/v1/days.
    query: () => ({
      ...(at !== null && {at}),
      ...(filter.pad && {pad: filter.pad}),
      ended: filter.ended,
      ...pages.at(-1),
    }),
  };
}
