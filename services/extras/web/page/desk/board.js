// The view "My flights": a day or a week with a row for each aircraft. Beside it is the chosen
// flight, or a task that changes many flights (board/README.md).
import {classes, el, fill} from "../common/dom.js";
import {watchNames} from "../common/names.js";
import {N_, number, say, sayStored} from "../common/words.js";
import {isInAir} from "./airborne.js";
import {watchSetbacks} from "./alarms.js";
import {
  alertsOf,
  alertsShape,
  dismissShape,
  riskShape,
  setbacksShape,
} from "./board/alerts.js";
import {CARD_TASKS, confirmTask, reassignTask} from "./board/changes.js";
import {addFleetSentences, openFleet} from "./board/fleet.js";
import {openJobs} from "./board/job.js";
import {createNavigation} from "./board/navigation.js";
import {tracksOf} from "./board/picture.js";
import {restTask} from "./board/rest.js";
import {openReview} from "./board/review.js";
import {isDropped, risksOf} from "./board/risks.js";
import {
  againTask,
  fleetOf,
  importTask,
  isRebookable,
  rebookTask,
  repeatTask,
} from "./board/tasks.js";
import {tripTask} from "./board/trip.js";
import {chooseFile} from "./files.js";
import {cardShape} from "./flight_card.js";
import {actionsOf, addChangeSentences} from "./flight_change.js";
import {flightList} from "./flight_list.js";
import {hasLanded, isLanding, isPlanned, isUnfinished} from "./legs.js";
import {clockOf} from "./local.js";
import {may} from "./party.js";
import {knownOf} from "./plan/ask.js";
import {selectionOf} from "./plan/check.js";
import {button} from "./plan/forms.js";
import {followPorts} from "./port_list.js";
import {lastKnownShape, unknownShape} from "./stale.js";
import {createUrgent} from "./urgent.js";
/** @import {Child} from "../common/dom.js" */
/** @import {Effect} from "./board/effect.js" */
/** @import {Job} from "./board/job.js" */
/** @import {Task} from "./board/review.js" */
/** @import {Risk} from "./board/risks.js" */
/** @import {Trip} from "./board/trip.js" */
/** @import {Flight} from "./flight_list.js" */
/** @import {Desk, View} from "./main.js" */

/**
 * A form that takes the place of the chosen flight, or appears in its card.
 * @typedef {object} Panel
 * @property {() => string} title
 * @property {() => Child} shape
 * @property {() => boolean} isBusy
 * @property {() => void} [resume]
 * @property {() => void} [close]
 * @property {() => Effect[][]} [effects]
 * @property {Task & {add?: (ms: number) => void, open?: (trip: Trip) => void}} [task]
 */

const TICK_MS = 10000; // the line for now moves
const URGENT = ["setback", "contingent", "late", "pad"]; // risks that urgent.js shows
const MORNING = "09:00"; // the first take-off that is proposed for another day
const COLUMNS = "aircraft, date, from, departure, to, arrival";

/**
 * @param {string} id
 * @param {string} mood
 * @param {Child} text
 * @param {...Child} buttons
 */
const bannerShape = (id, mood, text, ...buttons) =>
  el(
    "div",
    {key: id, id, class: classes("message", "banner", mood)},
    el("p", {}, text),
    buttons,
  );

/**
 * @param {string} name
 * @param {() => void} close
 * @param {boolean} [disabled]
 */
const closeShape = (name, close, disabled) =>
  button(name, "✕", close, {
    class: "close",
    "aria-label": say("Close"),
    disabled,
  });

/**
 * @param {HTMLElement} root
 * @param {Desk} desk
 * @returns {View}
 */
export function createBoard(root, desk) {
  const list = flightList(desk),
    known = followPorts(desk, drawSoon),
    jobs = openJobs(desk, draw, () => !root.hidden),
    urgent = createUrgent(root, desk, draw),
    setbacks = watchSetbacks(desk, draw);
  const drafts = () => panel?.effects?.() ?? [];
  const navigation = createNavigation(root, list, {
    redraw: draw,
    drafts,
    leaveFlight,
    onPick,
    onShift,
  });
  const {chosen, clock, day, showDay} = navigation;
  /** @type {Panel | null} */
  let panel = null;
  /** @type {Flight | undefined} */
  let selected;
  let timer = 0,
    soon = 0,
    linked = "",
    isRaised = false; // on a narrow screen, the side lies over the board

  const mayBook = () => may(desk.party, "book");
  const isBusy = () => panel?.isBusy();
  const openAction = () => panel?.task?.action;
  const isStale = () => !desk.isOnline || Boolean(list.problem);
  const flights = () => list.flights ?? [];
  const fleet = () =>
    [...new Set([...desk.party.aircraft, ...fleetOf(list)])].sort();

  // ---- the user's choices ----

  function closePanel() {
    panel?.close?.();
    panel = null;
  }

  /**
   * @param {Panel | null} next
   * @param {string | null} [focus]
   */
  function setPanel(next, focus = "#side :is(h2, h3)") {
    closePanel();
    panel = next;
    isRaised ||= Boolean(next);
    fill(root.querySelector("#side")); // no field keeps the text of another form
    draw();
    if (focus) root.querySelector(focus)?.focus();
  }

  function lower() {
    isRaised = false;
    setPanel(null, '[data-bar][tabindex="0"]');
  }

  /**
   * @param {(ask: () => void) => Panel["task"]} createTask
   * @param {string | null} [focus]
   */
  function openTask(createTask, focus) {
    if (isBusy()) return;
    const review = openReview(desk, createTask, {
      jobs,
      redraw: draw,
      onSigned: () => setPanel(null),
      onOffer(effects) {
        const {day: first, week = [first]} = navigation.view(),
          [{from}, {until}] = [first, week.at(-1)];
        const starts = effects
          .filter(([{old}]) => !old)
          .map(([{start}]) => start);
        if (
          starts.length > 0 &&
          !starts.some((start) => from <= start && start < until)
        )
          showDay(starts[0]);
      },
    });
    setPanel(review, focus);
  }

  /**
   * @param {Flight} flight
   * @param {string} action
   * @param {string | null} [focus]
   */
  const openCardTask = (flight, action, focus) =>
    openTask(
      (ask) => Object.assign(CARD_TASKS[action](desk, flight, ask), {action}),
      focus,
    );

  /**
   * @param {Flight} flight
   * @param {string} action
   */
  function toggle(flight, action) {
    const focus = `.flight [name=${action}]`;
    if (openAction() !== action) openCardTask(flight, action, focus);
    else if (!isBusy()) setPanel(null, focus);
  }

  function leaveFlight() {
    if (openAction() && !isBusy()) closePanel();
    isRaised &&= Boolean(panel);
    return !openAction();
  }

  /** @param {string} id */
  function onPick(id) {
    if (isBusy()) return;
    navigation.choose(id);
    isRaised = true;
    setPanel(null);
  }

  /**
   * @param {string} id
   * @param {number} ms
   * @param {boolean} isStep
   */
  function onShift(id, ms, isStep) {
    if (isBusy()) return;
    if (!isStep || id !== chosen.id || openAction() !== "move") {
      Object.assign(chosen, {id, date: clock().date(day().from)});
      openCardTask(list.flightOf(id), "move", isStep ? null : undefined);
    }
    panel?.task.add(ms);
  }

  /**
   * Plan legs after a flight: by default, after the aircraft's last one until this day.
   * @param {string} aircraft
   * @param {Flight} [after]
   */
  function openTrip(aircraft, after) {
    const {from, until} = day();
    const leg = (
      after ??
      list
        .ofAircraft(aircraft)
        .findLast((one) => !isDropped(one) && one.legs[0].start < until)
    )?.legs.at(-1);
    const landed = isLanding(leg) && leg.start >= from ? leg.start : 0;
    const trip = {
      aircraft,
      route: isLanding(leg) ? [leg.port] : [],
      date: landed ? clockOf(leg.port).date(landed) : clock().date(from),
      time: landed || from <= Date.now() ? "" : MORNING,
      landed,
    };
    if (panel?.task?.open && !isBusy()) {
      panel.task.open(trip);
      draw();
      root.querySelector("#side h2").focus();
    } else {
      openTask((ask) => tripTask(desk, trip, ask, draw));
    }
  }

  // ---- drawing ----

  /** @param {Job} job */
  function jobShape(job) {
    const {done, batches} = job,
      [title, problem] = [job.title, job.problem].map(sayStored);
    const text = [
      el("strong", {}, title),
      " ",
      say("Steps that are done: {0} of {1}.", done, batches.length),
      " ",
      problem ?? jobs.waitText(),
    ];
    return problem
      ? bannerShape(
          "job",
          "bad",
          text,
          job.request &&
            button("rest", say("Plan the rest"), () =>
              openTask((ask) => restTask(desk, job, ask)),
            ),
          button("drop", say("Drop the rest"), jobs.forget),
        )
      : bannerShape(
          "job",
          "",
          text,
          el("progress", {
            value: done,
            max: batches.length,
            "aria-label": title,
          }),
        );
  }

  /** @type {(id: string, ms: number) => void} */
  function onDelay(id, ms) {
    onPick(id);
    onShift(id, ms, false);
  }

  const againShape = () =>
    button(
      "again",
      say("Book again"),
      () =>
        openTask((ask) => againTask(desk, setbacks.unsettled, onDelay, ask)),
      {class: "primary"},
    );

  function bannersShape() {
    const held = flights().filter(({legs}) => legs[0].state === "held");
    return [
      unknownShape(
        desk,
        list.problem,
        say("Flights may have changed since this page last received data."),
      ),
      list.flights &&
        !list.isComplete &&
        bannerShape(
          "list-part",
          "warn",
          say(
            "You have more reservations than this page can keep, so some are " +
              "missing here. The flight log lists them all.",
          ),
        ),
      jobs.current() && jobShape(jobs.current()),
      held.length > 0 &&
        bannerShape(
          "held",
          "warn",
          say(
            "Flights that expire unless you confirm them: {0}.",
            number(held.length),
          ),
          mayBook() &&
            button("confirm-all", say("Confirm all"), () =>
              openTask(() => confirmTask(desk)),
            ),
        ),
    ];
  }

  const chooseSchedule = () =>
    chooseFile(
      /** @type {HTMLInputElement} */ (root.querySelector("#schedule")),
      openImport,
    );

  /** @param {File | FileSystemFileHandle} file */
  function openImport(file) {
    openTask((ask) => importTask(desk, file, chooseSchedule, ask));
  }

  const toolsShape = () =>
    el(
      "div",
      {key: "tools", class: "choice fleet-tools"},
      button("register", say("Register aircraft"), () => {
        if (!isBusy())
          setPanel(
            openFleet(desk, {
              fleet,
              redraw: draw,
              onSigned: () => setPanel(null),
            }),
            "[name=ids]",
          );
      }),
      button("import", say("Import CSV"), chooseSchedule, {title: COLUMNS}),
      el("input", {
        id: "schedule",
        type: "file",
        accept: ".csv,.tsv,.txt",
        hidden: true,
        onchange({target}) {
          const [file] = target.files;
          if (file) openImport(file);
          target.value = ""; // the corrected file has the same name
        },
      }),
    );

  /** @param {string} aircraft */
  const headShape = (aircraft) => [
    el("b", {class: "cut", title: aircraft}, aircraft),
    mayBook() &&
      button("add", "+ " + say("Next leg"), () => openTrip(aircraft), {
        "data-aircraft": aircraft,
        class: "link",
        "aria-label": `${say("Next leg")}: ${aircraft}`,
      }),
  ];

  /** Return the selected flights to which the open task can apply. */
  function markedFlights() {
    const request = panel?.task?.request,
      changed = new Set(drafts().map(([{flight}]) => flight));
    /** @param {Flight} flight */
    const applies = (flight) =>
      request.action === "rebook"
        ? isDropped(flight)
        : request.action === "repeat"
          ? !isDropped(flight)
          : changed.size > 0
            ? changed.has(flight.id)
            : flight.legs.every(isPlanned);
    return new Set(
      request
        ? selectionOf(desk.ledger.loaded(), request, knownOf(flights())).filter(
            applies,
          )
        : [],
    );
  }

  /**
   * @param {Flight} flight
   * @param {boolean} isOpenEnded the aircraft waits for a next leg
   */
  function tasksShape(flight, isOpenEnded) {
    const {legs} = flight,
      [{aircraft}] = legs;
    if (!mayBook()) return null;
    if (isDropped(flight))
      return setbacks.unsettled().includes(flight)
        ? [
            isRebookable(flight) && againShape(),
            dismissShape([flight], setbacks.dismiss),
          ]
        : legs.length === 2 &&
            button("again", say("Book again"), () =>
              openTask((ask) => rebookTask(desk, flight, onDelay, ask)),
            );
    if (!aircraft) return null;
    return [
      isOpenEnded &&
        isLanding(legs.at(-1)) &&
        button("next-leg", say("Next leg"), () => openTrip(aircraft, flight)),
      legs.length === 2 &&
        button("repeat", say("Repeat"), () =>
          openTask((ask) => repeatTask(desk, flight, ask)),
        ),
      legs.every(isPlanned) &&
        button("reassign", say("Give to another aircraft"), () =>
          openTask((ask) => reassignTask(desk, flight, fleet(), ask)),
        ),
    ];
  }

  /**
   * True if the aircraft's next flight starts at another port, as after a lost leg.
   * @param {Flight} flight
   * @param {Flight[]} flights
   */
  function precedesGap({legs}, flights) {
    const [next] = flights
      .filter((one) => !isDropped(one))
      .map((one) => one.legs[0])
      .filter(
        (leg) => leg.aircraft === legs[0].aircraft && leg.start > legs[0].start,
      )
      .sort((a, b) => a.start - b.start);
    return Boolean(next) && next.port !== legs.at(-1).port;
  }

  /** @param {Map<Flight, Risk[]>} risks */
  function sideShape(risks) {
    if (panel && !openAction())
      return [
        el(
          "div",
          {key: "title", class: "bar title"},
          el("h2", {tabindex: -1}, panel.title()),
          closeShape("close", lower, panel.isBusy()),
        ),
        panel.shape(),
      ];
    // Few flights need "Shorten" or "Next leg". The form of "Move" also leads to "Shorten".
    const isOpenEnded =
      selected?.legs.some(hasLanded) ||
      risks.get(selected)?.some(({word}) => word === "idle-hold") ||
      (selected && precedesGap(selected, [...risks.keys()]));
    const shortens = isOpenEnded || ["move", "shorten"].includes(openAction());
    if (selected)
      return cardShape(desk, selected, {
        actions: (mayBook() ? actionsOf(selected) : []).filter(
          (action) => action !== "shorten" || shortens,
        ),
        tasks: !panel && tasksShape(selected, isOpenEnded),
        remarks: risks.get(selected).map((risk) => riskShape(risk, selected)),
        divert(landing) {
          isRaised = false;
          urgent.open(landing);
        },
        corner: isRaised && closeShape("lower", lower, isBusy()),
        form:
          panel &&
          el(
            "div",
            {
              key: "change",
              class: "change",
              role: "group",
              "aria-label": panel.title(),
            },
            panel.shape(),
          ),
        open: openAction(),
        toggle: (action) => toggle(selected, action),
      });
    return [
      el(
        "h3",
        {key: "start", tabindex: -1},
        mayBook() ? say("Plan a day") : say("No flight is chosen."),
      ),
      mayBook() && [
        el(
          "p",
          {},
          say(
            "Register your aircraft. Then press Next leg in an aircraft's " +
              "row, and enter the ports.",
          ),
        ),
        el(
          "p",
          {},
          say("Or import a CSV file with these columns: {0}.", COLUMNS),
        ),
      ],
    ];
  }

  /**
   * Follow the ports of the flights that matter, and return those flights' risks. A
   * flight that has begun, or may begin, matters whichever day is shown.
   * @param {Flight[]} shown
   */
  function watch(shown) {
    const begun = flights().filter(({legs}) =>
      legs.some(
        (leg) =>
          isUnfinished(leg) &&
          (leg.asked > 0 || leg.start < Date.now() || isInAir(leg)),
      ),
    );
    const watched = [
      ...new Set([...begun, ...shown, selected, flights()[0]]),
    ].filter(Boolean);
    const legs = watched.flatMap((one) => one.legs);
    list.needClocks(legs);
    known.need(legs.map(({port}) => port));
    urgent.update(legs, known.ports);

    return new Map(
      watched.map((one) => [
        one,
        risksOf(one, {
          flights: list.ofAircraft(one.legs[0].aircraft),
          ports: known.ports,
          party: desk.party,
        }),
      ]),
    );
  }

  function draw() {
    clearTimeout(soon);
    soon = 0;
    if (!timer) return;
    const view = navigation.view();
    selected = view.selected;
    const actions =
      selected && selected.id === chosen.id && mayBook()
        ? actionsOf(selected)
        : [];
    if (openAction() && !actions.includes(openAction()) && !isBusy())
      closePanel();

    const risks = watch(view.inRange),
      unsettled = setbacks
        .unsettled()
        .filter(({legs}) => !legs.some(urgent.has));
    const alerts = alertsOf(risks).filter(
      ({flight, risk}) =>
        !flight.legs.some(urgent.has) || !URGENT.includes(risk.word),
    );
    const tracks = tracksOf(view.range, {
      fleet: desk.party.aircraft.filter((aircraft) =>
        view.matches([{aircraft}]),
      ),
      flights: view.found,
      drafts: drafts(),
      risks,
      marked: markedFlights(),
      unsettled: new Set(unsettled),
      isUrgent: ({legs}) => legs.some(urgent.has),
      headShape,
      mayBook: mayBook(),
      isStale: isStale(),
    });
    const board = {clock: clock(), pick: onPick, isStale: isStale()};

    fill(
      root,
      urgent.shape(isStale()),
      el(
        "div",
        {key: "banners", id: "banners", class: "stack", role: "status"},
        setbacksShape(unsettled, {
          ...board,
          again: mayBook() && unsettled.some(isRebookable) && againShape(),
          dismiss: setbacks.dismiss,
        }),
        bannersShape(),
      ),
      el(
        "section",
        {key: "board", id: "board"},
        el(
          "div",
          {key: "title", class: "bar"},
          navigation.controlsShape(view),
          mayBook() && toolsShape(),
        ),
        view.shown.length === 0 &&
          !isStale() &&
          el(
            "p",
            {class: "empty", role: "status"},
            list.flights ? navigation.emptyText() : say("Loading…"),
            " ",
            mayBook() &&
              !navigation.isSearching() &&
              el("a", {href: "#book"}, say("Book one.")),
          ),
        navigation.pictureShape(view, tracks),
      ),
      el(
        "div",
        {key: "aside", class: "aside"},
        el(
          "section",
          {
            id: "side",
            class: classes(isRaised && "raised"),
            onkeydown: leaveSide,
          },
          selected &&
            isStale() &&
            el("p", {key: "stale"}, lastKnownShape(true)),
          sideShape(risks),
        ),
        el(
          "section",
          {id: "attention", class: "stack"},
          alertsShape(
            "alerts",
            N_("Needs attention: {0}"),
            alerts.filter(({risk}) => risk.word !== "setback"),
            board,
          ),
        ),
      ),
    );
    navigation.drawn();
  }

  // Answers come in bursts, and one drawing serves them all.
  function drawSoon() {
    soon ||= setTimeout(draw);
  }

  /** @param {KeyboardEvent} event */
  function leaveSide({key, isComposing}) {
    if (key === "Escape" && !isComposing && !isBusy()) lower();
  }

  // The flight whose card the user touches stays, whatever the ledger does.
  for (const type of ["pointerdown", "keydown", "click"]) {
    root.addEventListener(
      type,
      ({target}) => {
        if (target instanceof Element && target.closest(".flight"))
          chosen.id = selected?.id;
      },
      {capture: true},
    );
  }
  addChangeSentences(desk);
  addFleetSentences(desk);
  list.watch(drawSoon);
  watchNames(drawSoon);
  desk.on("link", draw);

  return {
    show({flight = ""}) {
      if (flight && flight !== linked && !isBusy()) {
        Object.assign(chosen, {id: flight, date: undefined});
        isRaised = true;
        closePanel();
      }
      linked = flight;
      timer = setInterval(draw, TICK_MS);
      panel?.resume?.();
      draw();
    },
    hide() {
      clearInterval(timer);
      timer = 0;
      known.need([]);
      // A new language hides the view, and shows it again at once.
      queueMicrotask(() => {
        if (!timer && openAction() && !isBusy()) closePanel();
      });
    },
  };
}
