// Small texts that several parts of the laboratory share.
import {N_, say} from "./web.js";

/**
 * @param {number} value
 * @returns {string}
 */
export const signed = (value) => (value > 0 ? "+" : "") + value;

/** @type {Record<string, string>} */
const ENGINES = {
  raft: N_("a leader"),
  pow: N_("mining"),
  bft: N_("voting"),
  etcd: N_("a shared log"),
};

/**
 * @param {string} name
 * @returns {string}
 */
export const engineName = (name) =>
  Object.hasOwn(ENGINES, name) ? `${name}: ${say(ENGINES[name])}` : name;
