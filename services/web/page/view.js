// The part of the ledger that a tab has: a few ports, and their reservations.
// A network can have thousands of ports and millions of reservations.
import {get, wait} from "./api.js";

export const PORTS_SHOWN = 32;
const MINUTE = 60 * 1000;
const AHEAD_MS = 120 * MINUTE;
const RENEW_MS = 30 * MINUTE; // the timetable shows the next hour
const PAUSE_MS = 200; // time between two loads, while somebody types
const AGAIN_MS = 3000; // the same after a failure, or if changes were left out

// Return the parameters of a request for these ports, which are neighbours.
export const rangeOf = (ports) =>
  ({first: ports[0].name, last: ports.at(-1).name});

const ask = (path, query) => get(path + "?" + new URLSearchParams(query));

// Return the ports' reservations: all if one answer has room for them, or else
// those that start before `horizon`. `as_of` is the block of the first answer.
// The events after that block bring the others up to date.
async function getReservations(ports) {
  const all = await ask("reservations", rangeOf(ports));
  if (!all.more)
    return all;

  const query = {...rangeOf(ports), to: Date.now() + AHEAD_MS};
  const near = await ask("reservations", query);
  for (let {next} = near; next;) {
    const part = await ask("reservations", {...query, after: next});
    near.reservations.push(...part.reservations);
    ({next} = part);
  }
  return {...near, horizon: query.to};
}

// Return {ports, reservations} of a search, which is {prefix, skip}.
async function getView(search) {
  const ports = {...await ask("ports", {...search, limit: PORTS_SHOWN}), search};
  return {ports, reservations: ports.ports.length > 0
    ? await getReservations(ports.ports)
    : {as_of: ports.as_of, reservations: []}};
}

// onView(data): a `view` event for model.js. Return
//   get(): load the view for a `start` event
//   look(search): show other ports
//   take(type, data): take the events that model.js gets
export function createView(onView) {
  let search = {prefix: "", skip: 0};
  let renewAt = Infinity;
  let starts = 0;
  let blocks = null; // those that came during a load; null: there is no load

  async function load() {
    const own = starts;
    renewAt = Date.now() + RENEW_MS;
    const view = await getView(search);
    const {height} = view.reservations.as_of;
    if (own === starts)
      onView({...view, blocks: blocks.filter((block) => block.height > height)});
  }

  async function renew() {
    while (!blocks && Date.now() >= renewAt) {
      blocks = [];
      await load().catch(() => {
        renewAt = Date.now() + AGAIN_MS; // stream.js says what is wrong
      });
      await wait(PAUSE_MS);
      blocks = null;
    }
  }

  function take(type, data) {
    if (type === "start") {
      starts++;
      const isOld = (data.ports.search ?? search) !== search;
      renewAt = isOld ? 0 : Date.now() + RENEW_MS;
    } else if (type === "block") {
      blocks?.push(data);
      if (data.changes_left_out > 0)
        renewAt = Math.min(renewAt, Date.now() + AGAIN_MS);
    }
    renew(); // the nodes' reports come every second
  }

  function look(wanted) {
    search = wanted;
    renewAt = 0;
    renew();
  }

  return {get: () => getView(search), look, take};
}
