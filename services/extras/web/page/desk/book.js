// The dispatcher's view: choose ports and a time, and book a flight or one slot.
import {loadPort} from "../common/api.js";
import {el, fill} from "../common/dom.js";
import {fullName, portName, watchNames} from "../common/names.js";
import {say, settings} from "../common/words.js";
import {dayShape, legendShape, loadDay} from "./book_day.js";
import {createOffer} from "./book_offer.js";
import {createPorts} from "./book_ports.js";
import {watchTopics} from "./link.js";
import {MINUTE, clockOf, loadClock} from "./local.js";
import {recall, remember} from "./memory.js";
import {carriedShape, createAlternate, portNamed} from "./plan/forms.js";
import {speedWarning, travelTime} from "./speed.js";
/** @import {PlanNote, Port} from "#openapi" */
/** @import {Attributes, Child} from "../common/dom.js" */
/** @import {Day} from "./book_day.js" */
/** @import {Wish} from "./book_plan.js" */
/** @import {Desk, View} from "./main.js" */

/**
 * `travel` is null until the user enters a time for this route.
 * @typedef {Omit<Wish, "stops"> & {isFlight: boolean, names: (string | null)[],
 *   pads: string[]}} BookingForm
 */

const TICK_MS = 2000;
const DAY_MS = 1000; // time between two loads of the days
const ITEM_MS = 5; // more time for each of their reservations

// An aircraft of a demo stays where it has landed. A new one is at any port.
const newAircraft = () =>
  "JU" + String(Math.random()).slice(2, 12).padEnd(10, "0");

/**
 * Return the form as it is at first. It has the route of the last booking.
 * @param {Desk} desk
 * @returns {BookingForm}
 */
function firstForm(desk) {
  /** @type {Partial<BookingForm>} */
  const last =
    JSON.parse(recall("localStorage", "route " + desk.party.key.hex)) ?? {};
  return {
    isFlight: last.isFlight ?? true,
    names: last.names ?? [null, null],
    pads: ["", ""],
    start: null,
    length: null,
    isCarried: false,
    movesStop: false,
    alternate: "",
    travel: last.travel ?? null,
    aircraft: desk.isDemo
      ? newAircraft()
      : (last.aircraft ?? desk.party.aircraft[0] ?? ""),
  };
}

/**
 * @param {boolean} isOn
 * @param {Attributes} attributes
 * @param {...Child} children
 */
const toggle = (isOn, attributes, ...children) =>
  el("button", {"aria-pressed": isOn, ...attributes}, children);

/**
 * @param {string} name
 * @param {string} label
 * @param {Child} control
 */
const field = (name, label, control) =>
  el(
    "label",
    {key: name, class: "field " + name},
    el("span", {}, label),
    control,
  );

/**
 * @param {string} id
 * @param {string} label
 * @param {number} ms
 * @param {(ms: number) => void} onchange
 */
const minutesField = (id, label, ms, onchange) =>
  field(
    id,
    label,
    el("input", {
      id,
      type: "number",
      min: 1,
      max: 1440,
      "data-value": ms / MINUTE,
      onchange: ({target}) =>
        target.value &&
        target.reportValidity() &&
        onchange(target.valueAsNumber * MINUTE),
    }),
  );

/**
 * @param {HTMLElement} root
 * @param {Desk} desk
 * @returns {View}
 */
export function createBook(root, desk) {
  fill(
    root,
    el(
      "div",
      {id: "wish", class: "stack"},
      el(
        "section",
        {class: "stack"},
        el("div", {id: "route", class: "stack"}),
        el("div", {id: "places"}),
      ),
      el("section", {id: "when", class: "stack"}),
    ),
    el("section", {id: "offer", class: "stack"}),
  );
  /** @param {string} selector */
  const find = (selector) => root.querySelector(selector);

  /** @param {string} selector */
  const input = (selector) => /** @type {HTMLInputElement} */ (find(selector));
  const form = firstForm(desk);
  /** @type {Map<string, Port>} */
  const ports = new Map(); // the chosen ones, by name
  /** @type {Map<string, Day>} */
  const days = new Map(); // the same
  let picking = 0; // the stop that gets the next chosen port
  let aircraft = ""; // its id in the ledger's form
  let advice = ""; // why the aircraft's id is wrong
  let daysAt = 0,
    isLoading = false,
    isZoomed = false,
    hasBegun = false,
    hasChanged = false;
  /** @type {number | null} */
  let timer = null;

  const names = () => form.names.slice(0, form.isFlight ? 2 : 1);
  const route = () => names().map((name) => ports.get(name));
  const travel = () => form.travel ?? travelTime(aircraft, ...route());
  const watch = watchTopics();
  const places = createPorts(find("#places"), pick);
  const alternateShape = createAlternate(
    "alternates",
    (alternate) => edit({alternate}),
    draw,
  );
  const offer = createOffer(desk, {
    loadWish,
    redraw: draw,
    onBooked,
    again,
    moveStop,
  });

  /**
   * Return the start at a stop: the user's, or else that of the offer.
   * @param {number} i
   */
  const startAt = (i) =>
    (form.start ?? offer.legs()[0]?.start ?? Date.now()) + i * travel();

  // ---- loading ----

  /** @param {string} name */
  async function loadStop(name) {
    const port = await loadPort(name);
    if (port) {
      await loadClock(name);
      ports.set(name, port);
    }
  }

  /** @returns {Promise<Wish | null>} */
  async function loadWish() {
    const [verifier] = await Promise.all([
      desk.ledger.verifier(),
      ...names().filter(Boolean).map(loadStop),
    ]);
    try {
      advice = "";
      aircraft =
        form.aircraft && verifier.aircraftId(form.aircraft, settings.language);
    } catch (error) {
      advice = error.message;
    }
    return advice || route().includes(undefined)
      ? null
      : {
          ...form,
          aircraft,
          alternate: form.isFlight ? await portNamed(form.alternate) : "",
          travel: travel(),
          stops: route().map((port, i) => ({port, pad: form.pads[i]})),
        };
  }

  /** @param {number} i */
  const rangeAt = (i) => clockOf(names()[i]).dayOf(startAt(i));
  /** @param {number} i */
  const dayAt = (i) => days.get(names()[i] + " " + rangeAt(i).from);

  // Load the days that are missing, and now and then those that may have changed.
  async function loadDays() {
    const shown = timer ? names().filter((name) => ports.has(name)) : [];
    watch(shown.flatMap((name) => ["port/" + name, "timetable/" + name]));

    const isDue = hasChanged && Date.now() >= daysAt;
    if (isLoading || (!isDue && route().every((port, i) => !port || dayAt(i))))
      return;
    isLoading = true;
    hasChanged = false;
    try {
      const loaded = await Promise.all(
        route().flatMap((port, i) => (port ? [loadDay(port, rangeAt(i))] : [])),
      );
      days.clear();
      loaded.forEach((day) => days.set(day.port.name + " " + day.from, day));
      daysAt =
        Date.now() +
        DAY_MS +
        ITEM_MS * loaded.flatMap((day) => day.taken).length;
      isLoading = false;
      draw();
    } catch {
      isLoading = false; // the frame says what is wrong
      hasChanged = true;
    }
  }

  // ---- the user's choices ----

  /** @param {Partial<BookingForm>} changes */
  function edit(changes) {
    Object.assign(form, {movesStop: false}, changes);
    offer.ask();
  }

  /**
   * @param {string[]} list
   * @param {number} i
   * @param {string} value
   */
  const replaced = (list, i, value) =>
    list.map((old, j) => (j === i ? value : old));

  /** @param {string} name */
  function pick(name) {
    const i = picking;
    picking = (i + 1) % names().length;
    edit({
      travel: name === form.names[i] ? form.travel : null,
      names: replaced(form.names, i, name),
      pads: replaced(form.pads, i, ""),
    });
  }

  /** @param {PlanNote} note */
  function moveStop({subject, free_pad}) {
    const pads = form.pads.map((pad, i) =>
      pad && names()[i] === subject.port ? free_pad : pad,
    );
    edit({pads, movesStop: true});
  }

  function again() {
    edit({
      start: null,
      isCarried: false,
      ...(form.movesStop && {pads: ["", ""]}),
      ...(desk.isDemo && {aircraft: newAircraft()}),
    });
    find("#stop-0").focus();
  }

  function onBooked() {
    remember(
      "localStorage",
      "route " + desk.party.key.hex,
      JSON.stringify(form),
    );
    find("#booked h3").focus();
  }

  // ---- drawing ----

  function routeShape() {
    /**
     * @param {string} id
     * @param {string} label
     * @param {boolean} isFlight
     */
    const kind = (id, label, isFlight) =>
      toggle(
        form.isFlight === isFlight,
        {
          id,
          onclick() {
            picking = 0;
            edit({isFlight});
          },
        },
        label,
      );
    /**
     * @param {string} name
     * @param {number} i
     */
    const stop = (name, i) =>
      toggle(
        picking === i,
        {
          key: i,
          id: "stop-" + i,
          class: "stop",
          onclick() {
            picking = i;
            draw();
          },
        },
        el(
          "small",
          {},
          !form.isFlight ? say("Port") : i === 0 ? say("From") : say("To"),
        ),
        " ",
        el("b", {}, portName(name) ?? "…"),
      );

    return [
      el(
        "div",
        {class: "bar"},
        el("h2", {}, say("Where")),
        el(
          "div",
          {class: "choice"},
          kind("book_flight", say("Flight"), true),
          kind("book_slot", say("Single slot"), false),
        ),
      ),
      el(
        "div",
        {class: "stops"},
        stop(names()[0], 0),
        form.isFlight && [
          el(
            "button",
            {
              id: "swap",
              title: say("Swap the ports"),
              "aria-label": say("Swap the ports"),
              onclick: () =>
                edit({
                  names: [...form.names].reverse(),
                  pads: [...form.pads].reverse(),
                }),
            },
            "⇄",
          ),
          stop(names()[1], 1),
        ],
      ),
      el(
        "p",
        {class: "note", role: "status"},
        !form.isFlight
          ? say("Choose the port by name or on the map.")
          : picking === 0
            ? say("Choose the port of the take-off by name or on the map.")
            : say("Choose the port of the landing by name or on the map."),
      ),
    ];
  }

  function fieldsShape() {
    const clock = clockOf(names()[0]);
    function onchange() {
      const start = clock.at(input("#date").value, input("#time").value);
      if (start > 0) edit({start});
    }

    return el(
      "div",
      {key: "fields", class: "fields"},
      field(
        "book_date",
        say("Day"),
        el("input", {
          id: "date",
          type: "date",
          max: "2099-12-31",
          "data-value": clock.date(startAt(0)),
          onchange,
        }),
      ),
      field(
        "start",
        form.isFlight ? say("Take-off") : say("Start"),
        el("input", {
          id: "time",
          type: "time",
          "data-value": clock.time(startAt(0)).slice(0, 5),
          onchange,
        }),
      ),
      form.isFlight &&
        minutesField("book_travel", say("Flight, min"), travel(), (ms) =>
          edit({travel: ms}),
        ),
      minutesField(
        "book_length",
        say("Slot, min"),
        form.length ?? route()[0]?.duration ?? MINUTE,
        (length) => edit({length}),
      ),
      field(
        "aircraft",
        say("Aircraft"),
        el("input", {
          id: "aircraft",
          list: "fleet",
          maxlength: 64,
          autocomplete: "off",
          spellcheck: "false",
          "data-value": form.aircraft,
          "aria-invalid": advice !== "",
          onchange: ({target}) => edit({aircraft: target.value.trim()}),
        }),
      ),
      el(
        "datalist",
        {id: "fleet"},
        desk.party.aircraft.map((value) => el("option", {value})),
      ),
      form.isFlight && alternateShape(form.alternate),
    );
  }

  /**
   * @param {Port} port
   * @param {number} i
   */
  function stopShape(port, i) {
    const clock = clockOf(port.name),
      day = dayAt(i),
      leg = offer.legs()[i];
    /** @param {string} pad */
    const setPad = (pad) => ({pads: replaced(form.pads, i, pad)});
    return el(
      "div",
      {key: i, id: "day-" + i, class: "day"},
      el(
        "div",
        {class: "bar"},
        el(
          "h3",
          {},
          fullName(port),
          " ",
          el("small", {}, clock.withZone(clock.day(startAt(i)), startAt(i))),
        ),
        el(
          "select",
          {
            "aria-label": say("Pad at {0}", fullName(port)),
            "data-value": form.pads[i],
            onchange: ({target}) => edit(setPad(target.value)),
          },
          el("option", {value: ""}, say("Any pad")),
          port.pads.map(({name}) =>
            el("option", {value: name}, say("Pad {0}", name)),
          ),
        ),
      ),
      day &&
        dayShape(day, {
          leg,
          wallet: desk.party.hex,
          around: isZoomed ? startAt(i) : null,
          pick: (pad, start) =>
            edit({...setPad(pad), start: start - i * travel()}),
        }),
    );
  }

  function speedShape() {
    const [from, to] = route();
    const text = speedWarning(aircraft, from, to, travel());
    return (
      text && el("p", {key: "speed", id: "speed", class: "message warn"}, text)
    );
  }

  const whenShape = () => [
    el(
      "div",
      {key: "title", class: "bar"},
      el("h2", {}, say("When, in the port's time")),
      el(
        "div",
        {class: "choice"},
        toggle(
          form.start === null,
          {id: "soonest", onclick: () => edit({start: null})},
          say("As soon as possible"),
        ),
        toggle(
          isZoomed,
          {
            id: "zoom",
            onclick() {
              isZoomed = !isZoomed;
              draw();
            },
          },
          say("Show one hour"),
        ),
      ),
    ),
    fieldsShape(),
    speedShape(),
    advice && el("p", {class: "message warn", role: "alert"}, advice),
    form.isFlight &&
      carriedShape(form.isCarried, (isCarried) => edit({isCarried})),
    route().map((port, i) => port && stopShape(port, i)),
    legendShape(),
  ];

  function draw() {
    // The wish stays as it was signed, until the outcome is known.
    find("#wish").inert = offer.isBusy();
    fill(find("#offer"), el("h2", {}, say("Your booking")), offer.shape());
    fill(find("#route"), routeShape());
    fill(find("#when"), whenShape());
    for (const control of root.querySelectorAll("[data-value]:not(:focus)"))
      Object.assign(control, {value: control.dataset.value});
    if (form.isFlight) input("[name=carried]").checked = form.isCarried;
    places.draw(route().filter(Boolean));
    loadDays();
  }

  // The outcome can replace the button between the clicks of a double click.
  find("#offer").addEventListener(
    "click",
    (event) => {
      if (event.detail > 1) {
        event.preventDefault();
        event.stopPropagation();
      }
    },
    {capture: true},
  );
  desk.on("link", draw);
  desk.on("minute", () => timer && draw());
  watchNames(() => timer && draw());
  desk.on("change", () => {
    hasChanged = true;
    if (timer) offer.watch();
  });

  // A demo proposes a flight. Elsewhere, the first ports by name mean nothing.
  async function begin() {
    hasBegun = true;
    const first = await places.ready;
    const isNew = desk.isDemo && !form.names[0] && first.length > 1;
    edit(isNew ? {names: [first[0].name, first[1].name]} : {});
  }

  return {
    show() {
      if (hasBegun) offer.resume();
      else begin();
      draw();
      timer = setInterval(() => {
        offer.watch();
        loadDays();
      }, TICK_MS);
    },
    hide() {
      clearInterval(timer);
      timer = null;
      watch([]);
    },
  };
}
