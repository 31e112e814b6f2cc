// A day as rows of bars, with a line for now. On a phone it is an agenda. An
// operator's board has a row for each aircraft, and a port's one for each pad.
//
// All bars together are one stop of the Tab key. The arrow keys move between them.
import {classes, el} from "../common/dom.js";
import {percentOf} from "../common/geometry.js";
import {columns} from "../common/names.js";
import {say} from "../common/words.js";
import {HOUR, MINUTE, length} from "./local.js";
/** @import {Period} from "../common/api.js" */
/** @import {Attributes, Child} from "../common/dom.js" */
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
 * @property {{state: string, until: number}} [card] it shows the title and this short
 *   state. It lasts until that time, or longer if its text needs the room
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
 * @property {Period} [range] of the axis; by default, it follows from the tracks
 * @property {Track[]} tracks
 * @property {string | null} [selected] the id of a bar
 */

const PHONE = matchMedia("(max-width: 699px)");
const SPAN_MIN_MS = 2 * HOUR;
const BAR_PIXELS = 26; // the least width of a usual bar
const COLUMN_PIXELS = 7.6; // of a card's text
const CARD_PIXELS = 30; // around that text
const ROOM_MIN_MS = 5 * MINUTE; // closer cards do not stretch the axis further
const REM_PIXELS = 15; // the size of the font for which these pixels hold
const MARK_PIXELS = 80; // the least distance of the axis' marks
const MARKS_MS = [5, 10, 15, 30, 60, 120, 180].map((n) => n * MINUTE);
const DRAG_PIXELS = 5; // a shorter drag is a click
const SHIFT_MS = 5 * MINUTE;
const ZOOM_MAX = 16;

/**
 * Return an axis around some times, in half hours. It does not begin before the
 * bounds, but can end after them.
 * @param {number[]} times
 * @param {Period} bounds
 * @returns {Period}
 */
export function rangeAround(times, bounds) {
  const step = HOUR / 2;
  /** @param {number} ms */
  const floor = (ms) => ms - ((ms - bounds.from) % step);
  const from = floor(Math.max(bounds.from, Math.min(...times) - 5 * MINUTE));
  const last = Math.min(bounds.until, Math.max(...times) + 10 * MINUTE);
  return {from, until: Math.max(from + SPAN_MIN_MS, floor(last) + step)};
}

/**
 * Return the part of the day that has bars, drafts or a closure's start, in half hours.
 * @param {Picture} picture
 * @returns {Period}
 */
function rangeOf({day, tracks}) {
  const items = tracks.flatMap(({bars, bands}) => [
    ...bars,
    ...bands.filter(({kind}) => kind.startsWith("draft")),
  ]);
  const times = items.flatMap(({start, end}) => [start, end]);
  if (times.length === 0) return day;
  if (day.from <= Date.now() && Date.now() < day.until) times.push(Date.now());
  for (const {kind, start} of tracks.flatMap(({bands}) => bands))
    if (kind === "closed" && day.from < start && start < day.until)
      times.push(start);
  return rangeAround(times, {from: day.from, until: day.until + HOUR});
}

/** @param {Bar} bar */
const isThin = ({mood}) => Boolean(mood?.includes("dropped"));

/** @param {Bar} bar */
const titlePixels = ({title}) => CARD_PIXELS + COLUMN_PIXELS * columns(title);

/**
 * Return the time from a bar's start to that of the next bar in its lane.
 * @param {Bar[]} bars
 * @param {number} i
 */
const roomOf = (bars, i) =>
  (bars.find((one, j) => j > i && isThin(one) === isThin(bars[i]))?.start ??
    Infinity) - bars[i].start;

/**
 * Return the width in which a bar of the median length can be hit, and each card has
 * room for its title.
 * @param {Track[]} tracks
 * @param {Period} range
 */
function pixelsFor(tracks, {from, until}) {
  const lengths = tracks
    .flatMap(({bars}) => bars.map(({start, end}) => end - start))
    .sort((a, b) => a - b);
  const median = Math.max(2 * MINUTE, lengths[lengths.length >> 1] ?? HOUR);
  const cards = tracks.flatMap(({bars}) =>
    bars.map((bar, i) =>
      bar.card && roomOf(bars, i) >= ROOM_MIN_MS
        ? titlePixels(bar) / roomOf(bars, i)
        : 0,
    ),
  );
  return Math.max(BAR_PIXELS / median, ...cards) * (until - from);
}

/**
 * Return a range that goes on until the titles of its last cards end, and its width.
 * @param {Track[]} tracks
 * @param {Period} range
 * @param {number} usual the pixels that the range has at least
 * @returns {Period & {pixels: number}}
 */
function withTail(tracks, {from, until}, usual) {
  const needed = pixelsFor(tracks, {from, until});
  const scale = Math.max(needed, usual) / (until - from);
  const ends = tracks
    .flatMap(({bars}) => bars.filter(({card}) => card))
    .map((bar) => bar.start + titlePixels(bar) / scale);
  const end = Math.max(until, ...ends);
  return {
    from,
    until: end,
    pixels: end > until ? scale * (end - from) : needed,
  };
}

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
 * @returns {Child}
 */
export function daysShape(clock, {from, until}, pick) {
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
    arrow("day-before", say("The day before"), "‹", from - 1),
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
    arrow("day-after", say("The day after"), "›", until),
    el(
      "button",
      {name: "today", onclick: () => pick(Date.now())},
      say("Today"),
    ),
  );
}

/**
 * onPick(id): the user has chosen a bar. onShift(id, ms, isStep): the user has
 * dragged it, or has moved it one step further with a key. Return
 *   shape(picture)
 *   zoomShape(): two buttons
 *   drawn(): call it after each fill(). It also gives each field of `root` its
 *     `data-value`, unless the user is in that field
 * @param {HTMLElement} root contains the time line
 * @param {{redraw: () => void, onPick: (id: string) => void, onShift?: (id:
 *   string, ms: number, isStep: boolean) => void}} options
 */
export function createTimeline(root, {redraw, onPick, onShift}) {
  let zoom = 1,
    least = 0; // the width in pixels that the bars need
  /** @type {{id: string, ms: number} | null} */
  let drag = null;
  /** @type {string | null} */
  let focused = null;
  let subject = "", // the picture scrolls when this changes
    scrolled = "";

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
   * @param {Period} range
   * @param {Track} track
   */
  function trackShape(picture, range, track) {
    const {name, head, bars, bands} = track;
    const percent = percentOf(range.from, range.until);
    const dragged = bars.find(({id}) => id === drag?.id);
    /** @param {Bar | Band} item */
    function styleOf({start, end}) {
      const shift = dragged && start >= dragged.start ? drag.ms : 0;
      const left = Math.max(0, percent(start + shift));
      const right = Math.min(100, percent(end + shift));
      return {left: left + "%", width: Math.max(0, right - left) + "%"};
    }
    /**
     * @param {Bar} bar
     * @param {number} room
     * @param {string} time
     */
    function cardShape(bar, room, time) {
      const {start, end, title, card} = bar;
      const from = Math.max(start, range.from),
        width = Math.max(1, Math.min(end, range.until) - from);
      /** @param {number} ms */
      const share = (ms) =>
        (100 * (Math.min(ms, range.until + HOUR) - from)) / width + "%";
      return el(
        "span",
        {
          class: "card",
          style: {"--own": share(card.until), "--room": share(start + room)},
        },
        el("b", {}, title),
        " ",
        el("small", {}, el("time", {}, time), " ", card.state),
      );
    }
    /**
     * @param {Bar} bar
     * @param {number} i
     */
    function barShape(bar, i) {
      const time = picture.clock.time(bar.start).slice(0, 5);
      const title = `${time} ${bar.title}: ${bar.state}`;
      const caption =
        bar === dragged
          ? (drag.ms < 0 ? "−" : "+") + length(Math.abs(drag.ms))
          : time;
      return el(
        "button",
        {
          ...buttonOf(picture, bar),
          title,
          "aria-label": bar.card ? null : title,
          "data-time": caption,
          style: styleOf(bar),
          onpointerdown(event) {
            if (bar.canShift && event.button === 0)
              beginDrag(event, bar.id, range);
          },
        },
        bar.card
          ? cardShape(bar, roomOf(bars, i), caption)
          : bar.text && el("span", {}, bar.text),
      );
    }

    return el(
      "div",
      rowOf(track),
      el("div", {class: "head"}, head ?? el("b", {}, name)),
      el(
        "div",
        {class: "items"},
        bars.map(barShape),
        bands
          .filter(({start, end}) => start < range.until && end > range.from)
          .map((band) =>
            el("i", {class: band.kind, style: styleOf(band)}, band.text),
          ),
      ),
      footShape(track),
    );
  }

  /** @param {Picture} picture */
  function chartShape(picture) {
    const {clock, tracks, day} = picture,
      axis = picture.range ?? rangeOf(picture),
      range = withTail(tracks, axis, innerWidth / 2),
      span = range.until - range.from;
    least = range.pixels;
    const pixels = Math.max(
      innerWidth / 2,
      zoom * Math.max(least, innerWidth / 2),
    );
    const step =
      MARKS_MS.find((ms) => (pixels * ms) / span >= MARK_PIXELS) ?? 6 * HOUR;
    const marks = [];
    const first = day.from + Math.ceil((range.from - day.from) / step) * step;
    for (let at = first; at <= axis.until - step / 2; at += step)
      marks.push(at);
    /** @param {number} ms */
    const markShape = (ms) =>
      ms > range.from && [day.from, day.until].includes(ms)
        ? el("span", {class: "date", style: styleAt(ms)}, clock.day(ms))
        : el("span", {style: styleAt(ms)}, clock.time(ms));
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
        axis.until < range.until &&
          el("i", {key: "tail", class: "tail", style: styleAt(axis.until)}),
        range.from <= Date.now() &&
          Date.now() < range.until &&
          el("i", {key: "now", class: "present", style: styleAt(Date.now())}),
      ),
      tracks.map((track) => trackShape(picture, range, track)),
    );
  }

  /** @param {Picture} picture */
  function agendaShape(picture) {
    const {clock, tracks, day, range = day} = picture,
      now = Date.now();
    /** @param {number} ms */
    const timeShape = (ms) => el("time", {}, clock.time(ms).slice(0, 5));
    const lines = inOrder(tracks).map(({track, bar}) => ({
      at: bar.start,
      shape: el(
        "button",
        buttonOf(picture, bar),
        timeShape(bar.start),
        el("b", {}, bar.title),
        el("small", {}, `${track.name} · ${bar.card?.state ?? bar.state}`),
      ),
    }));
    const dates = [day.from, day.until]
      .filter((at) => lines.at(-1)?.at >= at)
      .filter((at) => at === day.until || lines[0].at < at)
      .map((at) => ({at, shape: el("p", {class: "date"}, clock.day(at))}));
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
    subject = [day.from, zoom, selected, PHONE.matches, !focused].join();
    return el(
      "div",
      {
        key: "timeline",
        class: "time-line",
        role: "group",
        "aria-label": label,
        tabindex: focused ? null : 0,
      },
      PHONE.matches ? agendaShape(picture) : chartShape(picture),
    );
  }

  function drawn() {
    for (const field of root.querySelectorAll("[data-value]:not(:focus)"))
      Object.assign(field, {value: field.dataset.value});
    const frame = root.querySelector(".time-line");
    if (!frame || scrolled === subject) return;
    scrolled = subject;

    // scrollIntoView() would also scroll the page.
    const chosen = frame.querySelector("[aria-current]");
    const item = (
      chosen?.querySelector(".card") ??
      chosen ??
      frame.querySelector(".present")
    )?.getBoundingClientRect();
    const {left, right, top, bottom, width, height} =
      frame.getBoundingClientRect();
    if (!item) return;
    const head = frame.querySelector(".scale .head")?.clientWidth ?? 0;
    if (item.left < left + head || item.right > right)
      frame.scrollLeft += item.left - left - head - (width - head) / 4;
    if ((chosen || PHONE.matches) && (item.top < top || item.bottom > bottom))
      frame.scrollTop += item.top - top - height / 3;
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
  return {shape, zoomShape, drawn};
}
