// The places where an aircraft can land, and the button that sends it to one.
//
// Pilot and dispatcher share this list. It is the server's word, so it
// only helps to choose: the button works without it, and the outcome comes from the
// receipt. place_choice.js makes the decisions.
import {get} from "../common/api.js";
import {classes, el} from "../common/dom.js";
import {isolated, portName, signedName} from "../common/names.js";
import {N_, number, say, sayWord, settings} from "../common/words.js";
import {amount, clockOf, DAY, loadClock, MINUTE} from "./local.js";
import {
  aroundFields,
  asTaken,
  atPresent,
  emergencyFields,
  isClosedPad,
  isSamePad,
  keepOrder,
  mayBeClosed,
  mayRepeat,
  outdated,
  rowsOf,
  seenFields,
  shownOf,
} from "./place_choice.js";
import {isUnready} from "./readiness.js";
import {
  addSentences,
  createSigner,
  idSentence,
  outcomeText,
} from "./signing.js";
import {openOperation, operation, states, unhex, VALID_MS} from "./wire.js";
/** @import {Child} from "../common/dom.js" */
/** @import {Desk} from "./main.js" */
/** @import {Entry} from "./outbox.js" */
/** @import {Choice, Landing, Place} from "./place_choice.js" */
/** @import {EncodedOp} from "./wire.js" */

/**
 * @typedef {object} PlacesOptions
 * @property {boolean} [isEmergency] sign an emergency in place of a go-around
 * @property {boolean} [mustChoose] while a place is free, the button waits for a
 *   choice: for a list that opens by itself
 * @property {Child} [warning] about the present pad, while no other is chosen
 * @property {boolean} [isClosed] the present pad is closed, whatever the list says
 * @property {boolean} [isTaken] another aircraft's emergency has the present pad
 * @property {EncodedOp[]} [more] further operations of the transaction
 * @property {() => number} [now] the ledger's time
 * @property {boolean} [isPilot] a go-around outlasts a clearance that overtakes it
 * @property {() => void} [onSign]
 * @property {(entry: Entry) => void} [onSettled]
 */

/**
 * One showing of the list.
 * @typedef {object} Showing
 * @property {string} subject
 * @property {Place[]} places
 * @property {number} dueAt the time of the next request
 * @property {number} [askedAt] the time of the request for `places`
 * @property {Place[]} [drawn] the place of each row in the last drawing
 * @property {number} [movedAt] the last time at which an answer has moved a row
 * @property {boolean} [hasFailed] the last request got no list
 * @property {Place} [chosen] as it was at the tap
 * @property {{port: string, pad: string}} [insisted] the closed pad that was ticked
 */

const DRAW_MS = 1000;
const REFRESH_MS = 4000;
const FRESH_MS = 15000; // an older list says nothing about a pad
const MOVED_MS = 700; // an earlier tap was meant for the row that was there before
const EACH = 1; // the mode of a transaction whose operations are independent

// ---- words ----

const KINDS = {
  same_pad: N_("Present pad"),
  same_port: N_("Same port"),
  alternate: N_("Alternate"),
  back: N_("Port of departure"),
};

const STATUSES = {
  taken: N_("Booked"),
  locked: N_("In use"),
  occupied: N_("Occupied"),
  closed: N_("Closed"),
  stopped: N_("Stopped"),
  unusable: N_("Unusable"),
  refused: N_("Not permitted"),
  unknown: N_("Not known"),
};

addSentences({
  go_around: (op) => [
    say("Break off the landing"),
    op.port !== "" &&
      say(
        "New slot: {0}, pad {1}, {2}.",
        signedName(op.port),
        op.pad,
        clockOf(op.port).span(op.start, op.end),
      ),
    op.port === ""
      ? say("You get your alternate. If it is not free, you keep your slot.")
      : say("If that slot is not free, you keep your present one."),
    op.price_max > 0
      ? say(
          "You pay at most {0} more, unless the booking already permits a higher price.",
          amount(op.price_max, op.currency),
        )
      : say("It costs no more than the booking permits."),
    op.hourly_max > 0 &&
      say(
        "If you stay longer, an hour costs at most {0}.",
        amount(op.hourly_max, op.currency),
      ),
    idSentence(op.reservation),
  ],
});

/**
 * Say where a settled go-around or emergency has put the landing. The ledger grants
 * both also if it cannot give the place that they name.
 * @param {Desk} desk
 * @param {Entry} entry
 * @returns {{isAsChosen: boolean, text: string}}
 */
export function placeOutcome(desk, entry) {
  const [{name, fields}] = entry.ops;
  const {code, details} = entry.receipt?.ops[0] ?? {};
  if (entry.state === "lapsed")
    return {
      isAsChosen: false,
      text: say(
        "Your request did not arrive in time. The port may still expect " +
          "the old landing. Try again, and call the port.",
      ),
    };
  if (code === "version")
    return {
      isAsChosen: false,
      text: say(
        "Nothing has changed, because the landing was moved, cleared or " +
          "made an emergency meanwhile. The landing is at {0}, pad {1}. " +
          "Check it, and try again if you still want the change.",
        portName(details.port),
        details.pad,
      ),
    };
  if (code !== "granted")
    return {isAsChosen: false, text: outcomeText(entry, desk)};

  const {port, pad, start, end} = details;
  const where = [portName(port), pad, clockOf(port).span(start, end)];
  if (fields.port === "")
    return {
      isAsChosen: true,
      text: say("Your slot: {0}, pad {1}, {2}.", ...where),
    };

  const isAround = name === "go_around";
  const isAsChosen =
    isSamePad(fields, details) &&
    (!isAround || start === fields.start || end === fields.end);
  return {
    isAsChosen,
    text: isAsChosen
      ? say("New slot: {0}, pad {1}, {2}.", ...where)
      : say(
          "That place was not free. The landing stays at {0}, pad {1}, {2}.",
          ...where,
        ),
  };
}

// ---- a row ----

/** @param {Place} place */
function priceText({price, currency}) {
  if (price === undefined) return say("Price unknown");
  return price > 0 ? "+" + amount(price, currency) : say("No extra cost");
}

/** @param {Place} place */
function readyText({readiness}) {
  if (readiness === "ready") return say("port ready");
  return isUnready(readiness)
    ? say("port NOT ready")
    : say("readiness unknown");
}

/** @param {number} metres */
const distanceText = (metres) =>
  metres < 1000 ? `${number(metres)} m` : say("{0} km", number(metres / 1000));

/**
 * A ground station takes this form, whatever the language is.
 * @param {Place} place
 */
const positionText = ({latitude, longitude}) =>
  latitude !== undefined && `${latitude.toFixed(6)},${longitude.toFixed(6)}`;

/**
 * Return the zone that the list must name, if all of its places have the same one.
 * @param {Place[]} places
 */
function sharedZone(places) {
  const zones = new Set(
    places.map(({port, start}) =>
      clockOf(port).neededZone(start || Date.now()),
    ),
  );
  return zones.size === 1 ? [...zones][0] : "";
}

/**
 * @param {string} port
 * @param {number} ms
 * @param {string} zone the list names it, so a row does not
 */
function timeText(port, ms, zone) {
  const clock = clockOf(port);
  return clock.zone(ms) === zone
    ? clock.time(ms)
    : clock.withZone(clock.time(ms), ms);
}

/**
 * @param {Place} place
 * @param {string} zone
 */
function closureText({port, until, reason}, zone) {
  const end = Math.ceil(until / MINUTE) * MINUTE;
  const when = () =>
    end - Date.now() < DAY / 2
      ? timeText(port, end, zone)
      : clockOf(port).moment(end);
  const text = until
    ? say("Closed until {0}", when())
    : say("Closed until further notice");
  return reason ? `${text}: ${isolated(reason)}` : text;
}

/**
 * A row shows two lines, so what speaks against a place comes first. Only an
 * emergency may land on a closed pad, so only it needs the way there.
 * @param {Place} place
 * @param {string} zone
 * @param {boolean} isEmergency
 */
function factsText(place, zone, isEmergency) {
  const {kind, distance_m: metres, status, port, start, text} = place;
  const isClosed = status !== "unknown" && isClosedPad(place);
  const hasWay = !isClosed || isEmergency;
  return [
    isClosed && closureText(place, zone),
    (!isClosed || place.is_blocked) && text && isolated(text),
    isUnready(place.readiness) && readyText(place),
    kind !== "nearby" && sayWord(KINDS, kind),
    hasWay && metres > 0 && distanceText(metres),
    start > 0 && say("from {0}", timeText(port, start, zone)),
    status === "free" && !isUnready(place.readiness) && readyText(place),
    hasWay && positionText(place),
  ]
    .filter(Boolean)
    .join(" · ");
}

/**
 * Describe a row of rowsOf(), with the place of shownOf(). An
 * emergency may insist on any closed pad, so it gets a button for each. The list has
 * the prices of a go-around, so an emergency's row shows none.
 * @param {Place[]} row
 * @param {{landing: Landing, chosen?: Place, isEmergency?: boolean, isPort: boolean,
 *   zone: string, choose: ((place: Place) => void) | null}} options isPort: its port
 *   has no other row
 */
function rowShape(row, {landing, chosen, isEmergency, isPort, zone, choose}) {
  const place = shownOf(row, {landing, chosen, isEmergency});
  const {port, pad, status} = place;
  const offer = isEmergency ? say("Available") : priceText(place);
  const closed = row
    .filter(isClosedPad)
    .sort((a, b) => a.pad.localeCompare(b.pad));
  const namesPad =
    isEmergency || status !== "closed" || (!isPort && closed.length === 1);
  /** @param {Place} one */
  const choosing = (one) => ({
    type: "button",
    "data-place": `${one.port}/${one.pad}`,
    "data-status": one.status,
    "aria-pressed": isSamePad(one, chosen),
    "aria-disabled": !choose,
    onclick: () => choose?.(one),
  });

  return el(
    "li",
    {},
    el(
      "button",
      {...choosing(place), class: classes("place", place.is_best && "best")},
      el("b", {}, portName(port)),
      el(
        "b",
        {},
        namesPad
          ? say("pad {0}", pad)
          : !isPort && say("{0} pads", closed.length),
      ),
      el("span", {}, status === "free" ? offer : sayWord(STATUSES, status)),
      el(
        "small",
        {},
        place.is_best && [el("strong", {}, say("Suggested")), " · "],
        factsText(place, zone, isEmergency),
      ),
    ),
    isEmergency &&
      closed.length > 1 &&
      el(
        "div",
        {class: "closed-pads"},
        closed.map((one) =>
          el(
            "button",
            {...choosing(one), "aria-label": say("pad {0}", one.pad)},
            one.is_blocked ? el("s", {}, one.pad) : one.pad,
          ),
        ),
      ),
  );
}

// ---- the list ----

/**
 * Return the rows of a showing. An old list keeps only its names.
 * @param {Showing} showing
 */
const placesOf = ({places, askedAt}) =>
  Math.abs(Date.now() - askedAt) < FRESH_MS ? places : places.map(outdated);

/**
 * Throw if a row cannot be drawn or signed. A false list must not break the button.
 * @param {Place} place
 * @param {string} id
 */
function checkPlace(place, id) {
  const {
    port,
    pad,
    start = 0,
    end = 0,
    price = 0,
    hourly = 0,
    currency = "",
  } = place;
  openOperation(
    operation("go_around", {
      reservation: unhex(id),
      port,
      pad,
      start,
      end,
      price_max: price,
      hourly_max: hourly,
      currency,
    }),
  );
  factsText(place, "", true);
}

/**
 * @param {Desk} desk
 * @param {Showing} showing
 * @param {Landing} landing
 * @param {boolean} isEmergency it needs the pad now, and no slot
 */
async function load(desk, showing, {reservation}, isEmergency) {
  const askedAt = Date.now();
  showing.dueAt = Infinity;
  try {
    const {places} = await get("places", {
      reservation,
      wallet: desk.party.key.hex,
      lang: settings.language,
    });
    for (const place of places) checkPlace(place, reservation);
    showing.places = keepOrder(
      showing.places,
      isEmergency ? places.map(atPresent) : places,
    );
    Object.assign(showing, {askedAt, hasFailed: false});
    for (const {port} of showing.places) loadClock(port).catch(() => {});
  } catch {
    showing.hasFailed = true;
  }
  showing.dueAt = performance.now() + REFRESH_MS;
}

/**
 * Only this tick lets an emergency open a closed pad.
 * @param {Showing} showing
 * @param {{port?: string, pad?: string}} place
 * @param {boolean} isClosed false: that is not known
 * @param {() => void} redraw
 */
const insistShape = (showing, {port, pad}, isClosed, redraw) => [
  el(
    "p",
    {},
    say(
      isClosed
        ? N_(
            "{0}, pad {1} is closed. It stays closed unless you tick the box. You can also tap another pad.",
          )
        : N_(
            "{0}, pad {1} may be closed by now. You get it only if you tick the box.",
          ),
      portName(port),
      pad,
    ),
  ),
  el(
    "label",
    {key: `${port}/${pad}`},
    el("input", {
      type: "checkbox",
      name: "insist",
      checked: isSamePad({port, pad}, showing.insisted),
      onchange({target}) {
        showing.insisted = target.checked ? {port, pad} : null;
        redraw();
      },
    }),
    " ",
    isClosed
      ? say("I must land on this closed pad")
      : say("I must land there, even if it is closed"),
  ),
];

/**
 * @param {Choice} choice
 * @param {PlacesOptions} options
 * @param {{port?: string}} fields of its operation
 */
function labelOf(choice, {isEmergency}, fields) {
  const {chosen, landing} = choice;
  const isElsewhere = chosen && !isSamePad(chosen, landing);
  if (isEmergency)
    return isElsewhere && landing.port && !emergencyFields(choice).port
      ? say("Declare it for {0}, pad {1}", landing.port, landing.pad)
      : say("Yes, declare an emergency");
  if (!fields.port)
    return landing.alternate_port
      ? say(
          "Divert to the alternate: {0}, pad {1}",
          landing.alternate_port,
          landing.alternate_pad,
        )
      : say("Go around, to the alternate if you have one");
  return isElsewhere
    ? say("Divert to {0}, pad {1}", chosen.port, chosen.pad)
    : say("Yes, go around");
}

/**
 * redraw(): the view draws itself again. Return
 *   shape(landing, options)  the list and its button. It is refreshed only while
 *                            the view goes on drawing it
 *   statusNow(landing)       the present state of its pad, while the list has it
 *   versionOf(landing)       its version, which a receipt can show before its row
 *   reset()                  forget the list and the choice, when the view closes it
 *   isBusy()                 a transaction is not settled yet
 * @param {Desk} desk
 * @param {() => void} redraw
 */
export function createPlaces(desk, redraw) {
  // A go-around that gets no answer must not hold up an emergency.
  const around = createSigner(desk, redraw),
    emergency = createSigner(desk, redraw);
  /** @type {Showing | null} */
  let showing = null;
  let timer = 0;
  /** @type {Map<string, number>} */
  const versions = new Map(); // from receipts, which can be ahead of a landing's row

  /**
   * Return the version that the page has shown; 0 without an answer of the server.
   * @param {Landing} landing
   */
  const seenVersion = ({reservation, version = 0}) =>
    Math.max(version, versions.get(reservation) ?? 0);

  /**
   * @param {Landing} landing
   * @param {PlacesOptions} options
   */
  function refresh(landing, {isEmergency}) {
    // The choice stays if a colleague moves the landing meanwhile.
    const subject = [landing.reservation, isEmergency].join();
    if (showing?.subject !== subject) showing = {subject, places: [], dueAt: 0};
    if (!document.hidden && performance.now() >= showing.dueAt)
      load(desk, showing, landing, isEmergency).then(redraw);
    clearTimeout(timer);
    timer = setTimeout(redraw, DRAW_MS);
  }

  /**
   * @param {Place[]} places
   * @param {Landing} landing
   * @param {PlacesOptions} options
   */
  function listShape(places, landing, {isEmergency}) {
    const drawn = rowsOf(places).map((row) =>
      shownOf(row, {landing, isEmergency}),
    );
    if (showing.drawn?.some((place, i) => !isSamePad(place, drawn[i])))
      showing.movedAt = performance.now();
    showing.drawn = drawn;

    const {chosen, movedAt} = showing;
    /** @param {Place} place */
    const choose = (place) => {
      showing.chosen = place;
      redraw();
    };
    const zone = sharedZone(places);
    const rows = rowsOf(places).map((row) =>
      rowShape(row, {
        landing,
        chosen,
        isEmergency,
        zone,
        isPort: places.every(
          (one) => one.port !== row[0].port || row.includes(one),
        ),
        choose: performance.now() - movedAt < MOVED_MS ? null : choose,
      }),
    );
    const note = showing.hasFailed
      ? say("The list of places did not load. You can still use the button.")
      : rows.length === 0 && say("Looking for places to land…");
    return el(
      "ul",
      {"aria-label": say("Places to land")},
      rows,
      zone &&
        el("li", {key: "zone", class: "note"}, say("Times are in {0}.", zone)),
      note && el("li", {key: "note", class: "note"}, note),
    );
  }

  /**
   * @param {Place[]} places
   * @param {Choice} choice
   * @param {PlacesOptions} options
   */
  function troubleShape(places, choice, options) {
    const {landing, chosen, listed, isClosed} = choice;
    const target = chosen ?? landing;
    const isFull =
      !options.isEmergency &&
      !chosen &&
      listed &&
      places.every(({status}) => status !== "free") &&
      listed.status !== "unknown";
    const content =
      (isFull &&
        say("No place is free. Call the port, or declare an emergency.")) ||
      (isSamePad(target, landing) && options.warning) ||
      (options.isEmergency && mayBeClosed(choice)
        ? insistShape(showing, target, isClosed, redraw)
        : listed?.text && isolated(listed.text));
    return (
      content &&
      el(
        "div",
        {key: "trouble", id: "trouble", class: "message warn", role: "alert"},
        content,
      )
    );
  }

  /**
   * @param {Choice} choice
   * @param {PlacesOptions} options
   */
  function signShape(choice, options) {
    const {isEmergency, more = [], now = desk.now, onSign, onSettled} = options;
    const reservation = unhex(choice.landing.reservation);
    const time = Math.round(now());
    const slot = isEmergency ? null : aroundFields(choice, time);
    const fields = isEmergency ? emergencyFields(choice, time) : slot;
    /** @param {number} version */
    const aroundOp = (version) =>
      operation("go_around", {reservation, version, ...slot});
    const op = isEmergency
      ? operation("declare_emergency", {
          reservation,
          ...fields,
          ...seenFields(choice, seenVersion(choice.landing)),
        })
      : aroundOp(seenVersion(choice.landing));

    /** @param {Entry} entry */
    function again({receipt}) {
      const {code, details} = receipt?.ops[0] ?? {};
      const isRepeated =
        code === "version" &&
        !emergency.isBusy() &&
        mayRepeat(choice.landing, {...details, state: states[details.state]});
      return isRepeated ? [aroundOp(details.version)] : null;
    }

    return (isEmergency ? emergency : around).shape([op, ...more], {
      label: fields
        ? labelOf(choice, options, fields)
        : say("Choose another place"),
      isStale: !fields,
      danger: true,
      isUrgent: true,
      again: options.isPilot ? again : undefined,
      mode: EACH,
      now,
      // A late diversion would miss its slot.
      ...(choice.chosen &&
        slot?.start && {
          now: () => time,
          validMs: Math.min(slot.start - time, VALID_MS),
        }),
      onSign,
      onSettled(entry) {
        const {code, details} = entry.receipt?.ops[0] ?? {};
        // Without a row, only the refusal shows the version for a second tap.
        if (code === "granted" || (code === "version" && !choice.landing.port))
          versions.set(choice.landing.reservation, details.version);
        onSettled?.(entry);
      },
    });
  }

  /**
   * @param {Landing} landing
   * @param {PlacesOptions} [options]
   * @returns {Child}
   */
  function shape(landing, options = {}) {
    refresh(landing, options);
    const places = placesOf(showing).map((place) =>
      options.isTaken && isSamePad(place, landing) ? asTaken(place) : place,
    );
    const {chosen, insisted, hasFailed, askedAt} = showing;
    const target = chosen ?? landing;
    const listed = places.find((place) => isSamePad(place, target));
    const isClosed =
      listed?.status === "closed" ||
      listed?.wasClosed ||
      (options.isClosed && isSamePad(target, landing));
    const insists = isSamePad(target, insisted);
    const choice = {landing, chosen, listed, isClosed, insists};
    const isWaiting =
      options.mustChoose &&
      !chosen &&
      !hasFailed &&
      (!askedAt || places.some(({status}) => status === "free"));

    return el(
      "div",
      {key: "places", class: "places"},
      listShape(places, landing, options),
      !isWaiting && [
        troubleShape(places, choice, options),
        signShape(choice, options),
      ],
    );
  }

  return {
    shape,
    versionOf: seenVersion,
    /** @param {Landing} landing */
    statusNow: (landing) =>
      showing &&
      placesOf(showing).find((place) => isSamePad(place, landing))?.now,
    reset() {
      clearTimeout(timer);
      showing = null;
    },
    isBusy: () => around.isBusy() || emergency.isBusy(),
  };
}
