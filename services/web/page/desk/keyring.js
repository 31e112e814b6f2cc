// The view of the keys: make one, import one, forget one, and choose the one with
// which this tab signs. In a demo, it also offers the keys of the demo's parties.
import {control, failure, get} from "../common/api.js";
import {el, fill} from "../common/dom.js";
import {say} from "../common/words.js";
import {
  countOtherKeys,
  forgetKey,
  importKey,
  listKeys,
  makeKey,
} from "./keys.js";
import {errorText} from "./signing.js";

// The parties of run/cluster.sh
const DEMO = {operators: ["alice", "bob"], ports: ["haneda", "kansai", "naha"]};
const KEY_FILE_MAX = 4096; // bytes

// Return the party of a key. Its role is "none" until it is registered.
export const loadParty = async (key) => ({
  ...(await get("parties/" + key.hex)),
  key,
  hex: key.hex,
});

const registration = (hex) =>
  `perch-wallet register operator --name NAME --party ${hex}`;

// token: of a demo, or null. hasViews(party): the desk has something for it.
// choose(party): this tab signs with its key from now on; null: with none.
export function createKeyring(root, desk, {token, hasViews, choose}) {
  let parties = null,
    others = 0,
    network = null;
  let doomed = null; // the key whose warning is open
  let problem = null;
  let isShown = false,
    isBusy = false;
  const awaited = new Set(); // keys that were not registered

  async function load() {
    parties = await Promise.all((await listKeys(desk.ledger)).map(loadParty));
    others = token ? 0 : await countOtherKeys(desk.ledger);
    network = await desk.ledger.network();
    const registered = parties.find(
      (party) => awaited.has(party.hex) && hasViews(party),
    );
    awaited.clear();
    parties
      .filter(({role}) => role === "none")
      .forEach(({hex}) => awaited.add(hex));
    if (registered && !desk.party) choose(registered);
  }

  // Run one action at a time, and show its error.
  async function act(action) {
    if (isBusy) return;
    isBusy = true;
    problem = await action().then(
      () => null,
      (error) => error,
    );
    isBusy = false;
    draw();
  }

  const add = (getKey) =>
    act(async () => {
      const party = await loadParty(await getKey());
      await (hasViews(party) ? choose(party) : load());
    });

  const borrow = (name) =>
    add(async () =>
      importKey(desk.ledger, await control(token, "key", {a: name})),
    );

  function read(input) {
    const [file] = input.files;
    if (file)
      add(async () =>
        importKey(desk.ledger, await file.slice(0, KEY_FILE_MAX).text()),
      );
    input.value = "";
  }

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

  const forget = (party) =>
    act(async () => {
      await forgetKey(party.key);
      if (party.hex === desk.party?.hex) choose(null);
      await load();
      root.querySelector("#make-key").focus();
    });

  function warn(hex) {
    doomed = hex;
    draw();
  }

  const copy = (hex) =>
    act(async () => {
      await navigator.clipboard.writeText(hex);
      desk.notify(say("keys_copied"));
    });

  function partyShape(party) {
    const {hex, name, role} = party;
    const isUsed = hex === desk.party?.hex,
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
          name || say("keys_new"),
          " ",
          el(
            "span",
            {class: role === "none" ? "badge warn" : "badge"},
            say("role_" + role),
          ),
          " ",
          isUsed && el("span", {class: "badge good"}, say("keys_in_use")),
        ),
        el(
          "div",
          {class: "row"},
          hasViews(party) &&
            !isUsed &&
            el(
              "button",
              {key: "use", class: "use primary", onclick: () => choose(party)},
              say("keys_use"),
            ),
          el(
            "button",
            {key: "copy", onclick: () => copy(hex)},
            say("keys_copy"),
          ),
          el(
            "button",
            {
              key: "forget",
              class: "forget",
              "aria-expanded": isDoomed,
              onclick: () => warn(isDoomed ? null : hex),
            },
            say(isDoomed ? "keys_keep" : "keys_forget"),
          ),
        ),
      ),
      isDoomed &&
        el(
          "div",
          {key: "warning", class: "message bad stack"},
          el("p", {role: "alert"}, say("keys_forget_warning")),
          el(
            "button",
            {class: "danger", onclick: () => forget(party)},
            say("keys_forget_now"),
          ),
        ),
      el("code", {title: say("keys_public")}, hex),
      role === "none"
        ? [
            el("p", {}, say("keys_unregistered")),
            el("code", {}, registration(hex)),
          ]
        : !hasViews(party) && el("p", {}, say("keys_no_views")),
    );
  }

  const demoShape = () =>
    el(
      "section",
      {key: "demo", class: "stack"},
      el("h2", {}, say("keys_demo")),
      el("p", {}, say("keys_demo_note")),
      Object.entries(DEMO).map(([kind, names]) => [
        el("h3", {}, say("keys_demo_" + kind)),
        el(
          "div",
          {class: "people"},
          names.map((name) =>
            el(
              "button",
              {
                "data-party": name,
                class: kind === "operators" ? "primary" : null,
                onclick: () => borrow(name),
              },
              name,
            ),
          ),
        ),
      ]),
    );

  const resetShape = () =>
    el(
      "section",
      {key: "reset", class: "stack"},
      el("h2", {}, say("keys_reset")),
      el("p", {}, say("keys_reset_note")),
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

  const draw = () =>
    fill(
      root,
      problem &&
        el("p", {class: "message bad", role: "alert"}, errorText(problem)),
      desk.ledger.isReset() && resetShape(),
      token && demoShape(),
      el(
        "section",
        {key: "own", class: "stack"},
        el("h2", {}, say("keys_title")),
        el("p", {}, say("keys_note")),
        parties?.length > 0 &&
          el("ul", {class: "rows"}, parties.map(partyShape)),
        el(
          "div",
          {key: "new", class: "row"},
          el(
            "button",
            {id: "make-key", onclick: () => add(() => makeKey(desk.ledger))},
            say("keys_make"),
          ),
          el(
            "button",
            {onclick: () => root.querySelector("#key-file").click()},
            say("keys_import"),
          ),
          el("input", {
            id: "key-file",
            type: "file",
            hidden: true,
            onchange: ({target}) => read(target),
          }),
        ),
        others > 0 &&
          el("p", {key: "others", class: "note"}, say("keys_others", others)),
        network &&
          el(
            "p",
            {key: "network", class: "note"},
            say("keys_network", network.name, network.id),
          ),
      ),
    );

  function refresh() {
    load()
      .catch((error) => {
        problem = error;
      })
      .then(draw);
  }

  desk.on(
    "change",
    () => isShown && (!parties || awaited.size > 0) && refresh(),
  );
  return {
    show() {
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
