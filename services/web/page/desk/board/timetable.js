// The times in which pads are taken, so that a plan of many flights needs no request
// for each. This is the server's word, and only helps to choose: a dry run follows.
import {failure, loadPorts} from "../../common/api.js";
import {operatorName, portName} from "../../common/names.js";
import {NC_, ownerWords, say} from "../../common/words.js";
import {loadDay} from "../book_day.js";
import {DAY, HOUR, clockOf, loadClock} from "../local.js";
import {isOnPad} from "../turnaround.js";
/** @import {Port} from "#openapi" */
/** @import {Day} from "../book_day.js" */
/** @import {Leg, Slot} from "../turnaround.js" */

/** @typedef {Slot & {port: string, pad: string, aircraft?: string}} Window */

/**
 * A time in which a pad cannot be booked: a reservation with its buffers, or a
 * closure or rule with its words.
 * @typedef {Slot & {leg?: Leg, why?: string}} Block
 */

/** @typedef {ReturnType<typeof timetableOf>} Timetable */

export const HORIZON_MS = 30 * DAY; // the ledger grants nothing later
const REST_MS = 12 * HOUR; // so long, an aircraft may stand on a pad without a slot
const AT_ONCE = 4; // days that are loaded together

/**
 * @param {Slot} a
 * @param {Slot} b
 * @returns {boolean}
 */
export const overlap = (a, b) => a.start < b.end && b.start < a.end;

/**
 * Say why a window is not free.
 * @param {Window} window
 * @param {Block} block
 * @returns {string}
 */
export const blockText = ({port, pad}, {leg, why}) =>
  leg
    ? say(
        "{0} has {1}, pad {2}: {3}",
        [operatorName(leg.operator), leg.aircraft].filter(Boolean).join(" ") ||
          say("Somebody"),
        portName(port),
        leg.pad,
        clockOf(port).span(leg.start, leg.end),
      )
    : `${say("{0}, pad {1}", portName(port), pad)}: ${why}`;

/**
 * @param {Map<string, Port>} ports
 * @param {Map<string, Block[]>} blocks by port and pad
 */
function timetableOf(ports, blocks) {
  /** @param {{port: string, pad: string}} place */
  const blocksAt = ({port, pad}) => blocks.get(port + "/" + pad) ?? [];
  /** @param {string} port */
  const buffers = (port) => ports.get(port).before + ports.get(port).after;

  /**
   * Return the pads that share an approach with this pad, and the pad itself.
   * @param {Window} window
   */
  function groupOf({port, pad}) {
    const {pads} = ports.get(port);
    const group = pads.find(({name}) => name === pad)?.group ?? pad;
    return pads
      .filter((other) => (other.group ?? other.name) === group)
      .map(({name}) => name);
  }

  /** @param {Leg} leg */
  function add(leg) {
    const gap = buffers(leg.port);
    const block = {start: leg.start - gap, end: leg.end + gap, leg};
    for (const pad of groupOf(leg)) blocksAt({port: leg.port, pad}).push(block);
  }

  /**
   * Return what is in a window's way. The aircraft's own legs give way.
   * @param {Window} window
   */
  const blocker = (window) =>
    blocksAt(window).find(
      (block) =>
        overlap(block, window) &&
        !(window.aircraft && block.leg?.aircraft === window.aircraft),
    );

  /**
   * Count the signs that two aircraft meet on a pad that the ledger has as free.
   * @param {Window} window
   * @param {boolean} stays the aircraft has no later take-off from there
   */
  function crowding(window, stays) {
    const near = {start: window.start - REST_MS, end: window.end + REST_MS};
    const legs = blocksAt(window)
      .map(({leg}) => leg)
      .filter((leg) => leg?.pad === window.pad && overlap(leg, near))
      .filter(({aircraft}) => aircraft !== window.aircraft)
      .sort((a, b) => a.start - b.start);
    const before = legs.findLast(({start}) => start < window.start),
      after = legs.find(({start}) => start >= window.start);
    return [
      before && (before.movement === "arrival" || isOnPad(before)),
      after && (stays || after.movement === "departure"),
    ].filter(Boolean).length;
  }

  /**
   * Return a port's pads: the window's own first, then the least crowded.
   * @param {Window} window
   * @param {boolean} [stays]
   */
  const padsFor = (window, stays = false) =>
    ports
      .get(window.port)
      .pads.map(({name: pad}) => ({
        pad,
        rank: pad === window.pad ? -1 : crowding({...window, pad}, stays),
      }))
      .sort((a, b) => a.rank - b.rank)
      .map(({pad}) => pad);

  return {
    ports,
    blocks,
    buffers,
    groupOf,
    add,
    blocker,
    padsFor,
  };
}

/**
 * Return a copy with the blocks that pass a test.
 * @param {Timetable} timetable
 * @param {(block: Block) => boolean} [keeps]
 * @returns {Timetable}
 */
export const copyOf = ({ports, blocks}, keeps = () => true) =>
  timetableOf(
    ports,
    new Map([...blocks].map(([place, list]) => [place, list.filter(keeps)])),
  );

/**
 * @param {Port} port
 * @param {Day[]} days
 * @returns {[string, Block[]][]}
 */
const closedTimes = (port, days) =>
  port.pads.map((pad) => [
    port.name + "/" + pad.name,
    [
      {
        times:
          pad.open || pad.closures.some(({until}) => until > Date.now())
            ? pad.closures
            : [{from: 0, until: Infinity}],
        why: say(NC_("pad", "closed")),
      },
      {
        times: days
          .filter((day) => day.port === port && day.known < day.until)
          .map(({known, until}) => ({from: known, until})),
        why: say("too many reservations to show"),
      },
      ...days
        .flatMap((day) => (day.port === port ? day.rules : []))
        .filter((rule) => ["", pad.name].includes(rule.pad))
        .map((rule) => ({...rule, why: ownerWords(rule) || rule.name})),
    ].flatMap(({times, why}) =>
      times.map(({from, until}) => ({start: from, end: until, why})),
    ),
  ]);

/**
 * Load the timetable, and the ports' clocks, for a day around each of these times.
 * @param {{port: string, start: number}[]} moments
 * @returns {Promise<Timetable>}
 */
export async function loadTimetable(moments) {
  const found = await loadPorts(moments.map(({port}) => port));
  const ports = new Map(found.map((port) => [port.name, port]));
  const missing = moments.find(({port}) => !ports.has(port));
  if (missing)
    throw failure("not_found", say("No port has the name {0}.", missing.port));
  await Promise.all([...ports.keys()].map(loadClock));

  /** @type {Map<string, () => Promise<Day>>} */
  const wanted = new Map();
  for (const {port, start} of moments) {
    for (const shift of [-DAY, 0, DAY]) {
      const from = Math.floor(start / DAY) * DAY + shift;
      if (from + DAY > Date.now() && from < Date.now() + HORIZON_MS)
        wanted.set(port + "/" + from, () =>
          loadDay(ports.get(port), {from, until: from + DAY}),
        );
    }
  }
  /** @type {Day[]} */
  const days = [];
  for (const loads = [...wanted.values()]; loads.length > 0;)
    days.push(
      ...(await Promise.all(loads.splice(0, AT_ONCE).map((load) => load()))),
    );

  const closed = new Map(found.flatMap((port) => closedTimes(port, days)));
  const timetable = timetableOf(ports, closed);
  const rows = days.flatMap(({taken}) => taken);
  rows.filter(({state}) => state !== "waitlisted").forEach(timetable.add);
  return timetable;
}
