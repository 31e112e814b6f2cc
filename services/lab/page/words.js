// Small texts that several parts of the laboratory share.
import {N_, say} from "./web.js";

export const signed = (value) => (value > 0 ? "+" : "") + value;

const ENGINES = {
  raft: N_("a leader"),
  pow: N_("mining"),
  bft: N_("voting"),
  etcd: N_("a shared log"),
};

export const engineName = (name) =>
  Object.hasOwn(ENGINES, name) ? `${name}: ${say(ENGINES[name])}` : name;
