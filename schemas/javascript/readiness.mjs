// Send a controller's heartbeats, and read whether a port is ready
// (schemas/protocol.md, "Readiness and the lease").
//
// Neither is on the ledger, so both ask every voter, and count the answers.
import {randomBytes} from "node:crypto";
import {setTimeout as sleep} from "node:timers/promises";
import {NoAnswer, Refused} from "./errors.mjs";
import {check, hex, must} from "./messages.mjs";
import {PAUSE_MS, isFalse} from "./network.mjs";
/** @import {Fields} from "./codec.mjs" */
/** @import {Lease, Readiness} from "./index.d.ts" */
/** @import {Network, Question} from "./network.mjs" */

const STATES =
  "unknown ready silent ledger clock key disk pads waiting unlisted other".split(
    " ",
  );
const [UNKNOWN, READY, SILENT] = [0, 1, 2];
const [DECLINES, ASKS, SERVES] = [0, 1, 2]; // claims
const SENDER = 1; // a holder; higher ones are other controllers
const LEASE_MS = 12000; // a node counts 15 s; the rest is for the caller to stop
const STRAGGLER_MS = 250; // after a quorum, the other voters get so long
const FOLLOW_MS = 3000; // a search for new members delays a heartbeat so long
const NO_PORT = {port: "", state: UNKNOWN, standby: 0, second: 0};

/**
 * Ask all voters at once. The maps of the result are by key.
 * @template Answer
 * @param {Network} network
 * @param {Question<Answer>} question
 */
async function askVoters({members, genesis}, question) {
  const voters = [...members.nodes.values()].filter(
    ({key}) => members.weights.get(hex(key)) > 0,
  );
  /** @type {Map<string, Answer>} */
  const answers = new Map();
  /** @type {Map<string, Refused>} */
  const refusals = new Map();
  const problems = ["too few voters agree"];

  await new Promise((end, fail) => {
    const asked = voters.map(async (node) => {
      try {
        answers.set(hex(node.key), await question(node));
      } catch (error) {
        if (error instanceof Refused) refusals.set(hex(node.key), error);
        else if (!(error instanceof NoAnswer) && !isFalse(error)) throw error;
        problems.push(`${node.name}: ${error.message}`);
      }
      if (members.isQuorum([...answers.keys()]))
        setTimeout(end, STRAGGLER_MS).unref();
    });
    Promise.all(asked).then(end, fail);
  });
  const honest = Math.min(genesis.maxFaulty + 1, voters.length);
  return {answers, refusals, problems, honest};
}

// One controller of one port.
export class Heartbeats {
  #sequence = 0;
  #until = -Infinity;

  /**
   * @param {Network} network
   * @param {string} port
   */
  constructor(network, port) {
    this.network = network;
    this.fields = {port, controller: randomBytes(16)};
    check("heartbeat", this.fields);
  }

  /** @param {{state: number, standby: number, claim: number}} fields */
  #ask(fields) {
    const beat = {...this.fields, ...fields, sequence: ++this.#sequence};
    return askVoters(this.network, (node) =>
      this.network.links.ask(node, "heartbeat", "lease", beat),
    );
  }

  /**
   * @param {string} state
   * @param {boolean} standby
   * @returns {Promise<Lease>}
   */
  async send(state, standby) {
    const fields = {state: STATES.indexOf(state), standby: standby ? 1 : 0};
    must(
      fields.state >= READY,
      `state: ${state}, not ${STATES.slice(READY).join(", ")}`,
    );
    await this.network.follow(performance.now() + FOLLOW_MS).catch((error) => {
      // The known voters may still answer.
      if (!(error instanceof NoAnswer)) throw error;
    });

    const sentAt = performance.now(),
      claim = sentAt < this.#until ? SERVES : ASKS;
    const {answers, refusals, honest} = await this.#ask({...fields, claim});
    this.network.throwAgreed(refusals);
    const leases = [...answers.values()];
    const grants = [...answers.keys()].filter(
      (key) => answers.get(key).holder === SENDER,
    );

    const granted = this.network.members.isQuorum(grants);
    if (granted) this.#until = sentAt + LEASE_MS;
    // Otherwise, two controllers could each keep a minority for ever.
    else if (claim === ASKS && grants.length > 0)
      await this.#ask({...fields, claim: DECLINES});
    const others = leases.filter(({holder}) => holder > SENDER),
      ages = leases.map((each) => Number(each.other_age));
    return {
      granted,
      until: this.#until,
      taken: !granted && others.length >= honest,
      otherAgeMs: ages.length > 0 ? Math.min(...ages) : 0,
    };
  }
}

/**
 * Return the verdict of the voters' states, or null if they are too few.
 * @param {number[]} states
 * @param {number} honest
 */
function count(states, honest) {
  const known = states.map((each) => Math.min(each, STATES.length - 1));
  /** @param {number} state */
  const votes = (state) => known.filter((each) => each === state).length;
  const causes = known.filter((each) => each >= SILENT);
  if (votes(READY) >= honest) return READY;
  if (causes.length >= honest)
    return causes.sort((a, b) => votes(b) - votes(a) || b - a)[0];
  return states.length - causes.length >= honest ? UNKNOWN : null;
}

/** @param {{state: number}[]} ports */
const takeOffState = ([destination, alternate]) =>
  !destination || alternate?.state === READY ? READY : destination.state;

/**
 * @param {Network} network
 * @param {number} deadline
 * @param {Fields} query
 * @returns {Promise<Readiness>}
 */
export async function readReadiness(network, deadline, query) {
  check("readiness_query", query);
  for (;;) {
    await network.follow(deadline);
    const {answers, refusals, problems, honest} = await askVoters(
      network,
      (node) => network.links.ask(node, "readiness_query", "readiness", query),
    );
    const lists = [...answers.values()].map(({ports}) => ports);
    const firsts = lists.map(([first]) => first ?? NO_PORT);

    const states = firsts.map((each) => each.state);
    const state = count(states, honest),
      takeOff = count(lists.map(takeOffState), honest);
    if (state !== null && takeOff !== null)
      return {
        state: STATES[state],
        mustWait: takeOff !== READY,
        standby: firsts.filter((each) => each.standby).length >= honest,
        second: firsts.filter((each) => each.second).length >= honest,
      };

    network.throwAgreed(refusals);
    if (network.isOver(deadline)) throw new NoAnswer(problems.join("; "));
    await sleep(PAUSE_MS);
  }
}
