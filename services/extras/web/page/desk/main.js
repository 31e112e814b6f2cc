// The frame of the booking desk: the party of this tab, the views of its role,
// the language, and the state of the connection.
import "./ja.js";
import {setSignIn, wait} from "../common/api.js";
import {el, fill, set} from "../common/dom.js";
import {offerUpdates} from "../common/updates.js";
import {
  N_,
  change,
  say,
  sayWord,
  settings,
  translatePage,
} from "../common/words.js";
import {createBoard} from "./board.js";
import {createBook} from "./book.js";
import {createDevices} from "./devices.js";
import {createKeyring} from "./keyring.js";
import {listKeys} from "./keys.js";
import {openLedger} from "./ledger.js";
import {clockText, CLOSED, followLink} from "./link.js";
import {MINUTE} from "./local.js";
import {recall, remember} from "./memory.js";
import {createNotices} from "./notices.js";
import {openOutbox} from "./outbox.js";
import {
  canSign,
  endingText,
  followParty,
  loadParty,
  may,
  oldNetworkText,
  retiredText,
} from "./party.js";
import {createPending} from "./pending.js";
import {createPilot} from "./pilot.js";
import {createPort} from "./port.js";
import {signIn} from "./session.js";
import {errorText} from "./signing.js";
import {createStatementView} from "./statement/view.js";
/** @import {Failure} from "../common/api.js" */
/** @import {Verifier} from "../common/verifier.js" */
/** @import {Key} from "./keys.js" */
/** @import {Ledger} from "./ledger.js" */
/** @import {LinkEvent} from "./link.js" */
/** @import {Notify} from "./notices.js" */
/** @import {Outbox} from "./outbox.js" */
/** @import {Party} from "./party.js" */
/** @import {Pending} from "./pending.js" */

/**
 * The desk, as views see it.
 * @typedef {object} Desk
 * @property {Party | null} party the same object once it is set: another key
 *   reloads the tab. The event "party" follows each change of its fields
 * @property {(() => Promise<void>) | null} renewParty asks the server now
 * @property {Ledger} ledger
 * @property {Outbox} outbox
 * @property {Pending | null} pending
 * @property {boolean} isDemo
 * @property {boolean} isOnline
 * @property {() => number} now this device's time, or the server's if they differ
 * @property {Notify} notify
 * @property {(type: LinkEvent[0] | "party" | "minute", take: () => void) => void} on
 * @property {(view: string, parameters?: Record<string, string>) => void} go
 * @property {(word: string, op?: {name: string, fields?: object} | null, details?:
 *   object | null) => string} refusal gives the cause and the fix of a refusal
 */

/**
 * @typedef {{show: (parameters: Record<string, string>) => void, hide: () =>
 *   void}} View
 */

/** @typedef {(root: HTMLElement, desk: Desk) => View} CreateView */

const AGAIN_MS = 1000;
const IS_INSTALLED = matchMedia("(display-mode: standalone)").matches;
// The app on the home screen gets a new tab at each start, and offline a new tab can
// look nothing up. Both go on with the browser's last party, and its open flight.
const RESUMES = IS_INSTALLED || !navigator.onLine;
const SAME_MS = 2000; // a screen reader would repeat each new text about the clock
// The views of each role. The first one is its home.
/** @type {Record<string, Record<string, CreateView>>} */
const VIEWS = {
  operator: {
    flights: createBoard,
    book: createBook,
    pilot: createPilot,
    statement: createStatementView,
    devices: createDevices,
  },
  controller: {
    port: createPort,
    statement: createStatementView,
    devices: createDevices,
  },
};

/** @param {string} name */
const find = (name) => document.getElementById(name);
const main = document.querySelector("main");
const events = new EventTarget();
/** @type {Map<string, View & {root: HTMLElement}>} */
const views = new Map(); // by name
/** @type {string | null} */
let current = null; // the name of the view that is shown
/** @type {string | null} */
let problem = null; // the marked text for what is wrong with the connection
let clockError = 0; // ms by which this device is ahead of the server
/** @type {Failure | null} */
let failure = null; // the error that keeps the desk from starting
/** @type {Verifier | null} */
let verifier = null;
let drawUpdate = () => {};

// Return the token of a demo, or null. It leaves the address, which people share.
function takeToken() {
  const given = new URLSearchParams(location.hash.slice(1)).get("demo");
  if (given) {
    remember("localStorage", "demo", given);
    history.replaceState(null, "", location.pathname);
  }
  return given ?? recall("localStorage", "demo");
}

// ---- the desk, as views see it ----

const token = takeToken();
const ledger = openLedger();
const notices = createNotices(find("notices"));
/** @type {Desk} */
const desk = {
  party: null,
  renewParty: null,
  ledger,
  outbox: openOutbox(ledger),
  pending: null,
  isDemo: Boolean(token),
  isOnline: true,
  now: () => Date.now() - clockError,
  notify: notices.notify,
  on: (type, take) => events.addEventListener(type, () => take()),
  go(name, parameters = {}) {
    const query = String(new URLSearchParams(parameters));
    location.hash = name + (query && "?" + query);
  },
  refusal(word, op, details) {
    if (word === "expired" && !op?.name && clockError !== 0)
      return clockText(clockError);
    const facts = {op: op?.name, ...op?.fields, ...details};
    const text = verifier?.refusalText(word, settings.language, facts) || word;
    // A Japanese sentence can begin with a name, which keeps its spelling.
    return settings.language === "ja"
      ? text
      : text[0].toUpperCase() + text.slice(1);
  },
};

// ---- views ----

/**
 * @param {string} name
 * @param {CreateView} create
 */
function addView(name, create) {
  const root = Object.assign(document.createElement("div"), {
    id: "view-" + name,
    className: "view",
    hidden: true,
  });
  main.insertBefore(root, find("notices"));
  views.set(name, {root, ...create(root, desk)});
}

const TABS = {
  book: N_("Book"),
  flights: N_("My flights"),
  pilot: N_("Pilot"),
  port: N_("My port"),
  statement: N_("Statement"),
  devices: N_("Devices"),
  keys: N_("Keys"),
};

/**
 * True if the tab's key may use a view. No word of the server takes an open
 * flight from its pilot.
 * @param {string} name
 */
function isOffered(name) {
  const {party} = desk;
  if (name === "keys" || !views.has(name)) return name === "keys";
  if (name === "pilot" && location.hash.startsWith("#pilot?")) return true;
  if (oldNetworkText(party)) return false;
  if (name === "devices") return may(party, "manage");
  return name === "book" ? may(party, "book") : canSign(party);
}

const offeredTabs = () =>
  [...views.keys()].filter((name) => name !== "keys" && isOffered(name));

// A device that only flies is at home in the pilot's view.
const home = () =>
  desk.party?.device?.role === "fly" && isOffered("pilot")
    ? "pilot"
    : (offeredTabs()[0] ?? "keys");

/** @param {Party} party */
function keyShape(party) {
  const ending = !location.hash.startsWith("#pilot?") && endingText(party);
  const text = current !== "keys" && (retiredText(party) || ending);
  return (
    text &&
    el(
      "p",
      {
        key: "key",
        id: "key-state",
        class: ending ? "message warn" : "message bad",
      },
      text,
    )
  );
}

function drawFrame() {
  const {party} = desk;
  const tabs = offeredTabs();

  document.title = [current && sayWord(TABS, current), party?.name, "Perch"]
    .filter(Boolean)
    .join(" – ");
  set(find("tabs"), {"aria-label": say("Views")});
  fill(
    find("tabs"),
    tabs.map((name) =>
      el(
        "a",
        {
          key: name,
          href: "#" + name,
          "aria-current": name === current ? "page" : null,
        },
        sayWord(TABS, name),
      ),
    ),
  );
  set(find("party"), {
    hidden: !party,
    "aria-label": party && say("{0}: change the key", party.name),
  });
  fill(find("party"), party?.name);
  drawUpdate();
  fill(
    find("link"),
    problem &&
      (party || problem !== CLOSED) && // the view of the keys says how to join
      el(
        "p",
        {key: "problem", class: "message warn"},
        el("strong", {}, say("No connection.")),
        " ",
        say(problem),
      ),
    clockError !== 0 &&
      el(
        "p",
        {key: "clock", id: "clock", class: "message bad"},
        clockText(clockError),
      ),
    failure && !problem && el("p", {class: "message bad"}, errorText(failure)),
    party &&
      oldNetworkText(party) &&
      el(
        "p",
        {key: "old", id: "old-network", class: "message bad"},
        oldNetworkText(party),
      ),
    party && keyShape(party),
    party &&
      !party.up &&
      el(
        "p",
        {class: "message warn"},
        say(
          "The authority has suspended {0}. You can still land an aircraft " +
            "that is in the air.",
          party.name,
        ),
      ),
  );
}

const isFlight = () => location.hash.startsWith("#pilot?");

// Show the view that the address names, or else the party's home.
function route() {
  const isRequest = location.hash.startsWith("#join=");
  const [name, query] = isRequest
    ? [isOffered("devices") ? "devices" : "keys", {request: location.hash}]
    : location.hash.slice(1).split("?");
  const old = views.get(current);
  current = isOffered(name) ? name : home();
  const view = views.get(current);

  if (old) {
    old.hide();
    old.root.hidden = old !== view;
  }
  view.root.hidden = false;
  view.show(Object.fromEntries(new URLSearchParams(query)));
  if (desk.party)
    remember("localStorage", "flight", isFlight() ? location.hash : "");
  drawFrame();
  if (old !== view && old?.root.contains(document.activeElement)) main.focus();
}

function translate() {
  translatePage();
  notices.draw();
  desk.pending?.draw();
}

// ---- the party ----

/** @param {Party} party */
const hasViews = (party) => Object.hasOwn(VIEWS, party.role);

/**
 * Return the result of an action. Until it works, show why it fails.
 * @template Result
 * @param {() => Promise<Result>} action
 */
async function insist(action) {
  for (; ; await wait(AGAIN_MS)) {
    try {
      const result = await action();
      failure = null;
      return result;
    } catch (error) {
      failure = error;
    } finally {
      drawFrame();
    }
  }
}

/**
 * Keep the server's word about a key, for a start without the server. The next
 * release reads it, too: change its name if a view needs a new field.
 * @param {Party} party
 */
function storeParty(party) {
  const text = JSON.stringify({...party, key: undefined});
  remember("localStorage", "party-" + party.key.hex, text);
  return party;
}

/**
 * @param {Key} key
 * @returns {Party | null}
 */
function storedParty(key) {
  const party = JSON.parse(recall("localStorage", "party-" + key.hex));
  return party && canSign(party) && hasViews(party) ? {...party, key} : null;
}

function takeParty() {
  storeParty(desk.party);
  if (isOffered(current)) drawFrame();
  else route();
  events.dispatchEvent(new Event("party"));
}

/** @param {Party} party */
async function begin(party) {
  desk.party = storeParty(party);
  remember("sessionStorage", "party", party.key.hex);
  remember("localStorage", "party", party.key.hex);
  if (IS_INSTALLED) navigator.storage?.persist?.();
  desk.pending = createPending(find("outbox"), desk);
  Object.entries(VIEWS[party.role]).forEach((view) => addView(...view));
  desk.renewParty = followParty(desk, takeParty);
  route();

  // A large genesis takes time. Read it now, before the user signs.
  verifier = await insist(ledger.verifier);
  desk.pending.draw();
}

/** @param {Party | null} party */
function choose(party) {
  remember("sessionStorage", "party", party?.key.hex ?? "");
  if (location.hash.startsWith("#keys"))
    history.replaceState(null, "", location.pathname);
  if (desk.party) location.reload();
  else begin(party);
}

// Return the party that this tab had, or that of the browser's only key. A new
// tab of a demo asks, so that two tabs are easily two parties.
async function findParty() {
  const keys = await listKeys(ledger);
  const hex =
    recall("sessionStorage", "party") ??
    (RESUMES ? recall("localStorage", "party") : "");
  const key =
    keys.find((one) => one.hex === hex) ??
    (keys.length === 1 && !token ? keys[0] : null);
  if (!key) return null;

  // A pilot's buttons do not wait for the server. Other views do, if it answers.
  const stored = storedParty(key);
  try {
    if (!stored || !location.hash.startsWith("#pilot"))
      return storeParty(await loadParty(key));
  } catch (error) {
    if (!stored || !(error.isUnanswered || error.code === "behind"))
      throw error;
  }
  return stored; // followParty() renews it
}

// An update is not offered beside a flight's buttons, or while a transaction is sent.
const isBusy = () =>
  isFlight() ||
  desk.outbox
    .entries(desk.party?.key.hex)
    .some(({state}) => state === "sending" || state === "waiting");

// ---- the start ----

if (RESUMES && !location.hash && recall("sessionStorage", "party") === null)
  history.replaceState(null, "", recall("localStorage", "flight") || null);
setSignIn(signIn);
followLink((...[type, detail]) => {
  if (type === "link") {
    problem = detail;
    desk.isOnline = problem === null;
    drawFrame();
  } else if (type === "clock" && Math.abs(detail - clockError) > SAME_MS) {
    clockError = detail;
    drawFrame();
  }
  events.dispatchEvent(new Event(type));
});
set(find("network"), {
  href: "../" + (token ? "#" + encodeURIComponent(token) : ""),
});
find("language").onclick = () => {
  change("language", settings.language === "ja" ? "en" : "ja");
  translate();
  if (current) route();
};
// After midnight, yesterday's times need their date.
setInterval(() => events.dispatchEvent(new Event("minute")), MINUTE);
desk.on("minute", drawFrame);
addEventListener("hashchange", () => current && route());
addView("keys", (root) => createKeyring(root, desk, {token, hasViews, choose}));
translate();
find("loading").remove();
remember("sessionStorage", "reloads", "0"); // see retry.js
drawUpdate = offerUpdates(
  find("update"),
  new URL("..", import.meta.url),
  isBusy,
);
desk.outbox.watch(drawUpdate);

insist(findParty).then((party) =>
  party && hasViews(party) ? begin(party) : route(),
);
