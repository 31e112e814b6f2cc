// The pilot's view: ask for a clearance, and see whether there is one. clearance.js
// decides that. Go-around and emergency need no answer of the server to be signed.
import {classes, el, fill} from "../dom.js";
import {countdown, ownerWords, say, settings} from "../words.js";
import {endRequest, followClearance, nextNonce, watchRequests} from "./clearance.js";
import {copyText, saveFile} from "./files.js";
import {legText, shortId} from "./flight_change.js";
import {flightList, isLive, outcomesOf, pilotAddress} from "./flight_list.js";
import {clockOf, HOUR, length, loadClock, MINUTE} from "./local.js";
import "./pilot_words.js";
import {routeOf} from "./setbacks.js";
import {addSentences, createSigner, outcomeText} from "./signing.js";
import {hex, operation, states, unhex} from "./wire.js";

const DRAW_MS = 100;
const CHOICES_MAX = 20;
const LATE_MS = 10000; // no movement should begin in a clearance's last seconds
const UNSENT_MS = 2000; // then the pilot should not rely on the ledger
const AROUND = {after: MINUTE / 2, length: 5 * MINUTE}; // the window of a go-around
const QUIET = 4; // white modules around a QR code
const QR_PIXELS_MAX = 560;

// ---- words ----

function addPilotSentences(list) {
  const legOf = (id) => list.flightOf(id)?.legs.find((leg) => leg.reservation === id);
  const place = (bytes) => {
    const id = hex(bytes), leg = legOf(id);
    return say("pilot_sign_for", shortId(id), leg ? say("flights_sentence", legText(leg)) : "");
  };

  addSentences({
    request_clearance: ({reservation, aircraft}) => [say("pilot_sign_request"),
      place(reservation), aircraft !== "" && say("sign_aircraft", aircraft),
      say("pilot_sign_open")],
    declare_emergency: ({reservation, port, pad}) => [say("pilot_sign_emergency"),
      port === "" ? say("pilot_sign_own_pad") : say("pilot_sign_pad", port, pad),
      place(reservation)],
    go_around: ({reservation, port, pad, start, end, price_max, hourly_max}) => [
      say("pilot_sign_around"),
      port !== "" && say("pilot_sign_window", port, pad, clockOf(port).span(start, end)),
      say("pilot_sign_fallback"), price_max + hourly_max === 0 && say("pilot_sign_no_more"),
      say("pilot_sign_for", shortId(hex(reservation)), "")],
  });
}

function reasonText(desk, verdict, row) {
  const {reason, port, pad, text, code, error, refusal} = verdict;
  if (reason === "state") {
    const word = isLive(row) || row.state === "released" ? row.state : "ended";
    return say("pilot_is_" + word, row.port, row.pad, clockOf(row.port).time(row.end));
  }
  const values = {
    clock: () => [length(Math.round(Math.abs(error) / 1000) * 1000)],
    early: () => [clockOf(row.port).moment(row.start)],
    refused: () => [desk.refusal(code)],
    port_refused: () => [refusal.details?.type === "port_rule"
      ? `${refusal.details.port}: ${ownerWords(refusal.details)}` : desk.refusal(refusal.code)],
  }[reason]?.() ?? [port, pad, text];
  return say("pilot_why_" + reason, ...values);
}

// Say what the ledger has made of a go-around or an emergency.
function actionText(desk, entry) {
  if (entry.state !== "granted")
    return outcomeText(entry, desk);
  const [{name, details: {port, pad, start, end, state}}] = outcomesOf(entry);
  const word = name === "declare_emergency" ? "emergency"
    : states[state] === "contingent" ? "no_window" : "around";
  return say("pilot_done_" + word, port, pad, clockOf(port).span(start, end));
}

// ---- the QR code ----

// Return {size, path} of an SVG, in modules.
function qrPath(verifier, file) {
  const {size, modules} = verifier.qrCode(verifier.clearanceText(file));
  const squares = Array.from(modules, (isBlack, i) => isBlack
    ? `M${i % size + QUIET} ${Math.floor(i / size) + QUIET}h1v1h-1z` : "");
  return {size: size + 2 * QUIET, path: squares.join("")};
}

// Each module gets the same whole number of the device's pixels.
function qrShape({size, path}, room) {
  const pixels = Math.floor(Math.min(room, QR_PIXELS_MAX) * devicePixelRatio / size);
  const width = Math.max(pixels, 1) * size / devicePixelRatio + "px";
  return el("svg", {class: "qr", role: "img", "aria-label": say("pilot_qr"),
    style: {width, height: width}, viewBox: `0 0 ${size} ${size}`}, el("path", {d: path}));
}

// ---- the view ----

// Return the half of a flight that the pilot needs next.
const nextLeg = ({legs}) => legs.find((leg) => isLive(leg) &&
  (leg.state !== "contingent" || leg === legs.at(-1))) ?? legs.at(-1);

export function createPilot(root, desk) {
  const list = flightList(desk);
  const visits = new Map(); // by the reservation of an address
  const codes = new WeakMap(); // by file: its QR code, or null if it is too large
  let given = null; // the reservation of the address; "": none; null: the view is hidden
  let chosen = null; // the half that the pilot has picked, if any
  let followed = null; // {id, ...followClearance()}
  let asking = null; // the action that waits for its confirmation
  let visit = null; // that of the present address, or null
  let aircraft = "", timer = 0, signedAt = 0, verifier = null, awake = null;

  // Each address has its own signers, and `done`: the entry of its last go-around or
  // emergency. So a late answer neither blocks another flight, nor appears there.
  function visitOf(id) {
    if (!visits.has(id)) {
      visits.set(id, {done: null, signers: Object.fromEntries(
        ["request", "around", "emergency"].map((name) => [name, createSigner(desk, draw)]))});
    }
    return visits.get(id);
  }

  function follow(id) {
    if (followed?.id === id)
      return;
    followed?.stop();
    followed = id && {id, ...followClearance(desk, id, draw)};
  }

  // A locked screen shows no clearance. The browser ends the lock with each hiding.
  function stayAwake() {
    awake?.then((lock) => lock?.release());
    awake = given && !document.hidden
      ? navigator.wakeLock?.request("screen").catch(() => null) : null;
  }

  function verdictShape(verdict, row) {
    const {clearance, left} = verdict, isCleared = verdict.reason === "cleared";
    const clock = isCleared && clockOf(clearance.port);
    return el("section", {key: "verdict", id: "verdict", "data-reason": verdict.reason,
      class: classes("verdict", isCleared && "cleared")},
    el("div", {role: "alert"},
      el("h2", {}, say(isCleared ? "pilot_cleared_" + clearance.movement : "pilot_not_cleared")),
      el("p", {}, isCleared ? say("pilot_clearance", clearance.aircraft, clearance.port,
        clearance.pad, clock.time(clearance.until), clock.zone(clearance.until))
        : reasonText(desk, verdict, row)),
      isCleared && left < LATE_MS && el("p", {}, say("pilot_late"))),
    left > 0 && el("p", {class: "left", role: "timer"},
      isCleared ? countdown(left) : say("pilot_begins", left < HOUR ? countdown(left)
        : length(left - left % MINUTE))));
  }

  // The request always names its aircraft, because a controller may start that. So
  // the ledger refuses it if the server has shown another aircraft's reservation.
  function requestShape(row) {
    let named = "", problem = null;
    try {
      named = row.aircraft || aircraft && verifier?.aircraftId(aircraft, settings.language) || "";
    } catch (error) {
      problem = error.message;
    }
    const ops = [operation("request_clearance",
      {reservation: unhex(row.reservation), nonce: nextNonce(row), aircraft: named})];
    return el("section", {key: "request", id: "request", class: "stack"},
      !row.aircraft && el("label", {class: "field"}, el("span", {}, say("pilot_aircraft")),
        el("input", {name: "aircraft", autocapitalize: "characters", autocomplete: "off",
          value: aircraft, "aria-invalid": problem !== null, oninput({target}) {
            aircraft = target.value;
            draw();
          }})),
      problem && el("p", {class: "note"}, problem),
      visit.signers.request.shape(ops, {label: say("pilot_ask_" + row.movement),
        isStale: !named, onSign: () => visit.done = null}));
  }

  function codeShape({file, clearance}) {
    if (verifier && !codes.has(file)) {
      codes.set(file, null); // a file that is too large for a code throws
      try {
        codes.set(file, qrPath(verifier, file));
      } catch (error) {
        desk.notify(error.message, "warn");
      }
    }
    const name = `${clearance.aircraft}-${clearance.port}-${clearance.height}.clearance`;
    const room = root.querySelector("#verdict")?.clientWidth ?? QR_PIXELS_MAX;
    return el("div", {key: "code", class: "code stack"},
      codes.get(file) && qrShape(codes.get(file), room),
      el("p", {class: "choice"},
        el("button", {id: "copy", onclick: () => copyText(desk, verifier.clearanceText(file))},
          say("pilot_copy")),
        el("button", {id: "save", onclick: () => saveFile(name, file)}, say("pilot_save")),
        el("a", {class: "button", href: "../check", target: "_blank"}, say("pilot_check"))));
  }

  // landing: the row of the flight's last live half, if the server has sent one.
  function actionOps(name, landing) {
    const reservation = unhex(landing?.reservation ?? followed.id);
    if (name === "emergency")
      return [operation("declare_emergency", {reservation})];
    const start = Math.ceil((followed.now() + AROUND.after) / AROUND.after) * AROUND.after;
    return [operation("go_around", {reservation, ...landing &&
      {port: landing.port, pad: landing.pad, start, end: start + AROUND.length}})];
  }

  function confirm(name) {
    asking = name;
    draw();
    const dialog = root.querySelector("dialog");
    if (!name)
      dialog.close();
    else if (!dialog.open)
      dialog.showModal();
  }

  function dialogShape(legs) {
    const name = asking, landing = legs.findLast(isLive);
    const own = visit, signer = own.signers[name];
    return el("dialog", {key: "dialog", class: "urgent", "aria-label": say("pilot_" + name),
      onclose: ({target}) => target.open || confirm(null)},
    name && [signer.shape(actionOps(name, landing), {danger: true,
      label: say("pilot_do_" + name), now: followed.now, isUrgent: true,
      onSign() {
        [followed.id, ...legs.map((leg) => leg.reservation)].forEach(endRequest);
        signedAt = performance.now();
      },
      onSettled(entry) {
        own.done = entry;
        if (entry.state === "granted")
          loadClock(entry.receipt.ops[0].details.port).catch(() => {});
        if (own === visit && asking === name)
          confirm(null);
      }}),
    signer.isBusy() && performance.now() > signedAt + UNSENT_MS &&
      el("p", {class: "message bad", role: "alert"}, say("pilot_unsent")),
    el("button", {key: "back", class: "back", autofocus: true, onclick: () => confirm(null)},
      say("pilot_back"))]);
  }

  const legsShape = ({legs}) => el("div", {class: "choice halves"}, legs.map((leg) =>
    el("button", {key: leg.reservation, name: leg.movement,
      "aria-pressed": leg.reservation === followed.id, onclick() {
        chosen = leg.reservation;
        draw();
      }}, el("b", {}, say("flights_" + leg.movement), " ", leg.port, "/", leg.pad),
    el("span", {}, [leg.start, leg.end].map(clockOf(leg.port).time).join("–")))));

  function drawFlight() {
    const flight = list.flightOf(given);
    // A server that starts again does not list a take-off that has ended.
    given = flight?.legs.findLast(isLive)?.reservation ?? given;
    if (flight?.legs.some((leg) => leg.reservation === chosen && leg.state === "released"))
      chosen = null;
    follow(chosen ?? (flight ? nextLeg(flight).reservation : given));
    const row = followed.row(), legs = flight?.legs ?? (row ? [row] : []);
    const other = legs.find((leg) => leg.reservation !== followed.id && isLive(leg));
    const verdict = followed.verdict(other);
    const mayAsk = followed.mayAsk(), {done} = visit;
    list.needClocks(legs);

    fill(root, el("div", {key: "flight", class: "columns"},
      el("div", {class: "stack"}, legsShape({legs}), verdictShape(verdict, row),
        el("div", {key: "urgent", class: "urgent"}, ["around", "emergency"].map((name) =>
          el("button", {name, class: "danger", onclick: () => confirm(name)},
            say("pilot_" + name)))),
        el("div", {key: "done", id: "done", role: "alert"}, done && el("p", {
          class: classes("message", done.state === "granted" ? "warn" : "bad"),
        }, actionText(desk, done)))),
      verdict.reason === "cleared" ? codeShape(verdict) : mayAsk && requestShape(row)),
    dialogShape(legs));
  }

  function drawChoices() {
    const flights = (list.flights ?? []).filter(({legs}) => legs.some(isLive))
      .slice(0, CHOICES_MAX);
    flights.forEach(({legs}) => list.needClocks(legs));
    fill(root, el("section", {key: "choices", class: "stack"},
      el("h2", {}, say("pilot_choose")),
      flights.length === 0 ? el("p", {class: "empty"},
        say(list.flights ? "flights_none" : "flights_loading"))
        : el("ul", {class: "choices stack"}, flights.map((flight) => el("li", {key: flight.id},
          el("a", {class: "button", href: pilotAddress(flight)},
            el("b", {}, routeOf(flight.legs), " ", flight.legs[0].aircraft),
            el("span", {}, legText(nextLeg(flight)))))))));
  }

  // A drawing that fails must not leave an old "cleared" on the screen.
  function draw() {
    try {
      if (given)
        drawFlight();
      else if (given === "")
        drawChoices();
    } catch (error) {
      fill(root, verdictShape({reason: "unproved"}));
      throw error;
    }
  }

  addPilotSentences(list);
  watchRequests(desk, list);
  list.watch(draw);
  document.addEventListener("visibilitychange", stayAwake);

  return {
    show({reservation = ""}) {
      given = /^[0-9a-f]{32}$/.test(reservation) ? reservation : "";
      visit = visitOf(given);
      desk.ledger.verifier().then((loaded) => verifier = loaded, () => {});
      timer = given && setInterval(draw, DRAW_MS);
      stayAwake();
      draw();
    },
    hide() {
      clearInterval(timer);
      follow(null);
      visit.done = null;
      given = chosen = asking = visit = null;
      aircraft = "";
      stayAwake();
      fill(root);
    },
  };
}
