// A day as rows of bars, or a week as rows of days. On a phone both are an agenda. An
// operator's board has a row for each aircraft, and a port's one for each pad.
//
// All bars together are one stop of the Tab key. The arrow keys move between them.
import {classes, el} from "../common/dom.js";
import {percentOf} from "../common/geometry.js";
import {columns} from "../common/names.js";
import {groupBy} from "../common/lists.js";
import {say} from "../common/words.js";
import {marksOf, placeCards, sideOf} from "./axis.js";
import {DAY, HOUR, MINUTE, length} from "./local.js";
/** @import {Period} from "../common/api.js" */
/** @import {Attributes, Child} from "../common/dom.js" */
/** @import {Place, Side} from "./axis.js" */
/** @import {Clock} from "./local.js" */

/**
 * A bar is a button, and a line of the agenda.
 * @typedef {object} Bar
 * @property {string} id
 * @property {number} start
 * @property {number} end
 * @property {string} title for the agenda and the tooltip, like "fukue → naru"
 * @property {string} state in words
 * @property {string} [text] shown inside, if there is room
 * @property {string} [card] a short state. The bar is a card that shows it and the title,
 *   and is longer than the bar if these need the room
 * @property {string} [mood] "active", "done", "warn", "bad" or "dropped"; each has a sign
 * @property {boolean} [canShift]
 * @property {boolean} [isMarked] it is part of a selection
 */

/**
 * A band lies behind the bars. The agenda has none.
 * @typedef {object} Band
 * @property {"stay" | "closed" | "shut" | "unknown" | "draft" | "draft shifted"} kind
 * @property {number} start
 * @property {number} end
 * @property {string} [text]
 * @property {string} [bar] the id of the card to which it belongs
 */

/**
 * @typedef {object} Track
 * @property {string} name unique
 * @property {Child} [head] in place of the name
 * @property {Child} [foot] below the bars, as wide as the visible part
 * @property {Attributes} [attributes] of the row
 * @property {Bar[]} bars in order of start
 * @property {Band[]} bands
 */

/**
 * @typedef {object} Picture
 * @property {string} label
 * @property {Clock} clock
 * @property {Period} day
 * @property {Period} range of the axis
 * @property {Period[]} [week] its days take the place of the axis
 * @property {number} [room] the axis fits into so many rem until the user zooms in, and
 *   the bars are cards. Without it, the axis is as wide as the bars need
 * @property {Track[]} tracks
 * @property {string | null} [selected] the id of a bar
 */

const PHONE = matchMedia("(max-width: 699px)");
const BAR_PIXELS = 26; // the least width of a usual bar
const COLUMN_PIXELS = 7.6; // of a card's text
const CARD_PIXELS = 26; // around that text
const TIME_COLUMNS = 7; // a card's time and sign
const TIME_PIXELS = 40; // of a time on the axis
const DATE_PIXELS = 100;
const REM_PIXELS = 15; // the size of the font for which these pixels hold
const DRAG_PIXELS = 5; // a shorter drag is a click
const SHIFT_MS = 5 * MINUTE;
const ZOOM_MAX = 16;

/**
 * Return the width in which a bar of the median length can be hit.
 * @param {Track[]} tracks
 * @param {Period} range
 */
function pixelsFor(tracks, {from, until}) {
  const lengths = tracks
    .flatMap(({bars}) => bars.map(({start, end}) => end - start))
    .sort((a, b) => a - b);
  const median = Math.max(2 * MINUTE, lengths[lengths.length >> 1] ?? HOUR);
  return (BAR_PIXELS * (until - from)) / median;
}

/**
 * Return the width that a card needs for its title, and for its time and state.
 * @param {Bar} bar
 */
const textPixels = ({title, card}) =>
  CARD_PIXELS +
  COLUMN_PIXELS * Math.max(columns(title), TIME_COLUMNS + columns(card));

/**
 * @param {Clock} clock
 * @param {number} ms
 */
const shortTime = (clock, ms) => clock.time(ms).slice(0, 5);

/**
 * Describe a start in the week's grid. A bar from before the week is in the first
 * column, so it also shows its own day.
 * @param {Clock} clock
 * @param {Period[]} week
 * @param {number} ms
 * @returns {Child}
 */
export const startShape = (clock, [{from}], ms) =>
  ms < from
    ? el("span", {class: "dated"}, `${clock.day(ms)}, ${shortTime(clock, ms)}`)
    : shortTime(clock, ms);

/**
 * @param {Clock} clock
 * @param {Bar} bar
 */
const labelOf = (clock, {start, title, state}) =>
  `${shortTime(clock, start)} ${title}: ${state}`;

/** @param {Track} track */
const rowOf = ({name, attributes}) => ({
  key: name,
  class: "strip",
  role: "group",
  "aria-label": name,
  ...attributes,
});

/** @param {Track} track */
const footShape = ({foot}) =>
  foot && el("div", {key: "foot", class: "foot stack"}, foot);

/** @param {Track[]} tracks */
const inOrder = (tracks) =>
  tracks
    .flatMap((track) => track.bars.map((bar) => ({track, bar})))
    .sort((a, b) => a.bar.start - b.bar.start);

/**
 * Return the bar to which a key leads, or undefined.
 * @param {Track[]} tracks
 * @param {Bar} bar
 * @param {string} key
 */
function barAt(tracks, bar, key) {
  const rows = PHONE.matches
    ? inOrder(tracks).map((line) => [line.bar])
    : tracks.map(({bars}) => bars).filter((bars) => bars.length > 0);
  const y = rows.findIndex((bars) => bars.includes(bar));
  const x = rows[y].indexOf(bar);
  /** @param {Bar} other */
  const distance = (other) => Math.abs(other.start - bar.start);
  /** @param {Bar[]} [bars] */
  const nearest = (bars) =>
    bars?.reduce((a, b) => (distance(b) < distance(a) ? b : a));
  return {
    ArrowLeft: rows[y][x - 1],
    ArrowRight: rows[y][x + 1],
    ArrowUp: nearest(rows[y - 1]),
    ArrowDown: nearest(rows[y + 1]),
    Home: rows[y][0],
    End: rows[y].at(-1),
  }[key];
}

/**
 * Describe the controls that choose a day. pick(ms) gets a moment of that day.
 * @param {Clock} clock
 * @param {Period} day
 * @param {(ms: number) => void} pick
 * @param {boolean} [isWeek] the arrows go to the week before and after
 * @returns {Child}
 */
export function daysShape(clock, {from}, pick, isWeek) {
  const noon = from + DAY / 2,
    step = isWeek ? 7 * DAY : DAY;
  /**
   * @param {string} name
   * @param {string} label
   * @param {string} sign
   * @param {number} ms
   */
  const arrow = (name, label, sign, ms) =>
    el("button", {name, "aria-label": label, onclick: () => pick(ms)}, sign);
  return el(
    "div",
    {key: "days", class: "choice day-choice"},
    arrow(
      "day-before",
      isWeek ? say("The week before") : say("The day before"),
      "‹",
      noon - step,
    ),
    el("input", {
      name: "day",
      type: "date",
      max: "2099-12-31",
      "aria-label": say("Day"),
      "data-value": clock.date(from),
      onchange({target}) {
        const ms = clock.at(target.value, "12:00");
        if (ms > 0) pick(ms);
      },
    }),
    arrow(
      "day-after",
      isWeek ? say("The week after") : say("The day after"),
      "›",
      noon + step,
    ),
    el(
      "button",
      {name: "today", onclick: () => pick(Date.now())},
      say("Today"),
    ),
  );
}

/**
 * onPick(id): the user has chosen a bar. onShift(id, ms, isStep): the user has
 * dragged it, or has moved it one step further with a key. onDay(ms): the user has
 * chosen a day of the week. Return
 *   shape(picture)
 *   zoomShape(): two buttons
 *   offScreen(): the ids of the cards that are scrolled out of view, by side
 *   reveal(id): scroll to a bar, and focus it
 *   drawn(): call it after each fill(). It also gives each field of `root` its
 *     `data-value`, unless the user is in that field
 * @param {HTMLElement} root contains the time line
 * @param {{redraw: () => void, onPick: (id: string) => void, onShift?: (id:
 *   string, ms: number, isStep: boolean) => void, onDay?: (ms: number) => void,
 *   onScroll?: () => void}} options
 */
export function createTimeline(
  root,
  {redraw, onPick, onShift, onDay, onScroll},
) {
  let zoom = 1,
    least = 0; // the width in pixels that the bars need
  /** @type {{id: string, ms: number} | null} */
  let drag = null;
  /** @type {string | null} */
  let focused = null;
  let subject = "", // the picture scrolls when this changes
    scrolled = "";
  // The cards of the chart by row, in fractions of that row. Measuring each card would
  // make the browser lay out the rows that are out of view.
  /** @type {Map<string, {id: string, left: number, right: number, middle: number}[]>} */
  const layout = new Map();

  /** @param {string} id */
  const find = (id) => root.querySelector(`[data-bar="${CSS.escape(id)}"]`);

  /**
   * @param {PointerEvent} down
   * @param {string} id
   * @param {Period} range
   */
  function beginDrag(down, id, {from, until}) {
    const button = find(id);
    const msPerPixel = (until - from) / button.parentElement.offsetWidth;
    const step = msPerPixel * DRAG_PIXELS > MINUTE ? SHIFT_MS : MINUTE;
    button.setPointerCapture(down.pointerId);
    button.onpointermove = ({clientX}) => {
      const pixels = clientX - down.clientX;
      const ms = Math.round((pixels * msPerPixel) / step) * step;
      if (drag ? drag.ms === ms : Math.abs(pixels) < DRAG_PIXELS) return;
      drag = {id, ms};
      redraw();
    };
    // The click comes after this, and must still see the drag.
    button.onpointerup = button.onpointercancel = ({type}) => {
      button.onpointermove = null;
      if (!drag) return;
      const {ms} = drag;
      setTimeout(() => {
        drag = null;
        if (ms !== 0 && type === "pointerup") onShift(id, ms, false);
        redraw();
      });
    };
  }

  /**
   * @param {Picture} picture
   * @param {Bar} bar
   * @returns {Attributes}
   */
  const buttonOf = ({tracks, selected}, bar) => ({
    key: bar.id,
    "data-bar": bar.id,
    class: classes(
      "item",
      bar.mood,
      bar.canShift && "shifts",
      bar.isMarked && "marked",
    ),
    tabindex: bar.id === focused ? 0 : -1,
    "aria-current": bar.id === selected ? "true" : null,
    onclick() {
      focused = bar.id;
      if (!drag) onPick(bar.id);
    },
    onkeydown(event) {
      const sign = {ArrowLeft: -1, ArrowRight: 1}[event.key];
      const isShift = event.shiftKey && sign && bar.canShift;
      const next = isShift ? bar : barAt(tracks, bar, event.key);
      if (!next || event.altKey || event.metaKey) return;
      event.preventDefault();
      focused = next.id;
      if (isShift) onShift(bar.id, sign * SHIFT_MS, true);
      redraw();
      find(next.id).focus();
    },
  });

  /**
   * @param {Picture} picture
   * @param {number} pixels the width of the axis
   * @param {Track} track
   */
  function trackShape(picture, pixels, track) {
    const {name, head, bars, bands} = track,
      {range, room, clock} = picture;
    const percent = percentOf(range.from, range.until);
    const dragged = bars.find(({id}) => id === drag?.id);
    const {places, lanes, isDense} = placeCards(
      room ? bars.map((bar) => ({...bar, textPixels: textPixels(bar)})) : [],
      range,
      pixels,
    );
    const laneOf = new Map(places.map(({lane}, i) => [bars[i].id, lane]));
    /**
     * @param {Bar | Band} item
     * @param {string} [id] of the card in whose lane it lies
     */
    function styleOf({start, end}, id) {
      const shift = dragged && start >= dragged.start ? drag.ms : 0;
      const left = Math.max(0, percent(start + shift));
      const right = Math.min(100, percent(end + shift));
      return {
        left: left + "%",
        width: Math.max(0, right - left) + "%",
        "--lane": laneOf.get(id)?.toString(),
      };
    }
    /**
     * @param {Bar} bar
     * @param {Place} place
     * @param {string} time
     */
    function cardShape(bar, {left, width}, time) {
      const start = (pixels * Math.max(0, percent(bar.start))) / 100;
      return el(
        "span",
        {
          class: "card",
          style: {
            left: (left - start) / REM_PIXELS + "rem",
            width: width / REM_PIXELS + "rem",
          },
        },
        isDense && bar !== dragged
          ? el("time", {}, time)
          : [
              el("b", {}, bar.title),
              " ",
              el("small", {}, el("time", {}, time), " ", bar.card),
            ],
      );
    }
    /**
     * @param {Bar} bar
     * @param {number} i
     */
    function barShape(bar, i) {
      const title = labelOf(clock, bar);
      const caption =
        bar === dragged
          ? (drag.ms < 0 ? "−" : "+") + length(Math.abs(drag.ms))
          : shortTime(clock, bar.start);
      return el(
        "button",
        {
          ...buttonOf(picture, bar),
          title,
          "aria-label": room && !isDense ? null : title,
          "data-time": caption,
          "data-dragged": bar === dragged,
          style: styleOf(bar, bar.id),
          onpointerdown(event) {
            if (bar.canShift && event.button === 0)
              beginDrag(event, bar.id, range);
          },
        },
        room
          ? cardShape(bar, places[i], caption)
          : bar.text && el("span", {}, bar.text),
      );
    }

    layout.set(
      name,
      places.map((place, i) => ({
        id: bars[i].id,
        left: place.left / pixels,
        right: (place.left + place.width) / pixels,
        middle: (place.lane + 0.5) / lanes,
      })),
    );
    return el(
      "div",
      rowOf(track),
      el("div", {class: "head"}, head ?? el("b", {}, name)),
      el(
        "div",
        {
          class: classes("items", isDense && "dense"),
          style: {"--lanes": String(lanes || 1)},
        },
        bars.map(barShape),
        bands
          .filter(({start, end}) => start < range.until && end > range.from)
          .map((band) =>
            el(
              "i",
              {class: band.kind, style: styleOf(band, band.bar)},
              band.text,
            ),
          ),
      ),
      footShape(track),
    );
  }

  /** @param {Picture} picture */
  function chartShape(picture) {
    const {clock, tracks, day, range, room} = picture;
    least = room ? 0 : pixelsFor(tracks, range);
    const usual = room ? room * REM_PIXELS : innerWidth / 2,
      pixels = Math.max(usual, zoom * Math.max(least, usual));
    const marks = marksOf(clock, range, room ? pixels : pixels / 2);
    const msPerPixel = (range.until - range.from) / pixels;
    const dates = [day.from, day.until].filter((ms) => ms > range.from);
    /** @param {number} ms */
    const hasRoom = (ms) =>
      ms + TIME_PIXELS * msPerPixel <= range.until &&
      !dates.some((at) => at < ms && ms < at + DATE_PIXELS * msPerPixel);
    /** @param {number} ms */
    const markShape = (ms) =>
      dates.includes(ms)
        ? el("span", {class: "date", style: styleAt(ms)}, clock.day(ms))
        : el("span", {style: styleAt(ms)}, hasRoom(ms) && clock.time(ms));
    /** @param {number} ms */
    const styleAt = (ms) => ({
      left: percentOf(range.from, range.until)(ms) + "%",
    });

    return el(
      "div",
      {
        key: "chart",
        class: "chart",
        style: {
          "--zoom": String(zoom),
          "--least": Math.round(least / REM_PIXELS) + "rem",
        },
      },
      el(
        "div",
        {class: "scale", "aria-hidden": true},
        el("div", {class: "head"}),
        el("div", {class: "items"}, marks.map(markShape)),
      ),
      el(
        "div",
        {class: "rules"},
        marks.map((at) => el("i", {style: styleAt(at)})),
        range.from <= Date.now() &&
          Date.now() < range.until &&
          el("i", {key: "now", class: "present", style: styleAt(Date.now())}),
      ),
      tracks.map((track) => trackShape(picture, pixels, track)),
    );
  }

  /**
   * A bar has the same size here, however short it is.
   * @param {Picture} picture
   */
  function weekShape(picture) {
    const {clock, tracks, week} = picture;
    /** @param {Bar | Band} item */
    const columnOf = ({start}) => week.findIndex(({until}) => start < until);
    /** @param {Bar | Band} item */
    const chipShape = (item) =>
      "id" in item
        ? el(
            "button",
            {
              ...buttonOf(picture, item),
              title: labelOf(clock, item),
              "aria-label": `${clock.day(item.start)} ${labelOf(clock, item)}`,
            },
            startShape(clock, week, item.start),
          )
        : el("i", {class: "draft"}, startShape(clock, week, item.start));
    /** @param {Track} track */
    function rowShape(track) {
      const drafts = track.bands.filter(({kind}) => kind.startsWith("draft"));
      const byDay = groupBy(
        [...track.bars, ...drafts].sort((a, b) => a.start - b.start),
        columnOf,
      );
      return el(
        "div",
        rowOf(track),
        el("div", {class: "head"}, track.head ?? el("b", {}, track.name)),
        week.map((_, i) =>
          el("div", {class: "cell"}, byDay.get(i)?.map(chipShape)),
        ),
      );
    }

    return el(
      "div",
      {key: "week", class: "week-grid"},
      el(
        "div",
        {class: "scale"},
        el("div", {class: "head"}),
        week.map(({from, until}) =>
          el(
            "button",
            {
              class: classes(
                from <= Date.now() && Date.now() < until && "today",
              ),
              onclick: () => onDay(from),
            },
            clock.day(from),
          ),
        ),
      ),
      tracks.map(rowShape),
    );
  }

  /** @param {Picture} picture */
  function agendaShape(picture) {
    const {clock, tracks, day, range, week} = picture,
      now = Date.now();
    /** @param {number} ms */
    const timeShape = (ms) => el("time", {}, shortTime(clock, ms));
    const lines = inOrder(tracks).map(({track, bar}) => ({
      at: bar.start,
      shape: el(
        "button",
        buttonOf(picture, bar),
        timeShape(bar.start),
        el("b", {}, bar.title),
        el("small", {}, `${track.name} · ${bar.card ?? bar.state}`),
      ),
    }));
    const midnights = week
      ? week.map(({from}) => from)
      : [day.from, day.until]
          .filter((at) => lines.at(-1)?.at >= at)
          .filter((at) => at === day.until || lines[0].at < at);
    const dates = midnights.map((at) => ({
      at,
      shape: el("p", {class: "date"}, clock.day(at)),
    }));
    if (range.from <= now && now < range.until && lines.length > 0)
      lines.push({at: now, shape: el("p", {class: "present"}, timeShape(now))});
    const shapes = [...dates, ...lines]
      .sort((a, b) => a.at - b.at)
      .map((line) => line.shape);

    return el(
      "div",
      {key: "agenda", class: "agenda"},
      el(
        "div",
        {class: "heads"},
        tracks.map(
          (track) =>
            track.head &&
            el(
              "div",
              rowOf(track),
              el("div", {class: "head"}, track.head),
              footShape(track),
            ),
        ),
      ),
      shapes,
    );
  }

  /**
   * @param {Picture} picture
   * @returns {Child}
   */
  function shape(picture) {
    const {tracks, selected, day, label} = picture;
    const ids = tracks.flatMap(({bars}) => bars.map(({id}) => id));
    focused = [focused, selected].find((id) => ids.includes(id)) ?? ids[0];
    layout.clear();
    subject = [
      day.from,
      picture.week?.length,
      zoom,
      selected,
      PHONE.matches,
      !focused,
    ].join();
    return el(
      "div",
      {
        key: "timeline",
        class: "time-line",
        role: "group",
        "aria-label": label,
        tabindex: focused ? null : 0,
        onscroll: onScroll,
      },
      PHONE.matches
        ? agendaShape(picture)
        : picture.week
          ? weekShape(picture)
          : chartShape(picture),
    );
  }

  /**
   * Return the part of the frame that its headings do not cover.
   * @param {Element} frame
   */
  function viewOf(frame) {
    const {left, right, top, bottom} = frame.getBoundingClientRect();
    const head = frame.querySelector(".scale .head")?.clientWidth ?? 0,
      scale = frame.querySelector(".scale, .heads").getBoundingClientRect();
    return {left: left + head, right, top: Math.max(top, scale.bottom), bottom};
  }

  /**
   * scrollIntoView() would also scroll the page.
   * @param {Element} frame
   * @param {Element} element
   */
  function scrollTo(frame, element) {
    const view = viewOf(frame),
      item = (
        element.querySelector(".card") ?? element
      ).getBoundingClientRect();
    if (item.left < view.left || item.right > view.right)
      frame.scrollLeft += item.left - view.left - (view.right - view.left) / 4;
    const isLine = element.matches(".chart .present");
    if (!isLine && (item.top < view.top || item.bottom > view.bottom))
      frame.scrollTop += item.top - view.top - (view.bottom - view.top) / 4;
  }

  function drawn() {
    for (const field of root.querySelectorAll("[data-value]:not(:focus)"))
      Object.assign(field, {value: field.dataset.value});
    const frame = root.querySelector(".time-line");
    if (!frame || scrolled === subject) return;
    scrolled = subject;

    const target =
      frame.querySelector("[aria-current]") ?? frame.querySelector(".present");
    if (target) scrollTo(frame, target);
  }

  /** @param {string} id */
  function reveal(id) {
    focused = id;
    redraw();
    if (!find(id)) return;
    scrollTo(root.querySelector(".time-line"), find(id));
    find(id).focus({preventScroll: true});
  }

  /** @param {Element} frame */
  const cardBoxes = (frame) =>
    [...frame.querySelectorAll(".strip")].flatMap((row) => {
      const {x, y, width, height} = row.children[1].getBoundingClientRect();
      return layout
        .get(row.getAttribute("aria-label"))
        .map(({id, left, right, middle}) => ({
          id,
          left: x + left * width,
          right: x + right * width,
          top: y + middle * height,
          bottom: y + middle * height,
        }));
    });

  /** @param {Element} frame */
  const buttonBoxes = (frame) =>
    [...frame.querySelectorAll("[data-bar]")].map((button) => {
      const {left, right, top, bottom} = button.getBoundingClientRect();
      return {id: button.getAttribute("data-bar"), left, right, top, bottom};
    });

  /** @returns {Map<Side | null, {id: string}[]>} */
  function offScreen() {
    const frame = root.querySelector(".time-line");
    if (!frame) return new Map();
    const view = viewOf(frame);
    /** @type {Partial<Record<Side, Side>>} */
    const inTime = PHONE.matches ? {above: "earlier", below: "later"} : {};
    return groupBy(
      layout.size > 0 ? cardBoxes(frame) : buttonBoxes(frame),
      (box) => {
        const side = sideOf(box, view);
        return inTime[side] ?? side;
      },
    );
  }

  /**
   * @param {string} label
   * @param {string} sign
   * @param {number} wanted
   */
  const zoomButton = (label, sign, wanted) =>
    el(
      "button",
      {
        title: label,
        "aria-label": label,
        "aria-disabled": wanted === zoom,
        onclick() {
          zoom = wanted;
          redraw();
        },
      },
      sign,
    );

  /** @returns {Child} */
  const zoomShape = () =>
    !PHONE.matches &&
    el(
      "div",
      {key: "zoom", class: "choice"},
      zoomButton(
        say("Show more hours"),
        "−",
        zoom > 1 || zoom * least > innerWidth / 2 ? zoom / 2 : zoom,
      ),
      zoomButton(say("Show fewer hours"), "+", Math.min(ZOOM_MAX, zoom * 2)),
    );

  PHONE.addEventListener("change", redraw);
  return {shape, zoomShape, drawn, offScreen, reveal};
}
