// The events of the last minutes, and the state at any moment of them.
//
// `base` is the state before the first event that is kept. A past state is
// computed from it, or from a later one that was saved on the way.
import {apply, copyState, emptyState} from "../common/model.js";
/** @import {KeptEvent, NetworkState} from "../common/model.js" */

/** @typedef {ReturnType<typeof createHistory>} EventHistory */

const KEEP_MS = 10 * 60 * 1000;
const EVENTS_MAX = 20000;
const SAVE_EACH = 1000; // events between two saved states

export function createHistory() {
  let base = emptyState();
  /** @type {KeptEvent[]} */
  let events = [];
  let first = 0; // index of the oldest event that is kept
  /** @type {{state: NetworkState, next: number} | null} */
  let cursor = null; // `next`: the index of its next event
  /** @type {Map<number, NetworkState>} */
  const saved = new Map(); // states by the index of their next event

  /** @param {number} now */
  function forget(now) {
    while (
      events.length - first > EVENTS_MAX ||
      events[first]?.at < now - KEEP_MS
    ) {
      saved.delete(first);
      apply(base, events[first++]);
    }
    if (first > EVENTS_MAX / 4) {
      events = events.slice(first);
      first = 0;
      cursor = null;
      saved.clear();
    }
  }

  /**
   * Return a copy of the last known state before an event.
   * @param {number} end
   */
  function nearest(end) {
    for (let i = end - (end % SAVE_EACH); i > first; i -= SAVE_EACH) {
      if (saved.has(i)) return {state: copyState(saved.get(i)), next: i};
    }
    return {state: copyState(base), next: first};
  }

  /**
   * Return the index of the first event after a moment.
   * @param {number} time
   */
  function after(time) {
    let low = first,
      high = events.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (events[middle].at <= time) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  return {
    /** @param {KeptEvent} event */
    add(event) {
      events.push(event);
      forget(event.at);
    },
    begin: () => events[first]?.at ?? 0,
    /**
     * Return the state at a moment. The next call changes it.
     * @param {number} time
     */
    at(time) {
      const end = after(time);
      if (!cursor || cursor.next > end || cursor.next < first)
        cursor = nearest(end);
      while (cursor.next < end) {
        apply(cursor.state, events[cursor.next++]);
        if (cursor.next % SAVE_EACH === 0)
          saved.set(cursor.next, copyState(cursor.state));
      }
      return cursor.state;
    },
    /**
     * Return the moment of the next change of a picture, or of the
     * last one before `time` (direction -1). Reports that change
     * nothing visible are skipped.
     * @param {number} time
     * @param {number} direction
     */
    step(time, direction) {
      let i = direction > 0 ? after(time) : after(time - 1) - 1;
      for (; i >= first && i < events.length; i += direction) {
        const {type, data} = events[i];
        if (
          type !== "status" &&
          type !== "network" &&
          (type !== "recent" || data.blocks.length > 0)
        )
          return events[i].at;
      }
      return null;
    },
  };
}
