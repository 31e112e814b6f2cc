// Tests which setbacks still need the dispatcher: the alarm and the board's lists show these.
//
// test: ci
import assert from "node:assert/strict";
import test from "node:test";
import {load} from "../../../support/extras/desk_module.mjs";

const {HOUR, clockOf} = await load("local", {});
const {isUrgent, setbackKey, unsettledFlights} = await load("setbacks", {
  ...(await load("airborne", {})),
  ...(await load("legs", {HOUR, clockOf})),
  N_: (text) => text,
  isLive: ({state}) => ["confirmed", "cleared"].includes(state),
  isVacated: () => false,
});

const MONDAY = Date.UTC(2027, 0, 4);
const LOSS = 10; // the block in which flights are lost
const at = (hours) => MONDAY + hours * HOUR;

// Return a flight of JA1 from haneda to naha. Its take-off is so many hours after
// Monday's midnight. `both` and `landing` replace fields of its rows.
function flight(hours, booked_in, both = {}, landing = {}) {
  const row = {
    aircraft: "JA1",
    pad: "A",
    state: "confirmed",
    booked_in,
    granted_in: booked_in,
    change: {height: booked_in},
    ...both,
  };
  const slot = (from) => ({start: at(from), end: at(from + 0.1)});
  return {
    id: `${hours} ${booked_in}`,
    legs: [
      {...row, port: "haneda", movement: "departure", ...slot(hours)},
      {
        ...row,
        port: "naha",
        movement: "arrival",
        ...slot(hours + 0.25),
        ...landing,
      },
    ],
  };
}

// Give both halves a setback, and then the fields of `later`.
function hit({id, legs}, setback, later) {
  return {
    id,
    legs: legs.map((leg) => {
      const change = {...leg, height: LOSS, from: "confirmed", ...setback};
      return {...leg, state: setback.to, change, setback: change, ...later};
    }),
  };
}

const lose = (one, height = LOSS) => hit(one, {to: "revoked", height});
const [MORNING, AFTERNOON] = [lose(flight(9, 1)), lose(flight(15, 1))];
const WITH_ALTERNATE = lose(flight(9, 1, {}, {alternate_port: "kansai"}));
const MOVE = {to: "confirmed", moved: true};
const WITHDRAWAL = {from: "cleared", to: "confirmed"};
const NEXT = {change: {height: 11}};

// The flights, the take-offs of those that are unsettled, and the circumstances. By
// default, it is 08:00 on Monday, no port is closed, and nothing is dismissed.
const CASES = {
  "a loss": [[MORNING], [9]],
  "a loss of last week": [[MORNING], [9], {now: 200}],
  "a dismissed loss": [[MORNING, AFTERNOON], [15], {dismissed: [MORNING]}],
  "a flight that its operator has cancelled": [
    [flight(9, 1, {state: "cancelled"})],
    [],
  ],

  // No row shows which program has booked a flight.
  "a rebooking for the same time": [[MORNING, flight(9, 11)], []],
  "a rebooking with the wallet, for a later time": [
    [MORNING, flight(13, 11)],
    [],
  ],
  "a rebooking for an earlier time": [[flight(12, 11), AFTERNOON], []],
  "a rebooking for just after midnight": [
    [lose(flight(23, 1)), flight(25, 11)],
    [],
  ],
  "a rebooking of a flight in the small hours": [
    [lose(flight(1, 1)), flight(8, 11)],
    [],
    {now: 0},
  ],
  "a rebooking that is flown": [
    [MORNING, flight(10, 11, {state: "released"})],
    [],
  ],
  "a rebooking that is cancelled": [
    [MORNING, flight(10, 11, {state: "cancelled"})],
    [],
  ],
  "a rebooking that is lost in turn": [
    [MORNING, lose(flight(10, 11), 12)],
    [10],
  ],
  "a second rebooking": [
    [MORNING, lose(flight(10, 11), 12), flight(11, 13)],
    [],
  ],
  "a rebooking that a spare takes over": [
    [MORNING, flight(10, 11, {aircraft: "JA2", reassigned_in: 12})],
    [],
  ],
  "a rebooking that is diverted": [
    [
      WITH_ALTERNATE,
      flight(10, 11, {cleared_in: 12}, {port: "kansai", granted_in: 13}),
    ],
    [],
  ],

  "a flight that was booked before the loss": [[MORNING, flight(10, 2)], [9]],
  "another aircraft": [[MORNING, flight(10, 11, {aircraft: "JA2"})], [9]],
  "another destination": [[MORNING, flight(10, 11, {}, {port: "kansai"})], [9]],
  "a flight to the alternate": [
    [WITH_ALTERNATE, flight(10, 11, {}, {port: "kansai"})],
    [9],
  ],

  "two losses, and the rebooking of the first": [
    [MORNING, flight(10, 11), AFTERNOON],
    [15],
  ],
  "two losses, and the rebooking of the second": [
    [MORNING, AFTERNOON, flight(16, 11)],
    [9],
  ],
  "two losses, and two rebookings": [
    [MORNING, AFTERNOON, flight(16, 11), flight(17, 11)],
    [],
  ],
  "a dismissed loss takes no rebooking": [
    [MORNING, AFTERNOON, flight(16, 11)],
    [],
    {dismissed: [AFTERNOON]},
  ],

  "the next day's flight": [[AFTERNOON, flight(24 + 9, 11)], [15]],
  "the previous day's flight": [
    [flight(15, 11), lose(flight(24 + 9, 1))],
    [24 + 9],
  ],
  "daily repeats": [[MORNING, flight(24 + 9, 11), flight(48 + 9, 11)], [9]],
  "daily repeats, on their days": [
    [MORNING, flight(24 + 9, 11), flight(48 + 9, 11)],
    [9],
    {now: 60},
  ],
  "the repeat of another flight of that day": [
    [flight(9, 1), AFTERNOON, flight(24 + 9, 11)],
    [15],
    {now: 30},
  ],
  "the rebooking of the next day's loss": [
    [AFTERNOON, lose(flight(24 + 9, 1)), flight(24 + 10, 11)],
    [15],
    {now: 30},
  ],
  "a rebooking after a closure that lasts overnight": [
    [AFTERNOON, flight(24 + 6, 11)],
    [],
    {reopens: 24 + 6},
  ],
  "the next day's flight, after a short closure": [
    [AFTERNOON, flight(24 + 6, 11)],
    [15],
    {reopens: 16},
  ],
  "a rebooking on the next morning": [
    [AFTERNOON, flight(24 + 8, 11)],
    [],
    {now: 24 + 7},
  ],

  "a moved flight": [[hit(flight(9, 1), MOVE, NEXT)], [9]],
  "a moved flight that is flown": [
    [hit(flight(9, 1), MOVE, {...NEXT, state: "released"})],
    [],
  ],
  "a moved flight that is cancelled": [
    [hit(flight(9, 1), MOVE, {...NEXT, state: "cancelled"})],
    [],
  ],
  "a revoked clearance": [[hit(flight(9, 1), WITHDRAWAL)], [9]],
  "a new clearance": [
    [hit(flight(9, 1), WITHDRAWAL, {...NEXT, state: "cleared"})],
    [],
  ],
  "a loss after a dismissed move": [
    [lose(flight(9, 1), 12)],
    [9],
    {dismissed: [hit(flight(9, 1), MOVE)]},
  ],
};

for (const [name, [flights, unsettled, given = {}]] of Object.entries(CASES))
  test(name, () => {
    const found = unsettledFlights(flights, {
      dismissed: new Set(given.dismissed?.map(setbackKey)),
      now: at(given.now ?? 8),
      reopensAt: () => (given.reopens ? at(given.reopens) : 0),
    });
    assert.deepEqual(
      found.map(({legs}) => legs[0].start),
      unsettled.map(at),
    );
  });

test("a loss is red from an hour before its take-off until its end", () =>
  assert.deepEqual(
    [7.9, 8.1, 9.3, 9.4].map((hours) => isUrgent(MORNING, at(hours))),
    [false, true, true, false],
  ));
