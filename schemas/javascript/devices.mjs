// The devices of a company, and the text with which one asks to join
// (schemas/protocol.md, "Devices").
import {check, hex, must} from "./messages.mjs";
/** @import {Messages} from "#messages" */
/** @import {Device} from "./index.d.ts" */
/** @import {Identity} from "./keys.mjs" */

/** @type {Device["role"][]} */
const ROLES = [
  "removed",
  "manage",
  "book",
  "fly",
  "control",
  "replaced",
  "wired",
];
const REQUEST = /^(?:.*#join=)?([0-9a-f]{64})\.([0-9a-f]{128})\.(.*)$/;

/**
 * @param {Messages["record_key"]} record
 * @returns {Device}
 */
export const deviceOf = ({key, role, label, since, until}) => ({
  key: hex(key),
  role: ROLES[role],
  label,
  since: since ? new Date(since) : null,
  until: until ? new Date(until) : null,
});

/** @param {Device["role"]} role */
export function roleNumber(role) {
  must(
    ROLES.includes(role) && role !== "removed" && role !== "replaced",
    `role: ${String(role).slice(0, 60)}, not manage, book, fly, control or wired`,
  );
  return ROLES.indexOf(role);
}

/**
 * @param {Identity} identity
 * @param {string} company
 * @param {string} label
 */
export function writeRequest(identity, company, label) {
  check("op_add_device", {device: identity.key, label});
  must(
    typeof company === "string" && /^[\w-]{1,32}$/.test(company),
    `company: ${String(company).slice(0, 60)}, not a unique name of 1 to 32 ` +
      "letters, digits, _ or -",
  );

  const consent = identity.sign("consent", Buffer.from(company.toLowerCase()));
  const escaped = encodeURIComponent(label).replace(
    /[.!~*'()]/g,
    (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`,
  );
  return `${hex(identity.key)}.${hex(consent)}.${escaped}`;
}

/**
 * Return the fields of op_add_device that a request, or its link, has.
 * @param {string} text
 */
export function readRequest(text) {
  try {
    const [, device, consent, label] = REQUEST.exec(text.trim());
    return {
      device: Buffer.from(device, "hex"),
      consent: Buffer.from(consent, "hex"),
      label: decodeURIComponent(label),
    };
  } catch {
    throw new RangeError(
      "request: this is not a complete join request; copy all of it again",
    );
  }
}
