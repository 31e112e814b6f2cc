// A stranger's first screen, and the view of the keys: make one, import one, forget
// one, and choose the one with which this tab signs. One way in is open: to join a
// company, or in a demo to borrow a key. The other ways are folded.
import {control, failure, wait} from "../common/api.js";
import {detailsShape, foldShape} from "../common/details.js";
import {el, fill} from "../common/dom.js";
import {operatorName, portName, watchNames} from "../common/names.js";
import {NC_, N_, say, sayWord} from "../common/words.js";
import {createJoining, fingerprint, requestOf} from "./join.js";
import {
  countOtherKeys,
  forgetKey,
  importKey,
  listKeys,
  makeKey,
} from "./keys.js";
import {createLasting} from "./lasting.js";
import {canSign, loadParty, retiredText} from "./party.js";
import {errorText} from "./signing.js";
/** @import {Answer} from "../common/answers.d.ts" */
/** @import {Failure} from "../common/api.js" */
/** @import {Key} from "./keys.js" */
/** @import {Desk, View} from "./main.js" */
/** @import {Party} from "./party.js" */

/**
 * Return the parties of run/cluster.sh.
 * @param {string} network its name
 */
const demoParties = (network) => ({
  operators: ["alice", "bob"],
  ports:
    network === "islands"
      ? ["fukue", "hisaka", "kabashima", "naru", "okuura"]
      : ["haneda", "kansai", "naha"],
});
const KEY_FILE_MAX = 4096; // bytes
const AWAIT_MS = 1000; // between two questions about a key that is not enrolled

/** @param {string} hex */
const registration = (hex) =>
  `perch-wallet register operator --name NAME --party ${hex}`;

const ROLES = {
  none: N_("not registered"),
  operator: N_("operator"),
  controller: N_("port"),
  authority: N_("authority"),
  observer: N_("observer"),
  node: N_("node"),
};

const STATES = {
  ended: NC_("device", "ended"),
  removed: NC_("device", "removed"),
  replaced: NC_("key", "replaced"),
  forgotten: NC_("key", "no longer valid"),
};

/** @param {Party} party */
const isWaiting = ({key_state: state}) =>
  state === "unknown" || state === "ended";

/** @param {Party} party */
const openRequestOf = ({key, key_state: state}) =>
  state === "unknown" ? requestOf(key) : null;

/** @param {Party} party */
const isNew = (party) => party.key_state === "unknown" && !openRequestOf(party);

/** @param {Party} party */
function titleOf(party) {
  if (canSign(party))
    return [party.name, party.device?.label].filter(Boolean).join(" · ");
  return isNew(party)
    ? say("New key")
    : requestOf(party.key)?.label || fingerprint(party.key.hex);
}

/** @param {Party} party */
function badgeShape(party) {
  if (retiredText(party))
    return el("span", {class: "badge"}, sayWord(STATES, party.key_state));
  return el(
    "span",
    {class: canSign(party) ? "badge" : "badge warn"},
    openRequestOf(party)
      ? say("waits for a manager")
      : sayWord(ROLES, party.role),
  );
}

/**
 * Explain what a key needs before the desk can use it.
 * @param {Party} party
 */
function adviceShape(party) {
  if (retiredText(party))
    return el("p", {class: "message warn"}, retiredText(party));
  if (canSign(party))
    return el(
      "p",
      {},
      say("The desk is for operators and ports. This key needs perch-wallet."),
    );
  return (
    isNew(party) &&
    el(
      "p",
      {},
      say(
        "Send the public key and your company's name to the network's authority. " +
          "This page continues when you are registered.",
      ),
    )
  );
}

const welcomeShape = () =>
  el(
    "p",
    {key: "welcome", id: "welcome"},
    say(
      "Perch books pads at drone ports, and clears your flights to take off and land.",
    ),
  );

/**
 * token: of a demo, or null. hasViews(party): the desk has something for it.
 * choose(party): this tab signs with its key from now on; null: with none.
 * @param {HTMLElement} root
 * @param {Desk} desk
 * @param {{token: string | null, hasViews: (party: Party) => boolean, choose:
 *   (party: Party | null) => void}} options
 * @returns {View}
 */
export function createKeyring(root, desk, {token, hasViews, choose}) {
  /** @type {Party[] | null} */
  let parties = null;
  let others = 0;
  /** @type {{id: string, name: string} | null} */
  let network = null;
  /** @type {string | null} */
  let doomed = null; // the key whose warning is open
  /** @type {Failure | null} */
  let problem = null;
  let isShown = false,
    isBusy = false;
  /** @type {Set<string>} */
  const awaited = new Set(); // keys that could not sign, but may soon
  const joining = createJoining(desk, () => draw(), askToJoin);
  const lasting = createLasting(() => draw());
  let isInvited = false,
    hasRequest = false; // the address has a request to join, for a manager

  /**
   * A demo hands out the keys of its own parties again.
   * @param {Party} party
   */
  const isAtStake = ({name, device}) =>
    !token ||
    Boolean(device) ||
    !Object.values(demoParties(network?.name)).flat().includes(name);

  async function load() {
    parties = await Promise.all((await listKeys(desk.ledger)).map(loadParty));
    others = token ? 0 : await countOtherKeys(desk.ledger);
    network = await desk.ledger.network();
    const registered = parties.find(
      (party) => awaited.has(party.key.hex) && hasViews(party),
    );
    awaited.clear();
    parties.filter(isWaiting).forEach(({key}) => awaited.add(key.hex));
    // A new device replaces the tab's key, unless that one is still in use.
    if (registered && !(desk.party && canSign(desk.party))) choose(registered);
  }

  /**
   * Run one action at a time, and show its error.
   * @param {() => Promise<unknown>} action
   */
  async function act(action) {
    if (isBusy) return;
    isBusy = true;
    problem = await action().then(
      /** @returns {null} */ () => null,
      (error) => error,
    );
    isBusy = false;
    draw();
    if (problem) root.scrollIntoView();
  }

  /** @param {() => Promise<Key>} getKey */
  const add = (getKey) =>
    act(async () => {
      const party = await loadParty(await getKey());
      if (isAtStake(party)) lasting.ask();
      await (hasViews(party) ? choose(party) : load());
      draw();
      root.querySelector(`[data-key="${party.key.hex}"] button`)?.focus();
    });

  /**
   * A corrected request keeps its key.
   * @param {(key: Key) => Promise<void>} use
   */
  function askToJoin(use) {
    act(async () => {
      await load();
      await use(
        parties.find(openRequestOf)?.key ?? (await makeKey(desk.ledger)),
      );
      lasting.ask();
      await load();
      draw();
      root.querySelector(".join-request h2")?.focus();
    });
  }

  /** @param {string} name */
  const borrow = (name) =>
    add(async () =>
      importKey(desk.ledger, await control(token, "key", {a: name})),
    );

  /** @param {HTMLInputElement} input */
  function read(input) {
    const [file] = input.files;
    if (file)
      add(async () =>
        importKey(desk.ledger, await file.slice(0, KEY_FILE_MAX).text()),
      );
    input.value = "";
  }

  /** @param {File} file */
  const trust = (file) =>
    act(async () => {
      await desk.ledger
        .trustMembers(new Uint8Array(await file.arrayBuffer()))
        .catch((error) => {
          throw error.isUnanswered || error.code === "storage"
            ? error
            : failure("members_file", error.message);
        });
      location.reload();
    });

  /** @param {Party} party */
  const forget = (party) =>
    act(async () => {
      await forgetKey(party.key);
      if (party.key.hex === desk.party?.key.hex) choose(null);
      await load();
      root.querySelector(".fold summary").focus();
    });

  /** @param {string} hex */
  function warn(hex) {
    doomed = hex;
    draw();
  }

  /** @param {string} hex */
  const copy = (hex) =>
    act(async () => {
      await navigator.clipboard.writeText(hex);
      desk.notify(() => say("The public key is copied."));
    });

  /** @param {Party} party */
  function partyShape(party) {
    const {hex} = party.key;
    const isUsed = hex === desk.party?.key.hex,
      isDoomed = hex === doomed;

    return el(
      "li",
      {key: hex, class: "stack", "data-key": hex},
      el(
        "div",
        {class: "bar"},
        el(
          "h3",
          {},
          titleOf(party),
          " ",
          badgeShape(party),
          " ",
          isUsed && el("span", {class: "badge"}, say("in this tab")),
        ),
        el(
          "div",
          {class: "row"},
          hasViews(party) &&
            !isUsed &&
            el(
              "button",
              {key: "use", class: "use primary", onclick: () => choose(party)},
              say("Use"),
            ),
          el(
            "button",
            {
              key: "copy",
              class: isNew(party) ? "primary" : null,
              onclick: () => copy(hex),
            },
            say("Copy the public key"),
          ),
          el(
            "button",
            {
              key: "forget",
              class: "forget",
              "aria-expanded": isDoomed,
              onclick: () => warn(isDoomed ? null : hex),
            },
            isDoomed ? say("Keep it") : say("Forget"),
          ),
        ),
      ),
      isDoomed &&
        el(
          "div",
          {key: "warning", class: "message warn stack"},
          el(
            "p",
            {role: "alert"},
            party.key_state === "own"
              ? say(
                  "This key cannot be recovered. Without its key file, only the " +
                    "authority can restore access to your reservations, by replacing the " +
                    "key.",
                )
              : say(
                  "This key cannot be recovered. Its company's flights stay as they are.",
                ),
          ),
          el(
            "button",
            {class: "danger", onclick: () => forget(party)},
            say("Forget it for ever"),
          ),
        ),
      !hasViews(party) && adviceShape(party),
      detailsShape(
        "key " + hex,
        el("p", {}, say("Public key")),
        el("code", {}, hex),
        isNew(party) && [
          el("p", {}, say("The authority's command")),
          el("code", {}, registration(hex)),
        ],
      ),
    );
  }

  /**
   * Only the islands' parties have display names from the start.
   * @param {string} kind
   * @param {string} name
   */
  function demoLabel(kind, name) {
    if (network?.name !== "islands") return name;
    return kind === "operators" ? operatorName(name) : portName(name);
  }

  function demoShape() {
    const {
      operators: [first, ...operators],
      ports,
    } = demoParties(network?.name);
    /** @param {string} name */
    const borrowing = (name) => ({
      "data-party": name,
      onclick: () => borrow(name),
    });
    /**
     * @param {string} title
     * @param {string} kind
     * @param {string[]} names
     */
    const people = (title, kind, names) =>
      el(
        "div",
        {class: "people choice"},
        el("p", {class: "note"}, title),
        names.map((name) =>
          el("button", borrowing(name), demoLabel(kind, name)),
        ),
      );

    return el(
      "section",
      {key: "demo", class: "stack"},
      el("h2", {}, say("Try the demo")),
      el(
        "button",
        {...borrowing(first), class: "primary way-in"},
        say("Book and fly as {0}", demoLabel("operators", first)),
      ),
      people(say("Or be another company"), "operators", operators),
      people(say("Or run a port"), "ports", ports),
    );
  }

  const resetShape = () =>
    el(
      "section",
      {key: "reset", class: "stack"},
      el("h2", {}, say("Confirm the reset")),
      el(
        "p",
        {},
        say(
          "If most nodes are lost, the authority can reset the network to " +
            "one node. No signature can prove a reset. Get this file from " +
            "the authority itself, not from this server: the nodes in the " +
            "file then decide what is cleared.",
        ),
      ),
      el(
        "label",
        {class: "field"},
        el("span", {}, "GENESIS.members"),
        el("input", {
          id: "members",
          type: "file",
          onchange: ({target}) => target.files[0] && trust(target.files[0]),
        }),
      ),
    );

  const keysShape = () =>
    el(
      "section",
      {key: "own", class: "stack"},
      el("h2", {}, say("Your keys")),
      el("ul", {class: "rows"}, parties.map(partyShape)),
    );

  const newKeyShape = () =>
    el(
      "section",
      {key: "new", class: "stack"},
      el("h2", {}, say("Use a company's or a port's own key")),
      el(
        "p",
        {},
        say("A key signs your bookings. It never leaves this browser."),
      ),
      el(
        "div",
        {class: "row"},
        el(
          "button",
          {id: "make-key", onclick: () => add(() => makeKey(desk.ledger))},
          say("Make a key"),
        ),
        el(
          "button",
          {onclick: () => root.querySelector("#key-file").click()},
          say("Import a key file"),
        ),
        el("input", {
          id: "key-file",
          type: "file",
          hidden: true,
          onchange: ({target}) => read(target),
        }),
      ),
    );

  const warningsShape = () => [
    problem &&
      el("p", {class: "message bad", role: "alert"}, errorText(problem)),
    desk.ledger.isReset() && resetShape(),
    hasRequest &&
      el(
        "p",
        {key: "request", id: "no-manager", class: "message warn"},
        say(
          "This link is a request to join a company. Only a key that manages " +
            "the company can confirm it: switch to such a key, or paste the link " +
            "on a device that has that key.",
        ),
      ),
    parties?.some(isAtStake) && lasting.shape(),
  ];

  const networkShape = () => [
    others > 0 &&
      el(
        "p",
        {key: "others", class: "note"},
        say(
          "This browser has keys for another network ({0}). If you have used " +
            "them here, the server has changed its network: ask its " +
            "administrator.",
          others,
        ),
      ),
    network &&
      detailsShape(
        "network",
        el(
          "p",
          {class: "note"},
          say("Network {0}, with the id {1}", network.name, network.id),
        ),
      ),
  ];

  function draw() {
    const hasKeys = parties?.length > 0,
      asking = parties?.filter(openRequestOf) ?? [];
    const isJoining =
      isInvited ||
      asking.length > 0 ||
      (!token && parties?.every((party) => retiredText(party)));
    fill(
      root,
      !desk.party && !parties?.some(isAtStake) && welcomeShape(),
      warningsShape(),
      asking.map((one) =>
        joining.requestShape(openRequestOf(one), one.protocol),
      ),
      isInvited && joining.formShape(),
      token && (network || problem) && demoShape(),
      hasKeys && keysShape(),
      isJoining && !isInvited && joining.formShape(),
      foldShape(
        "ways in",
        {kind: "fold", label: say("Other ways in")},
        newKeyShape(),
        !isJoining && joining.formShape(),
      ),
      networkShape(),
    );
  }

  async function refresh() {
    await load().catch((error) => {
      problem = error;
    });
    if (parties?.some(isAtStake)) lasting.ask();
    draw();
  }

  // A closed network gives no stream to a key that is not enrolled.
  async function poll() {
    for (; ; await wait(AWAIT_MS)) {
      if (isShown && !document.hidden && (!parties || awaited.size > 0))
        await load().then(draw, () => {});
    }
  }

  poll();
  watchNames(() => token && isShown && draw());
  desk.on("party", () => isShown && refresh());
  return {
    show({company, request}) {
      isInvited = company !== undefined;
      hasRequest = request !== undefined;
      if (isInvited) joining.invite(company);
      isShown = true;
      problem = doomed = null;
      draw();
      refresh();
    },
    hide() {
      isShown = false;
    },
  };
}
