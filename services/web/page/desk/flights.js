// The view "My flights": each flight or single slot with its state, and the
// operator's files.
import {classes, el, fill} from "../common/dom.js";
import {isParked, number, say, settings} from "../common/words.js";
import {copyText, createReports} from "./files.js";
import {
  actionsOf,
  addChangeSentences,
  openChange,
  shortId,
} from "./flight_change.js";
import {flightList, isLive, pilotAddress} from "./flight_list.js";
import "./flights_words.js";
import {amount, clockOf} from "./local.js";
import {hitLeg, routeOf, setbackText, watchSetbacks} from "./setbacks.js";
import {errorText} from "./signing.js";
import {canTakeOff} from "./start.js";
import {isHeldInVain} from "./turnaround.js";

const PAGE = {live: 20, ended: 5}; // so many flights are shown, and then added
const MOODS = {
  confirmed: "good",
  held: "warn",
  waitlisted: "warn",
  unverified: "warn",
  overstay: "bad",
  contingent: "bad",
  preempted: "bad",
  revoked: "bad",
  no_show: "bad",
  expired: "bad",
};

// ---- one flight ----

// Return the word for a flight's state. Only a proof says "reserved" or "cancelled",
// and only the pilot's view says "cleared".
function stateOf(flight, list) {
  const live = flight.legs.filter(isLive),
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
  if (live.length === 0 && leg.state !== "cancelled") return leg.state;

  const proofs = (live.length > 0 ? live : [leg]).map((one) =>
    list.proofOf(one, flight),
  );
  if (proofs.includes(undefined)) return "checking";
  if (proofs.every((proof) => proof?.state === leg.state)) return leg.state;
  return live.length > 0 ? "unverified" : "ended";
}

function priceText(leg, proof) {
  const {price = 0, currency} = proof?.price ?? leg.terms ?? {};
  const text = price > 0 ? amount(price, currency) : say("flights_free");
  return proof?.price
    ? text
    : proof === undefined
      ? ""
      : say("flights_unproved", text);
}

function legShape(leg, flight, list) {
  const clock = clockOf(leg.port);
  return el(
    "li",
    {key: leg.reservation, class: classes(!isLive(leg) && "over")},
    el("span", {class: "movement"}, say("flights_" + leg.movement)),
    el("b", {}, say("flights_place", leg.port, leg.pad)),
    el("span", {class: "when"}, clock.span(leg.start, leg.end)),
    el(
      "span",
      {class: "price"},
      isLive(leg) && priceText(leg, list.proofOf(leg, flight)),
    ),
  );
}

function remarkOf(flight, state) {
  const hit = hitLeg(flight),
    {port, until} = flight.legs[0];
  if (hit && (hit.setback.height === hit.change.height || hit.setback.moved))
    return el("p", {class: "message bad"}, setbackText(hit));
  if (flight.legs.some((leg) => isLive(leg) && leg.stranded))
    return el("p", {class: "message bad"}, say("flights_stranded"));
  if (flight.legs[0].state === "held")
    return el(
      "p",
      {class: "message warn"},
      say("flights_hold", clockOf(port).moment(until)),
    );
  return (
    state === "unverified" &&
    el("p", {class: "note"}, say("flights_why_unverified"))
  );
}

// A dispatcher must see what can start an aircraft, whichever device has asked.
function requestShape(leg) {
  const word =
    leg.asked > 0
      ? canTakeOff(leg) && !leg.airborne
        ? "asked_start"
        : "asked_land"
      : leg.unreported && "unreported";
  return (
    isLive(leg) &&
    word &&
    el(
      "p",
      {key: leg.reservation, class: "message warn request"},
      say("flights_" + word, clockOf(leg.port).moment(leg.asked)),
    )
  );
}

// ---- files ----

function createFiles(desk, redraw) {
  const operator = desk.party.hex;
  const feed = () =>
    new URL(
      `../api/v1/calendar.ics?operator=${operator}` +
        (settings.language === "ja" ? "&lang=ja" : ""),
      import.meta.url,
    ).href;
  const reportsShape = createReports(desk, {operator}, redraw);

  return () =>
    el(
      "section",
      {key: "files", class: "files stack"},
      el("h2", {}, say("flights_files")),
      reportsShape(),
      el(
        "div",
        {class: "row"},
        el(
          "label",
          {class: "field feed"},
          el("span", {}, say("flights_feed")),
          el("input", {
            readonly: true,
            value: feed(),
            onfocus: ({target}) => target.select(),
          }),
        ),
        el(
          "button",
          {onclick: () => copyText(desk, feed())},
          say("flights_copy"),
        ),
        el(
          "a",
          {
            id: "calendar",
            class: "button",
            href: feed(),
            download: "flights.ics",
          },
          say("flights_calendar"),
        ),
      ),
    );
}

// ---- the view ----

export function createFlights(root, desk) {
  const list = flightList(desk);
  const filesShape = createFiles(desk, draw);
  const shown = {...PAGE};
  let isShown = false;
  let change = null; // the open form: {id, action, shape, isBusy, close}

  const focus = (id, selector = "h3") =>
    root
      .querySelector(`[data-flight="${CSS.escape(id)}"] ${selector}`)
      ?.focus();

  function closeChange() {
    change?.close();
    change = null;
  }

  function toggle(flight, action) {
    const wasOpen = change?.id === flight.id && change.action === action;
    if (change?.isBusy()) return;
    closeChange();
    if (!wasOpen) {
      change = {
        id: flight.id,
        action,
        ...openChange(desk, flight, action, {
          redraw: draw,
          onDone({height}) {
            closeChange();
            desk.notify(
              say(
                "flights_done_" + action,
                routeOf(flight.legs),
                number(height),
              ),
            );
            draw();
            focus(flight.id);
          },
        }),
      };
    }
    draw();
  }

  function flightShape(flight) {
    const {id, legs} = flight,
      state = stateOf(flight, list),
      actions = actionsOf(flight);
    const isOpen = change?.id === id && actions.includes(change.action);
    list.needClocks(legs);
    return el(
      "li",
      {key: id, class: "flight stack", "data-flight": id, "data-state": state},
      el(
        "div",
        {class: "bar"},
        el(
          "h3",
          {tabindex: -1},
          routeOf(legs),
          " ",
          el(
            "small",
            {},
            [legs[0].aircraft, shortId(id)].filter(Boolean).join(" · "),
          ),
        ),
        el(
          "span",
          {class: classes("badge", MOODS[state])},
          say("flights_is_" + state),
        ),
      ),
      el(
        "ul",
        {class: "legs"},
        legs.map((leg) => legShape(leg, flight, list)),
      ),
      remarkOf(flight, state),
      legs.map(requestShape),
      isHeldInVain(list, legs.at(-1)) &&
        el(
          "p",
          {key: "unused", class: "message warn idle-hold"},
          say("stop_unused"),
        ),
      legs.some(isLive) &&
        el(
          "div",
          {key: "actions", class: "choice"},
          el(
            "a",
            {class: "button fly", href: pilotAddress(flight)},
            say("flights_fly"),
          ),
          actions.map((action) =>
            el(
              "button",
              {
                key: action,
                name: action,
                "aria-expanded": isOpen && change.action === action,
                onclick: () => toggle(flight, action),
              },
              say("flights_" + action),
            ),
          ),
        ),
      isOpen && change.shape(flight),
    );
  }

  function partShape(part, flights, ...remarks) {
    const rest = flights.length - shown[part];
    return el(
      "section",
      {key: part, id: "flights-" + part, class: "stack"},
      el("h2", {}, say("flights_title_" + part)),
      remarks,
      flights.length > 0 &&
        el(
          "ul",
          {class: "rows"},
          flights.slice(0, shown[part]).map(flightShape),
        ),
      rest > 0 &&
        el(
          "p",
          {key: "more"},
          el(
            "button",
            {
              onclick() {
                shown[part] += PAGE.live;
                draw();
              },
            },
            say("flights_more", number(rest)),
          ),
        ),
    );
  }

  function draw() {
    if (!isShown) return;
    const {flights, problem, isComplete} = list;
    const changed = change && list.flightOf(change.id);
    if (
      change &&
      !change.isBusy() &&
      !(changed && actionsOf(changed).includes(change.action))
    )
      closeChange();
    const endOf = ({legs}) => legs.at(-1).change?.time ?? 0;
    const live = (flights ?? []).filter(({legs}) => legs.some(isLive));
    const ended = (flights ?? [])
      .filter(({legs}) => !legs.some(isLive))
      .sort((a, b) => endOf(b) - endOf(a));

    fill(
      root,
      partShape(
        "live",
        live,
        problem &&
          desk.isOnline &&
          el("p", {class: "message bad"}, errorText(problem)),
        flights &&
          !isComplete &&
          el("p", {class: "message warn"}, say("flights_too_many")),
        live.length === 0 &&
          el(
            "p",
            {class: "empty"},
            !flights
              ? say("flights_loading")
              : [
                  say("flights_none"),
                  " ",
                  el("a", {href: "#book"}, say("flights_book")),
                ],
          ),
      ),
      ended.length > 0 &&
        partShape(
          "ended",
          ended,
          el("p", {class: "note"}, say("flights_ended_note")),
        ),
      filesShape(),
    );
  }

  addChangeSentences(desk);
  watchSetbacks(desk, list);
  list.watch(draw);
  desk.on("link", draw);

  return {
    show() {
      isShown = true;
      draw();
    },
    hide() {
      isShown = false;
      // A new language hides the view, and shows it again at once.
      queueMicrotask(() => isShown || change?.isBusy() || closeChange());
    },
  };
}
