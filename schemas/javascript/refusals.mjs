// Choose the message that names the cause of a refusal. refusals.json is generated
// from the table that the wallet and the desk use.
import {hex, sentence} from "./messages.mjs";
import json from "./refusals.json" with {type: "json"};
/** @import {Fields} from "./codec.mjs" */

/**
 * A code, its conditions, and the message in English and in Japanese.
 * @typedef {[string, Record<string, string[] | null>, string, string]} Message
 */

const {signers, messages} =
  /** @type {{signers: Record<string, string>, messages: Message[]}} */ (
    /** @type {unknown} */ (json)
  );
const PLACEHOLDER = /\{(\w+)\}/g;

/**
 * Translate a message without values. An unknown text stays English.
 * @param {string} text
 */
export const japaneseOf = (text) =>
  messages.find(([, , english]) => english === text)?.[3] ?? text;

/**
 * Return the message in English and in Japanese.
 * @param {string} code
 * @param {string} operation
 * @param {Fields} values the fields of the operation and of its receipt's details
 * @returns {[string, string]}
 */
export function explain(code, operation, values) {
  /** @type {Record<string, string>} */
  const facts = {op: operation, signers: signers[operation] ?? ""};
  for (const [name, value] of Object.entries(values))
    facts[name] = value instanceof Uint8Array ? hex(value) : String(value);

  const found = messages.find(
    ([word, conditions, english]) =>
      word === code &&
      [...english.matchAll(PLACEHOLDER)].every(([, name]) => facts[name]) &&
      Object.entries(conditions).every(
        ([name, choices]) =>
          name in facts && (choices?.includes(facts[name]) ?? true),
      ),
  );
  if (!found) return [sentence(code), sentence(code)];

  const [, , english, japanese] = found;
  return [
    english.replace(PLACEHOLDER, (_, name) => facts[name]),
    japanese.replace(
      PLACEHOLDER,
      (_, name) => facts[`${name}_ja`] || facts[name],
    ),
  ];
}
