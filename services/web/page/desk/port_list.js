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
 * Return `ports` by name, which lacks a port whose last load has failed, and
 * need(names). Call that at each drawing, and with no names at the end.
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
    if (!ports.has(name) || !desk.isOnline) return age > AGAIN_MS;
    return index >= WATCHED_MAX && age > POLL_MS;
  }

  /** @param {string} name */
  async function load(name) {
    asked.set(name, performance.now());
    loading.add(name);
    const port = await loadPort(name).catch(/** @returns {null} */ () => null);
    loading.delete(name);

    const isSame =
      JSON.stringify(port ?? undefined) === JSON.stringify(ports.get(name));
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
