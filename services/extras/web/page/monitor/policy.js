// Keeps the forbidden times and the proposals of a tab up to date. The server
// sends no events for them: a block shows when they have to be loaded again.
import {get, wait} from "../common/api.js";
import {named} from "../common/view.js";
/** @import {Block, Operation, Port} from "#openapi" */
/** @import {Query} from "../common/answers.d.ts" */
/** @import {ModelEvent, Proposals} from "../common/model.js" */

const MINUTE = 60 * 1000;
const BEFORE_MS = 15 * MINUTE; // the time line and the timetable reach back
const AHEAD_MS = 120 * MINUTE;
const RENEW_MS = 30 * MINUTE; // the timetable shows the next hour
const PAUSE_MS = 1000; // time between two loads
const PORTS_MAX = 16; // if more ports have changed, all are loaded
const CROWD_PAUSE_MS = 10000; // time until the next load after that

/**
 * Return the rules that forbid a time soon. which: the parameters that select
 * the ports.
 * @param {Query<"forbidden">} which
 */
async function getForbidden(which) {
  const from = Date.now() - BEFORE_MS;
  const query = {from, to: from + BEFORE_MS + AHEAD_MS, ...which};
  const rules = [];
  for (let next = ""; next !== null;) {
    const part = await get("forbidden", {...query, ...(next && {after: next})});
    rules.push(...part.rules);
    ({next} = part);
  }
  return rules;
}

/** @param {Operation} op */
const changesTimes = (op) =>
  op.code === "granted" &&
  [
    "set_port_rule",
    "set_hours",
    "set_holidays",
    "set_local_time",
    "set_location",
  ].includes(op.kind);

// Any operation of the authority may end a proposal. These frequent ones are
// never the authority's.
const OF_OTHERS = [
  "reserve",
  "reservation",
  "amend",
  "extend",
  "confirm",
  "request_clearance",
  "clear",
  "departed",
  "landed",
  "unused",
  "placed",
  "report_doubt",
  "end_doubts",
  "vacated",
  "report_weather",
];
/** @param {Operation} op */
const mayEndProposal = (op) => !OF_OTHERS.includes(op.kind);

/**
 * onEvent(type, data): a `forbidden` or `proposals` event for model.js. Return
 * a function that takes the events of stream.js.
 * @param {(...event: ModelEvent) => void} onEvent
 * @returns {(...event: ModelEvent) => void}
 */
export function followPolicy(onEvent) {
  /** @type {Port[]} */
  let shown = []; // the ports of the tab
  /** @type {Set<string>} */
  const ports = new Set(); // their times have changed
  let renewAt = Infinity; // time of the next load of all ports
  let blindAt = Infinity; // the same of everything, after skipped blocks
  let height = 0; // of the last block
  let hasNewProposals = false;
  /** @type {Proposals} */
  let proposals = {needed: 1, proposals: []};
  let isLoading = false;
  let isAsking = false; // for the proposals

  async function loadProposals() {
    hasNewProposals = false;
    const had = JSON.stringify(proposals);
    isAsking = true;
    const answer = await get("proposals");
    isAsking = false;
    proposals = {needed: answer.needed, proposals: answer.proposals};
    if (JSON.stringify(proposals) !== had)
      // history.js keeps each event
      onEvent("proposals", proposals);
  }

  async function loadForbidden() {
    const isAll = Date.now() >= renewAt || ports.size > PORTS_MAX;
    const changed = isAll ? [null] : [...ports];
    ports.clear();
    if (isAll) renewAt = Date.now() + RENEW_MS;
    for (const port of changed) {
      onEvent("forbidden", {
        port,
        rules:
          shown.length === 0
            ? []
            : await getForbidden(port ? {port} : named(shown)),
      });
    }
  }

  const isDue = () =>
    hasNewProposals || ports.size > 0 || Date.now() >= renewAt;

  async function load() {
    if (isLoading) return;
    isLoading = true;
    while (isDue()) {
      let pause = ports.size > PORTS_MAX ? CROWD_PAUSE_MS : PAUSE_MS;
      try {
        await loadForbidden();
        if (hasNewProposals) await loadProposals();
      } catch {
        renewAt = 0; // stream.js says that the server does not answer
        hasNewProposals = true;
        pause = 3 * PAUSE_MS;
      }
      await wait(pause);
    }
    isLoading = false;
  }

  /** @param {Block["transactions"][number]} tx */
  function takeTransaction(tx) {
    tx.ops
      .filter(changesTimes)
      .filter((op) => shown.some((port) => port.name === op.port))
      .forEach((op) => ports.add(op.port));
    // An answer that is on its way can have a proposal that this one ends.
    hasNewProposals ||=
      tx.code === "approvals" ||
      ((isAsking || proposals.proposals.length > 0) &&
        tx.ops.some(mayEndProposal));
  }

  return (...[type, data]) => {
    if (type === "start" && data.ports.as_of.hash !== "") {
      shown = data.ports.ports;
      renewAt = 0;
      ({height} = data.reservations.as_of);
      hasNewProposals = true;
      proposals = {needed: 0, proposals: []}; // the next answer is news
    } else if (type === "view") {
      shown = data.ports.ports;
      renewAt = 0;
    } else if (type === "block") {
      if (data.height !== height + 1 || data.changes === null)
        blindAt = Math.min(blindAt, Date.now() + CROWD_PAUSE_MS);
      ({height} = data);
      data.transactions.forEach(takeTransaction);
    }

    if (Date.now() >= blindAt) {
      blindAt = Infinity;
      renewAt = 0;
      hasNewProposals = true;
    }
    load(); // the nodes' reports come every second, so this renews, too
  };
}
