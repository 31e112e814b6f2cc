// The ports that a view shows, with their pads and readiness, kept up to date.
import {loadPort} from "../common/api.js";
import {watchTopics} from "./link.js";
/** @import {Port} from "#openapi" */
/** @import {Desk} from "./main.js" */

const WATCHED_MAX = 64; // the other ports are polled
const POLL_MS = 30000;
const AGAIN_MS = 2000; // after a failure, and without the stream
const LOADS_MAX = 4; // a browser has six connections

/**
 * @param {Port | undefined} port
 * @returns {Port | undefined}
 */
const doubted = (port) =>
  port?.readiness === "ready" ? {...port, readiness: "unknown"} : port;

/**
 * Return `ports` by name, and need(names). Call that at each drawing, and with no
 * names at the end. After a failed load, a port keeps its pads and so their
 * warnings, but it is no longer "ready".
 * @param {Desk} desk
 * @param {() => void} changed
 */
export function followPorts(desk, changed) {
  /** @type {Map<string, Port>} */
  const ports = new Map();
  /** @type {Map<string, number>} */
  const asked = new Map(); // the time of the last request; none: it is outdated
  /** @type {Set<string>} */
  const loading = new Set();
  /** @type {Set<string>} */
  const failed = new Set();
  /** @type {string[]} */
  let wanted = [];
  const watch = watchTopics((topics) => {
    topics.forEach((topic) => asked.delete(topic.slice("port/".length)));
    loadDue();
  });

  /**
   * @param {string} name
   * @param {number} index
   */
  function isDue(name, index) {
    const age = performance.now() - asked.get(name);
    if (loading.has(name)) return false;
    if (!asked.has(name)) return true;
    if (failed.has(name) || !desk.isOnline) return age > AGAIN_MS;
    return index >= WATCHED_MAX && age > POLL_MS;
  }

  /** @param {string} name */
  async function load(name) {
    asked.set(name, performance.now());
    loading.add(name);
    failed.delete(name);
    const port = await loadPort(name).catch(() => {
      failed.add(name);
      setTimeout(loadDue, 2 * AGAIN_MS); // a view may seldom draw
      return doubted(ports.get(name));
    });
    loading.delete(name);

    const isSame = JSON.stringify(port) === JSON.stringify(ports.get(name));
    if (port) ports.set(name, port);
    else ports.delete(name);
    loadDue();
    if (!isSame) changed();
  }

  function loadDue() {
    wanted
      .filter(isDue)
      .sort((a, b) => (asked.get(a) ?? 0) - (asked.get(b) ?? 0))
      .slice(0, LOADS_MAX - loading.size)
      .forEach(load);
  }

  /** @param {string[]} names */
  function need(names) {
    wanted = [...new Set(names)];
    watch(wanted.slice(0, WATCHED_MAX).map((name) => "port/" + name));
    loadDue();
  }

  return {ports, need};
}
