// Move many flights by the same time. This file has no DOM and no requests.
//
// The ledger checks each operation by itself. So the latest window moves first, and
// makes room for the one before it. A move to an earlier time goes the other way.
//
// A landing that holds its pad ends with the next take-off, whichever of the two has
// moved. So a turnaround has no gap between two transactions either.
import {groupBy, pairs} from "../../common/lists.js";
import {say} from "../../common/words.js";
import {DAY, HOUR, MINUTE, clockOf} from "../local.js";
import {
  firstEnd,
  isHeld,
  isOnPad,
  isPlanned,
  isSamePad,
  ownLength,
  whyUnheld,
} from "../turnaround.js";
import {noteText} from "../turnaround_view.js";
import {
  OPS_MAX,
  SIGNING_MS,
  about,
  emptyPlan,
  isLanding,
  isNight,
  stepsTo,
} from "./plan.js";
import {blockText, copyOf, overlap} from "./timetable.js";
/** @import {Period} from "../../common/api.js" */
/** @import {Row} from "../flight_list.js" */
/** @import {Plan} from "./plan.js" */
/** @import {Timetable} from "./timetable.js" */

/**
 * An aircraft's time on one pad: a landing, the next take-off, or both.
 * @typedef {object} Stay
 * @property {Row[]} rows
 * @property {string} pad
 * @property {boolean} isHeld
 * @property {number} [until] the new end of a landing that is not held throughout
 * @property {boolean} [leaps] its pad cannot be held from the old time to the new one
 */

/**
 * @typedef {object} Delay
 * @property {Row[][]} days for each aircraft of the fleet, its live rows in order of start
 * @property {Set<Row>} moving
 * @property {number} by ms; negative for an earlier time
 * @property {Timetable} timetable
 */

/** @typedef {Delay & {stays: Map<Row, Stay>}} Arranged */

const SEARCH_MS = 2 * HOUR; // so much longer may a proposed delay be
const MANY_ROWS = 200; // with more, that search takes larger steps

/**
 * Return an aircraft's flights from a time until the end of that working day,
 * which can be after midnight.
 * @param {Row[][]} flights in order of start
 * @param {Period} period
 * @returns {Row[][]}
 */
export function restOfDay(flights, {from, until}) {
  const later = flights.filter(([first]) => first.start >= from);
  const end = later.findIndex(
    ([first], i) =>
      first.start >= until &&
      (first.start >= from + DAY ||
        isNight(later[i - 1]?.at(-1) ?? {start: from}, first)),
  );
  return end < 0 ? later : later.slice(0, end);
}

/**
 * Return the stays of the moving rows, and those that may have to give way to them.
 * @param {Delay} delay
 * @param {Plan} plan
 */
function findStays({days, moving, by, timetable}, plan) {
  /** @type {Map<Row, Stay>} */
  const stays = new Map();
  const starts = [...moving].map(({start}) => start);
  const near = {
    start: Math.min(...starts) - Math.abs(by),
    end: Math.max(...starts) + DAY,
  };
  /** @param {Row} row */
  const counts = (row) => timetable.ports.has(row.port) && overlap(row, near);
  for (const row of days.flat().filter(counts))
    stays.set(row, {rows: [row], pad: row.pad, isHeld: false});

  for (const rows of days.flatMap(pairs)) {
    const [landing, takeOff] = rows;
    if (
      !rows.some(counts) ||
      !isLanding(landing) ||
      takeOff.movement !== "departure" ||
      !isSamePad(landing, takeOff)
    )
      continue;
    const wasHeld = isHeld(timetable, landing, takeOff);
    const waits = moving.has(takeOff) && !moving.has(landing);
    const why =
      wasHeld && by > 0 && waits && whyUnheld(landing, landing.end + by);
    if (why && why !== "parked")
      plan.warnings.push(about(takeOff, noteText(why, landing)));
    /** @type {Stay} */
    const stay = {rows, pad: landing.pad, isHeld: wasHeld && !why};
    if (why === "airborne" && landing.state === "confirmed")
      stay.until = Math.max(
        landing.end,
        Math.floor((Date.now() + HOUR) / MINUTE - 1) * MINUTE,
      );
    if (waits && !wasHeld)
      stay.until = Math.min(
        landing.end,
        takeOff.start + by - timetable.buffers(landing.port),
      );
    const end = stay.isHeld && waits ? landing.end + by : stay.until;
    if (end < landing.start + ownLength(landing) && !isOnPad(landing))
      plan.warnings.push(
        about(
          landing,
          say(
            "This landing's slot gets shorter: the aircraft must land by {0}.",
            clockOf(landing.port).time(end),
          ),
        ),
      );
    rows.forEach((row) => stays.set(row, stay));
  }
  return stays;
}

/**
 * Return a row as it is when these rows have moved.
 * @param {Arranged} delay
 * @param {Row} row
 * @param {Set<Row>} [moved]
 * @returns {Row}
 */
function movedRow({stays, by, moving}, row, moved = moving) {
  const stay = stays.get(row);
  const together = stay?.leaps ? [row] : (stay?.rows ?? []);
  if (!together.some((one) => moved.has(one))) return row;
  /** @param {Row} one */
  const shift = (one) => (moved.has(one) && moving.has(one) ? by : 0);
  return {
    ...row,
    pad: stay.pad,
    start: row.start + shift(row),
    end:
      stay.until && row === stay.rows[0]
        ? stay.until
        : row.end + shift(stay.isHeld ? together.at(-1) : row),
  };
}

/**
 * No leg may begin in the past, or reach one that stays where it is.
 * @param {Arranged} delay
 * @param {Plan} plan
 */
function checkTimes(delay, plan) {
  const {days, moving, by, timetable} = delay;
  for (const row of moving) {
    if (row.start + by < Date.now() + timetable.ports.get(row.port).lead)
      plan.obstacles.push(about(row, say("past, or too soon")));
  }
  for (const [a, b] of days.flatMap(pairs)) {
    if (moving.has(a) === moving.has(b) || a.pair === b.reservation) continue;
    const [before, after] = [a, b].map((row) => movedRow(delay, row));
    const least = firstEnd(a, b) + before.start - a.start;
    if (
      before.end > after.start ||
      before.end < least ||
      (before.end < a.end && a.state === "cleared")
    )
      plan.obstacles.push(
        about(b, say("The aircraft's previous leg would not have ended yet.")),
      );
  }
}

/**
 * @param {Delay} delay
 * @param {Stay} stay
 */
const isStill = ({moving}, {rows}) => !rows.some((row) => moving.has(row));

/**
 * Return the times in which a delayed aircraft probably stands on its pad without a
 * slot: before a take-off that was near, or after a landing that is not held.
 * @param {Arranged} delay
 */
const standsOf = ({moving, stays, by}) =>
  [...moving]
    .filter((row) => {
      const {
        rows: [first],
        isHeld,
      } = stays.get(row);
      const hasLanded =
        !moving.has(first) && (isOnPad(first) || !isNight(first, row));
      return (
        by > 0 &&
        row.movement === "departure" &&
        !isHeld &&
        (hasLanded || (first === row && row.start < Date.now() + HOUR))
      );
    })
    .map((row) => ({
      ...row,
      start: Math.max(row.start, stays.get(row).until ?? 0),
      end: row.start + by,
    }));

/**
 * Warn of each landing that meets such an aircraft. The timetable has no waiting
 * lists, so a pad that seems free gets a warning, too.
 * @param {Arranged} delay
 * @param {Plan} plan
 */
function warnOfStands(delay, plan) {
  const ids = new Set([...delay.stays.keys()].map((row) => row.reservation));
  const landings = copyOf(
    delay.timetable,
    ({leg}) => leg && leg.movement !== "departure" && !ids.has(leg.reservation),
  );
  for (const [row, {pad}] of delay.stays)
    if (row.movement !== "departure")
      landings.add({...movedRow(delay, row), pad});

  const stands = standsOf(delay);
  if (stands.length > 0)
    plan.warnings.push(
      say(
        "No slot holds the pad while these aircraft wait: {0}. Another company can get it, from the waiting list even at once.",
        [...new Set(stands.map(({aircraft}) => aircraft))].join(", "),
      ),
    );
  for (const stand of stands) {
    const block = landings.blocker(stand);
    if (block)
      plan.warnings.unshift(
        about(
          stand,
          say(
            "Carry the aircraft off the pad while it waits. {0}",
            blockText(stand, block),
          ),
        ),
      );
  }
}

/**
 * Keep each stay on its pad if that is free, or else find another pad. That must be
 * free before and after all moves, so that their order cannot matter. An aircraft
 * that is not delayed gives way only to one that cannot change its pad.
 * @param {Arranged} delay
 * @param {Plan} plan
 */
function choosePads(delay, plan) {
  const rows = [...delay.stays.keys()];
  const ids = new Set(rows.map((row) => row.reservation));
  const timetable = copyOf(
    delay.timetable,
    ({leg}) => !ids.has(leg?.reservation),
  );
  const placed = copyOf(timetable, () => false),
    stands = copyOf(placed);
  standsOf(delay).forEach(stands.add);
  /**
   * Before a take-off without a landing, the aircraft may stand on its pad already.
   * @param {Stay} stay
   */
  const canMove = ({rows}) =>
    rows[0].movement === "arrival" &&
    rows.every(isPlanned) &&
    rows[0].start >
      Date.now() + timetable.ports.get(rows[0].port).lead + SIGNING_MS;
  /**
   * A window that keeps its start needs from others only the time that it adds.
   * @param {Row} row
   */
  function blockerOf(row) {
    const window = movedRow(delay, row);
    const start = window.start === row.start ? row.end : window.start;
    return (
      placed.blocker(window) ??
      (start < window.end && timetable.blocker({...window, start}))
    );
  }
  /** @param {Stay} stay */
  const rank = (stay) => (!canMove(stay) ? 0 : isStill(delay, stay) ? 1 : 2);

  const blocked = [];
  for (const stay of [...new Set(delay.stays.values())].sort(
    (a, b) => rank(a) - rank(b),
  )) {
    const block = stay.rows.map(blockerOf).find(Boolean);
    const meets = stay.rows.some((row) => stands.blocker(movedRow(delay, row)));
    if (block || meets) blocked.push({stay, block});
    if (!block) stay.rows.forEach((row) => placed.add(movedRow(delay, row)));
  }

  rows.forEach(timetable.add);
  for (const {stay, block} of blocked) {
    const [first] = stay.rows;
    const spans = stay.rows.map((row) => movedRow(delay, row));
    const pad =
      canMove(stay) &&
      timetable
        .padsFor(spans[0], spans.length === 1)
        .find(
          (pad) =>
            !spans.some((span) =>
              [timetable, placed, stands].some(({blocker}) =>
                blocker({...span, pad}),
              ),
            ),
        );
    if (!pad) {
      if (block)
        plan.obstacles.push(about(stay.rows.at(-1), blockText(first, block)));
      continue;
    }
    stay.pad = pad;
    spans.forEach((span) => timetable.add({...span, pad}));
    plan.warnings.push(
      about(first, say("It gets pad {0} in place of {1}.", pad, first.pad)),
    );
  }
}

/**
 * Return a row with all the time between its old and its new window.
 * @param {Row} row
 * @param {number} by
 * @param {number} [gap] is added at both ends
 */
const wayOf = (row, by, gap = 0) => ({
  ...row,
  start: row.start + Math.min(0, by) - gap,
  end: row.end + Math.max(0, by) + gap,
});

/**
 * Return for each moving row those that must not move in a later transaction: its
 * other half, its aircraft's next row, and those in its way.
 * @param {Arranged} delay
 */
function findNeeds({days, moving, by, stays, timetable}) {
  const atPort = groupBy(stays.keys(), ({port}) => port);
  /** @type {Map<Row, Row[]>} */
  const needs = new Map();
  for (const rows of days) {
    rows.forEach((row, i) => {
      if (!moving.has(row)) return;
      const gap = timetable.buffers(row.port),
        group = timetable.groupOf(row);
      const way = wayOf(row, by, gap);
      const inTheWay = atPort
        .get(row.port)
        .filter((other) => overlap(way, other) && group.includes(other.pad))
        .flatMap((other) =>
          moving.has(other) ? other : stays.get(other).rows,
        );
      const half = rows.find(({reservation}) => reservation === row.pair);
      needs.set(
        row,
        [half, rows[i + Math.sign(by)], ...inTheWay].filter((one) =>
          moving.has(one),
        ),
      );
    });
  }
  return needs;
}

/**
 * Mark the stays that change their pad, or move past something that stays.
 * @param {Arranged} delay
 */
function markLeaps(delay) {
  const {stays, moving, by} = delay;
  const ids = new Set([...moving].map((row) => row.reservation));
  const fixed = copyOf(delay.timetable, ({leg}) => !ids.has(leg?.reservation));
  for (const [row, {pad}] of stays)
    if (pad !== row.pad || !moving.has(row))
      fixed.add({...movedRow(delay, row), pad});

  for (const stay of new Set(stays.values())) {
    const [landing, takeOff] = stay.rows;
    stay.leaps =
      moving.has(landing) &&
      moving.has(takeOff) &&
      (stay.pad !== landing.pad || Boolean(fixed.blocker(wayOf(landing, by))));
  }
}

/**
 * Cut the moves into transactions, between whole flights, where the pad can be held.
 * If more flights depend on each other than a transaction holds, leave a turnaround
 * unheld for a moment, or else cut between a take-off and its landing.
 * @param {Arranged} delay
 * @param {Plan} plan
 */
function cutBatches(delay, plan) {
  const {moving, by, stays} = delay,
    needs = findNeeds(delay);
  // Stays that only give way go first.
  const yielding = [...stays.keys()].filter(
    (row) => isStill(delay, stays.get(row)) && stays.get(row).pad !== row.pad,
  );
  yielding.forEach((row) => needs.set(row, stays.get(row).rows));
  /** @param {Row} row */
  const rank = (row) => Number(!yielding.includes(row));
  /** @param {Iterable<Row>} rows */
  const ordered = (rows) =>
    [...new Set(rows)].sort(
      (a, b) => rank(a) - rank(b) || (b.start - a.start) * by,
    );
  /** @param {Row[]} rows */
  const touched = (rows) => ordered(rows.flatMap((row) => stays.get(row).rows));

  /** @type {Set<Row>} */
  const taken = new Set();
  /** @type {Row[][]} */
  const parts = [[]];
  /** @param {Row} row */
  const tiedTo = (row) => [
    ...needs.get(row),
    ...(stays.get(row).leaps ? stays.get(row).rows : []),
  ];
  /**
   * Return a row with all that it needs, or null if that is too much.
   * @param {Row} row
   * @param {(row: Row) => Row[]} needsOf
   */
  function groupOf(row, needsOf) {
    const whole = new Set([row]);
    for (const one of whole) {
      if (whole.size > OPS_MAX) return null;
      needsOf(one).forEach((other) => taken.has(other) || whole.add(other));
    }
    return touched([...whole]).length > OPS_MAX ? null : [...whole];
  }

  for (const row of ordered([...yielding, ...moving])) {
    if (taken.has(row)) continue;
    const group = groupOf(row, tiedTo) ??
      groupOf(row, (one) => needs.get(one)) ?? [row];
    if (touched([...parts.at(-1), ...group]).length > OPS_MAX) parts.push([]);
    parts.at(-1).push(...group);
    group.forEach((one) => taken.add(one));
  }

  const present = new Map([...stays.keys()].map((row) => [row, row]));
  taken.clear();
  for (const part of parts) {
    part.forEach((row) => taken.add(row));
    const steps = touched(part).flatMap((row) => {
      const old = present.get(row),
        next = movedRow(delay, row, taken);
      const made = stepsTo(old, next);
      present.set(row, {...next, version: old.version + made.length});
      return made;
    });
    const moves = part
      .filter(rank)
      .map(({reservation, start}) => ({reservation, start}));
    plan.batches.push({steps, purpose: {moves, by}});
  }

  const steps = new Map(
    parts.flatMap((part, i) => part.map((row) => [row, i])),
  );
  if (
    [...steps].some(([row, i]) => tiedTo(row).some((one) => steps.get(one) > i))
  )
    plan.warnings.push(
      say(
        "The pads are so full that some flights or turnarounds move in two " +
          "steps. Keep this page open until the last step.",
      ),
    );
}

/** @param {Delay} delay */
function arrange(delay) {
  const plan = emptyPlan();
  const arranged = {...delay, stays: findStays(delay, plan)};
  checkTimes(arranged, plan);
  if (plan.obstacles.length === 0) choosePads(arranged, plan);
  return {plan, arranged};
}

/**
 * @param {Delay} delay
 * @returns {Plan}
 */
export function planDelay(delay) {
  const {plan, arranged} = arrange(delay);
  if (plan.obstacles.length === 0) {
    warnOfStands(arranged, plan);
    markLeaps(arranged);
    if (delay.moving.size > 0) cutBatches(arranged, plan);
    return plan;
  }

  const last = delay.by > 0 ? delay.by + SEARCH_MS : 0;
  const step = delay.moving.size > MANY_ROWS ? 5 * MINUTE : MINUTE;
  for (let by = delay.by + step; by < last && !plan.better; by += step)
    if (arrange({...delay, by}).plan.obstacles.length === 0) plan.better = by;
  return plan;
}
