// An aircraft's day as a row of the time line.
import {pairs} from "../../common/lists.js";
import {profileOf, shortName} from "../../common/names.js";
import {isGivenUp} from "../airborne.js";
import {flightStateText, listedState} from "../flight_card.js";
import {isOnPad, isPlanned, isUnfinished} from "../legs.js";
import {HOUR} from "../local.js";
import {isDropped, riskClass} from "./risks.js";
/** @import {Flight} from "../flight_list.js" */
/** @import {Band, Bar} from "../timeline.js" */
/** @import {Effect} from "./effect.js" */
/** @import {Risk} from "./risks.js" */

/** @param {{port: string}} leg */
const nameOf = ({port}) => shortName(profileOf("port", port) ?? {name: port});

/**
 * A flight lasts from the start of its take-off to that of its landing.
 * @param {{start?: number, end?: number}[]} legs
 */
const spanOf = ([first, second]) => ({
  start: first.start,
  end: Math.max(first.start, second?.start ?? first.end),
});

/**
 * @param {Flight} flight
 * @param {Risk[]} risks
 */
function moodOf(flight, risks) {
  const last = flight.legs.at(-1);
  if (isDropped(flight)) return risks.length > 0 ? "dropped" : "dropped done";
  if (!isUnfinished(last)) return "done";
  if (risks.length > 0) return riskClass(risks[0], flight);
  if (isOnPad(last)) return "done";
  return listedState(flight) === "under_way" ? "active" : "";
}

/**
 * @param {Flight} flight
 * @param {Risk[]} risks
 * @param {boolean} mayBook
 * @returns {Bar}
 */
export const barOf = (flight, risks, mayBook) => ({
  id: flight.id,
  ...spanOf(flight.legs),
  title: flight.legs.map(nameOf).join(" → "),
  state: [flightStateText(listedState(flight)), risks[0]?.text]
    .filter(Boolean)
    .join(" · "),
  mood: moodOf(flight, risks),
  canShift:
    mayBook && Boolean(flight.legs[0].aircraft) && flight.legs.every(isPlanned),
});

/**
 * Return the booked time on each pad, the name of each place, and the drafts.
 * @param {Flight[]} flights
 * @param {Effect[][]} drafts
 * @returns {Band[]}
 */
export const bandsOf = (flights, drafts) => [
  ...flights
    .filter((one) => !isDropped(one))
    .slice(0, 1)
    .map(
      /** @returns {Band} */ ({legs: [first]}) => ({
        kind: "origin",
        start: 0,
        end: first.start,
        text: `${nameOf(first)} ${first.pad}`,
      }),
    ),
  ...pairs([...flights.filter((one) => !isDropped(one)), null]).flatMap(
    /** @returns {Band[]} */ ([{legs}, next]) => {
      const {start, end, pad} = legs.at(-1),
        text = `${nameOf(legs.at(-1))} ${pad}`;
      const rest = {
        start: spanOf(legs).end,
        end: next?.legs[0].start ?? end + 3 * HOUR,
      };
      if (isGivenUp(legs.at(-1))) return [];
      return [
        {kind: "stay", start, end},
        {kind: "gap", ...rest, text},
      ];
    },
  ),
  ...drafts
    .filter(
      ([{old, start, aircraft}]) =>
        old?.start !== start || old.aircraft !== aircraft,
    )
    .map(
      /** @returns {Band} */ (halves) => ({
        kind:
          halves[0].old?.aircraft === halves[0].aircraft
            ? "draft shifted"
            : "draft",
        ...spanOf(halves),
      }),
    ),
];
