// The form in which a manager sets the display name and the telephone number of a
// port or a company.
//
// One operation sets both values. So the form keeps only the fields that the user
// has changed, and takes the other one from the ledger as it is now. If a colleague
// changes a field that the user edits, the user must take that value first.
import {get} from "../common/api.js";
import {el} from "../common/dom.js";
import {isolated, learn, signedName} from "../common/names.js";
import {N_, number, say} from "../common/words.js";
import {createLoader} from "./port/loader.js";
import {
  byteCount,
  errorText,
  field,
  form,
  hasHidden,
  message,
  oneLine,
} from "./port/parts.js";
import {addSentences, createSigner, outdatedShape} from "./signing.js";
import {operation} from "./wire.js";
/** @import {Child} from "../common/dom.js" */
/** @import {Desk} from "./main.js" */
/** @import {Loader} from "./port/loader.js" */

/** @typedef {{display_name: string, telephone: string}} Values */

const PAUSE_MS = 500;
const NAME_BYTES_MAX = 128;
const TELEPHONE = /^(?=[+\d])\+?(?:[ -]*\d){3,15}[ -]*$/;
const TELEPHONE_MAX = 24;
/** @type {Record<keyof Values, string>} */
const LABELS = {
  display_name: N_("Display name"),
  telephone: N_("Telephone"),
};
const FIELDS = /** @type {(keyof Values)[]} */ (Object.keys(LABELS));

/** @param {Values} values */
const valueSentences = ({display_name: name, telephone}) => [
  name
    ? say("The display name is “{0}”.", isolated(name))
    : say("No display name is set."),
  telephone
    ? say("The telephone number is {0}.", telephone)
    : say("No telephone number is set."),
];

/**
 * Return a typed number in the ledger's form, as the wallet does: with narrow
 * digits, and with spaces for parentheses and dots.
 * @param {string} text
 * @returns {string}
 */
export const plainTelephone = (text) =>
  text
    .normalize("NFKC")
    .replace(/[\u2010-\u2015\u2212\u30fc]/g, "-")
    .replace(/(?<=\+.*)\(0\)/g, " ") // nobody dials the (0) of "+81 (0)3"
    .replace(/[ ().-]+/g, (gap) => (gap.includes("-") ? "-" : " "))
    .replace(/(?<=^[ -]?\+?)[ -]|[ -]$/g, "");

/**
 * Return what is wrong with the values, or null.
 * @param {Values} values
 * @returns {{name: keyof Values, text: string} | null}
 */
function faultOf({display_name: name, telephone}) {
  if (hasHidden(name))
    return {
      name: "display_name",
      text: say(
        "The name has an invisible character. Type it again, without emoji.",
      ),
    };
  if (byteCount(name) > NAME_BYTES_MAX)
    return {
      name: "display_name",
      text: say(
        "The name has {0} bytes, and the limit is 128. Shorten it: a Japanese " +
          "character has 3 bytes.",
        number(byteCount(name)),
      ),
    };
  return telephone &&
    (!TELEPHONE.test(telephone) || telephone.length > TELEPHONE_MAX)
    ? {
        name: "telephone",
        text: say("Give 3 to 15 digits, like +81-3-0000-0000."),
      }
    : null;
}

/**
 * redraw(): the view draws itself again. Return
 *   shape(): the section, for the view's drawing
 *   stop(): the view is hidden
 * @param {Desk} desk
 * @param {() => void} redraw
 */
export function createProfile(desk, redraw) {
  const [port] = desk.party.ports; // undefined: the party is an operator
  /** @type {Loader<Values>} */
  const loader = createLoader(redraw, PAUSE_MS);
  const signer = createSigner(desk, redraw);
  /** @type {Map<keyof Values, {typed: string, former: string}>} */
  const edits = new Map(); // former: the ledger's value that the user has seen
  const resets = {display_name: 0, telephone: 0}; // a new key empties a field
  let grants = 0; // an answer from before the last one has former values

  addSentences({
    describe_port: (op) => [
      say("Set the name and the number of {0}", signedName(op.port)),
      ...valueSentences(op),
    ],
    describe_party: (op) => [
      say("Set the name and the number of {0}", desk.party.name),
      ...valueSentences(op),
    ],
  });

  async function load() {
    const {display_name = null, telephone = null} =
      (port
        ? (await get("profiles", {port})).ports[0]
        : await get(`parties/${desk.party.key.hex}`)) ?? {};
    learn(port ? "port" : "operator", {
      name: port ?? desk.party.name,
      display_name,
      telephone,
    });
    return {display_name: display_name ?? "", telephone: telephone ?? ""};
  }

  /** @param {keyof Values} name */
  function reset(name) {
    edits.delete(name);
    resets[name]++;
  }

  /**
   * @param {keyof Values} name
   * @param {Values} present
   */
  function valueOf(name, present) {
    if (!edits.has(name)) return present[name];
    const text = oneLine(edits.get(name).typed);
    return name === "telephone" ? plainTelephone(text) || text : text;
  }

  /**
   * @param {keyof Values} name
   * @param {Values} present
   * @param {boolean} isWrong
   */
  const inputShape = (name, present, isWrong) =>
    field(
      LABELS[name],
      el("input", {
        key: resets[name],
        name,
        type: name === "telephone" ? "tel" : "text",
        dir: name === "telephone" ? "ltr" : "auto",
        autocomplete: "off",
        readonly: signer.isBusy(),
        value: edits.get(name)?.typed ?? present[name],
        "aria-invalid": isWrong ? true : null,
        "aria-describedby": isWrong ? "profile-problem" : null,
        oninput({target}) {
          const former = edits.get(name)?.former ?? present[name];
          edits.set(name, {typed: target.value, former});
          redraw();
        },
      }),
    );

  /**
   * @param {keyof Values} name
   * @param {Values} present
   */
  const conflictShape = (name, present) =>
    outdatedShape(
      say("Keep their change"),
      () => {
        reset(name);
        redraw();
      },
      el("p", {}, say(LABELS[name]), ": ", isolated(present[name] || "–")),
    );

  /** @param {Values} present */
  function formShape(present) {
    const values = {
      display_name: valueOf("display_name", present),
      telephone: valueOf("telephone", present),
    };
    const changed = FIELDS.filter((name) => values[name] !== present[name]);
    const conflict = changed.find(
      (name) => edits.get(name).former !== present[name],
    );
    const fault = faultOf(values);
    const ops = () => [
      port
        ? operation("describe_port", {port, ...values})
        : operation("describe_party", {party: new Uint8Array(), ...values}),
    ];

    return form(
      "profile",
      FIELDS.map((name) => inputShape(name, present, fault?.name === name)),
      el(
        "div",
        {id: "profile-problem", role: "status"},
        fault && message("warn", fault.text),
      ),
      conflict && !signer.isBusy() && conflictShape(conflict, present),
      (signer.isBusy() || (changed.length > 0 && !conflict && !fault)) &&
        signer.shape(signer.isBusy() ? [] : ops(), {
          label: say("Sign and change"),
          onSettled({state}) {
            if (state !== "granted") return;
            FIELDS.forEach(reset);
            grants++;
          },
        }),
    );
  }

  /** @returns {Child} */
  function shape() {
    const {data, error, isCurrent} = loader.get(String(grants), load);
    return el(
      "section",
      {key: "profile", id: "profile", class: "stack"},
      el("h2", {}, say("Name and telephone")),
      el(
        "p",
        {class: "note"},
        say(
          "The whole network can read both. The unique name stays {0}.",
          port ?? desk.party.name,
        ),
        " ",
        say(
          "For two languages, write the Latin name, a space, and the Japanese name.",
        ),
      ),
      error ? message("bad", errorText(error)) : isCurrent && formShape(data),
    );
  }

  desk.on("change", loader.renew);
  desk.on("link", loader.renew);
  return {shape, stop: loader.stop};
}
