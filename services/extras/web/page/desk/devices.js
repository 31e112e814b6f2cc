// The view "Devices": a manager admits the devices of a company, changes their
// role, end and label, and removes them.
import {el, fill} from "../common/dom.js";
import {NC_, N_, say, sayWord} from "../common/words.js";
import {simulate} from "./dry_run.js";
import {
  createLinkShape,
  fingerprint,
  invitationLink,
  labelProblem,
  labelShape,
  readRequest,
} from "./join.js";
import {ownClock} from "./local.js";
import {createLoader} from "./port/loader.js";
import {bind, field, form, oneLine, periodProblem} from "./port/parts.js";
import {createProfile} from "./profile.js";
import {
  addSentences,
  causeOf,
  createSigner,
  errorText,
  outcomeText,
  outdatedShape,
} from "./signing.js";
import {hex, operation, unhex} from "./wire.js";
/** @import {PartyKey} from "#openapi" */
/** @import {Desk, View} from "./main.js" */
/** @import {Entry} from "./outbox.js" */
/** @import {Party} from "./party.js" */
/** @import {Loader} from "./port/loader.js" */

/**
 * An open form.
 * @typedef {object} Task
 * @property {"add" | "change" | "remove"} kind
 * @property {string} key
 * @property {string} consent empty for a device that the party has
 * @property {string} role
 * @property {number} until
 * @property {string} label
 * @property {string | undefined} opened the device's record when the form opened
 * @property {Entry} [failed] the form's last transaction, unless it was granted
 */

const PAUSE_MS = 1000;
const INVITATION_PIXELS = 180; // its link is short, so its code is coarse
const ROLE_NUMBERS = [
  "removed",
  "manage",
  "book",
  "fly",
  "control",
  "replaced",
  "wired",
];
// The first role of each kind of party is the default: it may do the least.
/** @type {Record<string, string[]>} */
const CHOICES = {
  operator: ["fly", "book", "manage"],
  controller: ["control", "wired", "manage"],
};

// ---- words ----

const ROLES = {
  manage: NC_("role", "manage"),
  book: NC_("role", "book"),
  fly: NC_("role", "fly"),
  control: NC_("role", "control"),
  wired: NC_("role", "wired"),
};

const RIGHTS = {
  fly: N_("It may ask for clearances, and declare an emergency."),
  book: N_("It may book, change and cancel flights, and fly them."),
  manage: N_("It may book and fly, and add and remove devices."),
  control: N_("It may clear aircraft, and close and open pads."),
  wired: N_(
    "It may run the port's controller. Choose this only for a computer " +
      "that is wired to the pads.",
  ),
  manage_port: N_(
    "It may set hours and prices, close and open pads, and add and remove " +
      "devices. It cannot clear aircraft.",
  ),
};

const DONE = {
  add: N_("{0} has joined."),
  change: N_("{0} is changed."),
  remove: N_("{0} is removed."),
};

const BUTTONS = {
  add: N_("Sign and add the device"),
  change: N_("Sign and change the device"),
  remove: N_("Sign and remove the device"),
};

/** @param {{key: string, label?: string}} device */
const nameOf = ({key, label}) => label || fingerprint(key);

/** @param {number} until */
const endText = (until) =>
  until === 0
    ? say("The device does not expire.")
    : until > Date.now()
      ? say("The device expires on {0}.", ownClock().fullMoment(until))
      : say("The device expired on {0}.", ownClock().fullMoment(until));

/**
 * @param {Party} party
 * @param {string} key
 */
const recordOf = (party, key) => party.keys.find((one) => one.key === key);

/** @param {Party} party */
const addDeviceSentences = (party) =>
  addSentences({
    add_device({device, role: number, until, label}) {
      const role = ROLE_NUMBERS[number],
        key = hex(device);
      const isPorts = role === "manage" && party.role === "controller";
      return [
        say("Let {0} sign for {1}", nameOf({key, label}), party.name),
        say("Fingerprint {0}.", fingerprint(key)),
        say("Role: {0}.", sayWord(ROLES, role)),
        sayWord(RIGHTS, isPorts ? "manage_port" : role),
        endText(until),
      ];
    },
    remove_device({device}) {
      const key = hex(device);
      return [
        say("Remove {0}", nameOf({key, ...recordOf(party, key)})),
        say("Fingerprint {0}.", fingerprint(key)),
        say(
          "The device can never sign again. Flights and clearances stay as they " +
            "are.",
        ),
      ];
    },
  });

// ---- a form ----

/** @param {PartyKey} record */
const isDevice = ({role}) => Object.hasOwn(ROLES, role);

/** @param {{role: string, until: number}} device */
const isManager = ({role, until}) =>
  role === "manage" && (until === 0 || until > Date.now());

/** @param {Task} task */
const opOf = ({kind, key, consent, role, until, label}) =>
  kind === "remove"
    ? operation("remove_device", {device: unhex(key)})
    : operation("add_device", {
        device: unhex(key),
        role: ROLE_NUMBERS.indexOf(role),
        until,
        label: oneLine(label),
        consent: unhex(consent),
      });

/**
 * @param {Party} party
 * @param {Task} task
 * @returns {string[]}
 */
function warningsOf(party, {kind, key, role, until}) {
  const managers = party.keys.filter(isManager);
  const isLast = managers.length === 1 && managers[0].key === key;
  return [
    isLast &&
      (kind === "remove" || role !== "manage" || until !== 0) &&
      say(
        "This is the last device that manages {0}. Without it, only the " +
          "company's own key can add or remove a device. Make sure that you have that key.",
        party.name,
      ),
    kind === "remove" &&
      key === party.key.hex &&
      say("This is the device that you are using."),
    kind !== "add" &&
      (kind === "remove" || until !== 0) &&
      party.role === "operator" &&
      say(
        "If the pilot is flying when this device loses access, a " +
          "colleague must take over the flight.",
      ),
  ].filter(Boolean);
}

/**
 * Explain why the ledger would refuse a request to join.
 * @param {Desk} desk
 * @param {string} code
 */
function refusalText(desk, code) {
  if (code === "consent")
    return say(
      "This request is not for {0}. Enter that name on the new device, " +
        "and ask to join again.",
      desk.party.name,
    );
  return code === "exists"
    ? say(
        "This key is enrolled already. Make a new key on the device, and ask " +
          "to join again.",
      )
    : desk.refusal(code);
}

// ---- the view ----

/**
 * @param {HTMLElement} root
 * @param {Desk} desk
 * @returns {View}
 */
export function createDevices(root, desk) {
  const {party} = desk;
  const signer = createSigner(desk, draw);
  const profile = createProfile(desk, draw);
  const linkShape = createLinkShape(desk, draw);
  /** @type {Loader<string | undefined>} */
  const trial = createLoader(draw, PAUSE_MS); // of a request: its refusal
  /** @type {Task | null} */
  let task = null;
  /** @type {(() => string) | null} */
  let warning = null; // why a request has no form, or what a removal leaves
  let isShown = false;

  /** @param {string} key */
  const recordText = (key) => JSON.stringify(recordOf(party, key));

  /** @param {Omit<Task, "opened"> | null} next */
  function open(next) {
    if (signer.isBusy()) return;
    task = next && {...next, opened: recordText(next.key)};
    warning = null;
    trial.stop();
    draw();
    root.querySelector("h2")?.focus();
  }

  /**
   * Open the form for a request, unless its device has joined already.
   * @param {string} text
   */
  function takeRequest(text) {
    const request = readRequest(text),
      known = request && recordOf(party, request.key);
    if (request && !(known && isDevice(known))) {
      open({...request, kind: "add", role: CHOICES[party.role][0], until: 0});
      return;
    }
    warning = () =>
      known
        ? say("{0} has joined already.", nameOf(known))
        : say("This is not a complete request to join. Copy the whole link.");
    draw();
  }

  // The operation sets all fields, and has no version. A removal undoes nothing.
  const isOutdated = () =>
    task.kind !== "remove" && task.opened !== recordText(task.key);

  /** @param {Entry} entry */
  function settle(entry) {
    if (entry.state !== "granted") {
      task.failed = entry;
      return;
    }
    const done = task;
    desk.notify(() => sayWord(DONE, done.kind, nameOf(done)));
    const leavesTraces = task.kind === "remove" && party.role === "operator";
    open(null);
    if (leavesTraces) {
      warning = () =>
        say(
          "The removed device's open requests to take off stay until you abort " +
            "them. Look for them under “My flights”.",
        );
      draw();
    }
    desk.renewParty().catch(() => {}); // followParty() tries again
  }

  /** Return why the form cannot be signed, null if it can, or undefined. */
  function problemOf() {
    if (task.kind === "remove") return null;
    if (task.kind === "add") {
      const op = opOf({...task, until: 0, label: ""});
      const {data, error, isCurrent} = trial.get(task.key + task.consent, () =>
        simulate(desk, [op]).then(({receipt}) => causeOf(receipt)),
      );
      if (!isCurrent) return undefined;
      if (error || data)
        return error ? errorText(error) : refusalText(desk, data);
    }
    return (
      labelProblem(oneLine(task.label)) ??
      periodProblem({from: 0, until: task.until})?.problem.text ??
      null
    );
  }

  function fieldsShape() {
    const inputs = bind(task, draw),
      clock = ownClock();
    const roles = CHOICES[party.role].map((one) => [one, sayWord(ROLES, one)]);
    return [
      labelShape(inputs.text("label")),
      el(
        "div",
        {key: "rights", class: "row"},
        field(N_("Role"), inputs.select("role", roles)),
        el(
          "label",
          {class: "field"},
          el("span", {}, say("End, if any ({0})", clock.zone(Date.now()))),
          inputs.moment("until", clock),
        ),
      ),
    ];
  }

  function signingShape() {
    if (!signer.isBusy() && isOutdated())
      return outdatedShape(say("Start again"), () => open(null));
    const problem = signer.isBusy() ? null : problemOf();
    if (problem === undefined) return el("p", {}, say("Loading…"));
    if (problem)
      return el(
        "p",
        {key: "problem", class: "message warn", role: "alert"},
        problem,
      );

    return [
      warningsOf(party, task).map((text) =>
        el("p", {key: text, class: "message warn"}, text),
      ),
      signer.shape([opOf(task)], {
        label: sayWord(BUTTONS, task.kind),
        danger: task.kind === "remove",
        mayProceed: async () =>
          task.kind === "remove" || desk.renewParty().then(() => !isOutdated()),
        onSettled: settle,
      }),
    ];
  }

  const taskShape = () =>
    el(
      "div",
      {key: "task", id: "device-task"},
      form(
        task.kind + task.key,
        el(
          "h2",
          {tabindex: -1, class: "fingerprint"},
          say("Fingerprint {0}", fingerprint(task.key)),
        ),
        task.kind === "add" &&
          el(
            "p",
            {key: "compare"},
            say(
              "Sign only if your colleague's device shows the same fingerprint. " +
                "Anybody can send a request, with any label.",
            ),
          ),
        task.kind !== "remove" && fieldsShape(),
        task.failed &&
          el(
            "p",
            {key: "failed", class: "message bad", role: "alert"},
            outcomeText(task.failed, desk),
          ),
        signingShape(),
        el(
          "p",
          {key: "back"},
          el(
            "button",
            {type: "button", name: "back", onclick: () => open(null)},
            say("Back"),
          ),
        ),
      ),
    );

  /** @param {PartyKey} device */
  function deviceShape(device) {
    const {key, role, until} = device;
    /**
     * @param {Task["kind"]} kind
     * @param {string} text
     */
    const button = (kind, text) =>
      el(
        "button",
        {name: kind, onclick: () => open({...device, kind, consent: ""})},
        text,
      );
    const hasEnded = until !== 0 && until <= Date.now();

    return el(
      "li",
      {key, "data-device": key, class: "stack"},
      el(
        "div",
        {class: "bar"},
        el(
          "h3",
          {},
          nameOf(device),
          " ",
          el(
            "span",
            {class: hasEnded ? "badge warn" : "badge"},
            hasEnded ? say(NC_("device", "ended")) : sayWord(ROLES, role),
          ),
          " ",
          key === party.key.hex &&
            el("span", {class: "badge good"}, say("in this tab")),
        ),
        el(
          "div",
          {class: "row"},
          button("change", say("Edit…")),
          button("remove", say("Remove…")),
        ),
      ),
      el(
        "p",
        {class: "note"},
        say("Fingerprint {0}.", fingerprint(key)),
        " ",
        endText(until),
      ),
    );
  }

  function listShape() {
    const devices = party.keys.filter(isDevice);
    return el(
      "section",
      {key: "list", id: "devices", class: "stack"},
      el("h2", {tabindex: -1}, say("Devices of {0}", party.name)),
      devices.length > 0 && el("ul", {class: "rows"}, devices.map(deviceShape)),
      !devices.some(isManager) &&
        el(
          "p",
          {class: "note"},
          say(
            "Give one device the role manage. Then the company's own key can " +
              "stay in a safe.",
          ),
        ),
    );
  }

  const invitationShape = () =>
    el(
      "section",
      {key: "invite", id: "invite", class: "stack"},
      el("h2", {}, say("Add a device")),
      el(
        "p",
        {},
        say(
          "Let the new device scan this code, or open the link. It fills in " +
            "the unique name {0}, and gives no rights.",
          party.name,
        ),
      ),
      linkShape(
        invitationLink(party.name),
        say("The invitation"),
        INVITATION_PIXELS,
      ),
      field(
        N_("Then scan the code that the device shows, or paste its link here"),
        el("input", {
          name: "request",
          autocomplete: "off",
          oninput: ({target}) => target.value && takeRequest(target.value),
        }),
      ),
    );

  // A form has the view to itself, so no change of the list moves its button.
  function draw() {
    if (!isShown) return;
    fill(
      root,
      warning && el("p", {class: "message warn", role: "alert"}, warning()),
      task
        ? el("section", {key: "form"}, taskShape())
        : [listShape(), invitationShape(), profile.shape()],
    );
  }

  addDeviceSentences(party);
  desk.on("party", draw);
  desk.on("link", draw);
  desk.on("change", trial.renew);

  return {
    show({request}) {
      isShown = true;
      draw();
      if (request === undefined) return;
      history.replaceState(null, "", "#devices");
      takeRequest(request);
    },
    hide() {
      isShown = false;
      warning = null;
      trial.stop();
      profile.stop();
    },
  };
}
