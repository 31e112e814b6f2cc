// A device's request to join a company, and the parts that the new device and its
// manager both see.
//
// A request is KEY.CONSENT.LABEL, as `perch-wallet request-device` prints it. It
// has no secret: the consent is the device's signature over the company's name.
import {el} from "../common/dom.js";
import {N_, say} from "../common/words.js";
import {copyText} from "./files.js";
import {recall, remember} from "./memory.js";
import {oldNetworkText} from "./party.js";
import {bind, byteCount, field, hasHidden, oneLine} from "./port/parts.js";
import {qrPath, qrShape} from "./qr.js";
import {hex, signAs} from "./wire.js";
/** @import {Child} from "../common/dom.js" */
/** @import {Key} from "./keys.js" */
/** @import {Desk} from "./main.js" */
/** @import {QrPath} from "./qr.js" */

/** @typedef {{key: string, consent: string, label: string}} JoinRequest */

const LABEL_BYTES = 64;
const NAME = /^[\w-]{1,32}$/;
const REQUEST = /(?:^|#join=)([0-9a-f]{64})\.([0-9a-f]{128})\.(\S*)$/i;
const QR_PIXELS = 320;

// ---- the request ----

/** @param {string} fragment */
const deskLink = (fragment) => new URL("./#" + fragment, location.href).href;

/**
 * Return the link that fills in a company's name on a new device.
 * @param {string} company
 * @returns {string}
 */
export const invitationLink = (company) => deskLink("keys?company=" + company);

/** @param {JoinRequest} request */
const requestLink = ({key, consent, label}) =>
  deskLink(`join=${key}.${consent}.${encodeURIComponent(label)}`);

/**
 * Read a request, or its link. Return null if it is neither.
 * @param {string} text
 * @returns {JoinRequest | null}
 */
export function readRequest(text) {
  const [, key, consent, label] = REQUEST.exec(text.trim()) ?? [];
  if (!key) return null;
  try {
    return {key: key.toLowerCase(), consent, label: decodeURIComponent(label)};
  } catch {
    return null;
  }
}

/**
 * Return the request that this browser has made with a key, or null.
 * @param {Key} key
 * @returns {(JoinRequest & {company: string}) | null}
 */
export const requestOf = (key) =>
  JSON.parse(recall("localStorage", "join " + key.hex));

/**
 * @param {Key} key
 * @param {string} company
 * @param {string} label
 */
async function makeRequest(key, company, label) {
  const name = new TextEncoder().encode(company.toLowerCase());
  const consent = hex(await signAs(key, "consent", name));
  const request = {key: key.hex, consent, label, company};
  remember("localStorage", "join " + key.hex, JSON.stringify(request));
}

// ---- parts for both sides ----

/**
 * Return the first 64 bits of a key, for people to compare.
 * @param {string} key
 * @returns {string}
 */
export const fingerprint = (key) => key.slice(0, 16).match(/.{4}/g).join(" ");

/**
 * Return why the ledger would not take a label, or null.
 * @param {string} label
 * @returns {string | null}
 */
export function labelProblem(label) {
  if (hasHidden(label))
    return say("A text has an invisible character. Type it again.");
  return byteCount(label) > LABEL_BYTES
    ? say(
        "The label is too long. Use at most 64 letters, or 21 Japanese " +
          "characters.",
      )
    : null;
}

/**
 * @param {Child} input
 * @returns {Child}
 */
export const labelShape = (input) => [
  field(N_("Label of the device"), input),
  el(
    "p",
    {key: "public", class: "note"},
    say(
      "The whole network can read the label, also after the device is " +
        "removed. Write “Pilot 2” rather than a full name.",
    ),
  ),
];

/**
 * Return a function that describes a link as a QR code, and as a text to copy.
 * @param {Desk} desk
 * @param {() => void} redraw
 * @returns {(link: string, label: string, pixels?: number) => Child}
 */
export function createLinkShape(desk, redraw) {
  /** @type {Map<string, QrPath | null>} */
  const paths = new Map(); // by link; null until the verifier is loaded

  /** @param {string} link */
  function pathOf(link) {
    if (!paths.has(link)) {
      paths.set(link, null);
      desk.ledger.module().then(
        (verifier) => {
          paths.set(link, qrPath(verifier, link));
          redraw();
        },
        () => paths.delete(link),
      );
    }
    return paths.get(link);
  }

  return (link, label, pixels = QR_PIXELS) => [
    pathOf(link) && qrShape(pathOf(link), pixels, label),
    el(
      "div",
      {key: "link", class: "row link"},
      el("input", {
        readonly: true,
        value: link,
        "aria-label": label,
        onfocus: ({target}) => target.select(),
      }),
      el(
        "button",
        {type: "button", onclick: () => copyText(desk, link)},
        say("Copy the link"),
      ),
    ),
  ];
}

// ---- the new device ----

/**
 * withKey(use): call use() with a key that is not enrolled, and show the result.
 * Return
 *   formShape()            the form that makes a request, or changes it
 *   requestShape(request, protocol)
 *   invite(company)        fill in the name
 * @param {Desk} desk
 * @param {() => void} redraw
 * @param {(use: (key: Key) => Promise<void>) => void} withKey
 */
export function createJoining(desk, redraw, withKey) {
  const values = {company: "", label: ""};
  const linkShape = createLinkShape(desk, redraw);
  /** @type {(() => string | null) | null} */
  let problem = null;

  /** @param {Event} event */
  function submit(event) {
    const company = values.company.normalize("NFKC").trim(),
      label = oneLine(values.label);
    event.preventDefault();
    problem = () =>
      NAME.test(company)
        ? labelProblem(label)
        : say(
            "Enter the company's unique name: up to 32 letters, digits, _ " +
              "and -. Its manager sees it under Devices.",
          );
    redraw();
    if (!problem()) withKey((key) => makeRequest(key, company, label));
  }

  function formShape() {
    const inputs = bind(values, redraw);
    return el(
      "section",
      {key: "join", id: "join", class: "stack"},
      el("h2", {}, say("Join a company")),
      el(
        "form",
        {class: "stack", onsubmit: submit},
        field(N_("The company's unique name"), inputs.text("company")),
        labelShape(inputs.text("label")),
        problem?.() &&
          el(
            "p",
            {key: "bad", class: "message warn", role: "alert"},
            problem(),
          ),
        el(
          "p",
          {key: "ask"},
          el("button", {class: "primary way-in"}, say("Ask to join")),
        ),
      ),
    );
  }

  /**
   * @param {JoinRequest & {company: string}} request
   * @param {number} protocol
   */
  const requestShape = (request, protocol) =>
    el(
      "section",
      {key: request.key, class: "stack join-request"},
      el(
        "h2",
        {tabindex: -1},
        say("Your request to join {0}", request.company),
      ),
      !desk.party && oldNetworkText({protocol})
        ? el("p", {class: "message bad"}, oldNetworkText({protocol}))
        : [
            el(
              "p",
              {},
              say(
                "Let a manager scan this code, or send the link. It has no " +
                  "secret. Then this page goes on by itself.",
              ),
            ),
            el(
              "p",
              {class: "fingerprint"},
              say("Fingerprint {0}", fingerprint(request.key)),
            ),
            linkShape(requestLink(request), say("The request to join")),
          ],
    );

  return {
    formShape,
    requestShape,
    /** @param {string} company */
    invite: (company) => (values.company = company),
  };
}
