// Which stops and closures several pads share, so that one button can end them.
import {groupBy} from "../../common/lists.js";
/** @import {Closure, Pad, Stop} from "#openapi" */

/**
 * A stop or closure, and the names of the pads that have it.
 * @template Kept
 * @typedef {{pads: string[], record: Kept}} Group
 */

/**
 * Return each different record once.
 * @template Kept
 * @param {Pad[]} pads
 * @param {(pad: Pad) => Kept[]} recordsOf
 * @returns {Group<Kept>[]}
 */
function groupsOf(pads, recordsOf) {
  const all = pads.flatMap((pad) =>
    recordsOf(pad).map((record) => ({name: pad.name, record})),
  );
  return [...groupBy(all, ({record}) => JSON.stringify(record)).values()].map(
    (group) => ({pads: group.map(({name}) => name), record: group[0].record}),
  );
}

/**
 * True if no other group has the number of this group.
 * @param {Group<{number: number}>} group
 * @param {Group<{number: number}>[]} groups
 */
const ownsNumber = (group, groups) =>
  groups.every(
    (other) => other === group || other.record.number !== group.record.number,
  );

/**
 * Return the closures that several pads have. Different closures from before protocol
 * version 3 can share a number, and one button would end them all.
 * @param {Pad[]} pads
 * @param {(pad: Pad) => Closure[]} closuresOf
 * @returns {Group<Closure>[]}
 */
export const sharedClosures = (pads, closuresOf) =>
  groupsOf(pads, closuresOf).filter(
    (group, _, groups) => group.pads.length > 1 && ownsNumber(group, groups),
  );

/**
 * Return the stops that several pads have, with the `targets` of the operations that
 * release them. The target "" means all pads.
 *
 * A stop of all pads gives its number to the key's earlier stop of a pad, which keeps
 * its time. The person may still be on that pad, so it is not among the targets.
 * @param {Pad[]} pads
 * @returns {(Group<Stop> & {targets: string[]})[]}
 */
export const sharedStops = (pads) =>
  groupsOf(pads, ({stops}) => stops)
    .map((group, _, groups) => ({
      ...group,
      targets: ownsNumber(group, groups) ? [""] : group.pads,
    }))
    .filter((group) => group.pads.length > 1);

/**
 * Return the records of a pad that it does not share.
 * @template {{number: number}} Kept
 * @param {string} pad
 * @param {Kept[]} records
 * @param {Group<Kept>[]} shared
 * @returns {Kept[]}
 */
export const ownRecords = (pad, records, shared) =>
  records.filter(
    ({number}) =>
      !shared.some(
        ({pads, record}) => record.number === number && pads.includes(pad),
      ),
  );
