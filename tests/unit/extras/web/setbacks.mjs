// Tests which setbacks still need the dispatcher: the alarm and the board's lists show these.
//
// test: ci
import assert from "node:assert/strict";
import test from "node:test";
import {load} from "../../../support/extras/desk_module.mjs";
import {groupBy} from "../../../../services/extras/web/page/common/lists.js";

const {HOUR, clockFrom} = await load("local", {});
const UTC = clockFrom({offset: 0, changes: []});
const clocks = new Map(); // by port
const clockOf = (port) => clocks.get(port) ?? UTC;
const {isUrgent, setbackKey, unsettledFlights, vanishedFlights} = await load(
  "setbacks",
  {
    ...(await load("airborne", {})),
    ...(await load("legs", {HOUR, clockOf})),
    groupBy,
    N_: (text) => text,
    isLive: ({state}) => ["confirmed", "cleared"].includes(state),
    isVacated: () => false,
  },
);

const MONDAY = Date.UTC(2027, 0, 4);
const LOSS = 10; // the block in which flights are lost
const at = (hours) => MONDAY + hours * HOUR;

// Return a flight of JA1 from haneda to naha. Its take-off is so many hours after
// Monday's midnight, when it was booked. `both` and `landing` replace fields of its rows.
function flight(hours, booked_in, both = {}, landing = {}) {
  const row = {
    aircraft: "JA1",
    pad: "A",
    state: "confirmed",
    booked_in,
    booked_at: at(0),
    reservation: `${hours} ${booked_in}`,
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
const closeOut = (one, until) =>
  hit(one, {to: "revoked", closed_until: at(until)});
const [MORNING, AFTERNOON] = [lose(flight(9, 1)), lose(flight(15, 1))];
const WITH_ALTERNATE = lose(flight(9, 1, {}, {alternate_port: "kansai"}));
const MOVE = {to: "confirmed", moved: true};
const WITHDRAWAL = {from: "cleared", to: "confirmed"};
const NEXT = {change: {height: 11}};

// The flights, the take-offs of those that are unsettled, and the dismissed flights.
const CASES = {
  "a loss": [[MORNING], [9]],
  "a dismissed loss": [[MORNING, AFTERNOON], [15], [MORNING]],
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
  "a rebooking that is diverted": [
    [
      WITH_ALTERNATE,
      flight(10, 11, {cleared_in: 12}, {port: "kansai", granted_in: 13}),
    ],
    [],
  ],

  "a flight that was booked before the loss": [[MORNING, flight(10, 2)], [9]],
  "another aircraft": [[MORNING, flight(10, 11, {aircraft: "JA2"})], [9]],
  "another aircraft's flight that a spare takes over": [
    [MORNING, flight(10, 11, {aircraft: "JA7", reassigned_in: 12})],
    [9],
  ],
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
  "a dismissed loss keeps its rebooking": [
    [MORNING, AFTERNOON, flight(16, 11)],
    [9],
    [AFTERNOON],
  ],

  "the next day's flight": [[AFTERNOON, flight(24 + 9, 11)], [15]],
  "the previous day's flight": [
    [flight(15, 11), lose(flight(24 + 9, 1))],
    [24 + 9],
  ],
  "daily repeats": [[MORNING, flight(24 + 9, 11), flight(48 + 9, 11)], [9]],
  "the rebooking of the next day's loss": [
    [
      AFTERNOON,
      lose(flight(24 + 9, 1)),
      flight(24 + 10, 11, {booked_at: at(30)}),
    ],
    [15],
  ],
  "a rebooking after a closure that lasts overnight": [
    [closeOut(flight(15, 1), 24 + 6), flight(24 + 6, 11)],
    [],
  ],
  "a rebooking for the same time of the next day": [
    [closeOut(flight(9, 1), 24 + 9), flight(24 + 9, 11)],
    [],
  ],
  "a rebooking for the time of another flight of the lost day": [
    [
      flight(6, 1, {state: "released"}),
      closeOut(flight(15, 1), 24 + 6),
      flight(24 + 6, 11),
    ],
    [],
  ],
  "the next day's flight, after a short closure": [
    [closeOut(flight(15, 1), 16), flight(24 + 6, 11)],
    [15],
  ],
  "a rebooking on the next morning": [
    [AFTERNOON, flight(24 + 8, 11, {booked_at: at(24 + 7)})],
    [],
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
    [hit(flight(9, 1), MOVE)],
  ],
};

const startsOf = (flights) => flights.map(({legs}) => legs[0].start);

for (const [name, [flights, unsettled, dismissed]] of Object.entries(CASES))
  test(name, () => {
    const found = unsettledFlights(
      flights,
      new Set(dismissed?.map(setbackKey)),
    );
    assert.deepEqual(startsOf(found), unsettled.map(at));
  });

test("a loss appears when its port's clock is loaded", (t) => {
  // At UTC+9, these are 15:00 on Monday and 08:00 on Tuesday.
  const flights = [lose(flight(6, 1)), flight(23, 11)];
  assert.deepEqual(unsettledFlights(flights, new Set()), []);
  t.after(() => clocks.clear());
  clocks.set("haneda", clockFrom({offset: 9 * 60, changes: []}));
  assert.deepEqual(unsettledFlights(flights, new Set()), [flights[0]]);
});

test("the work grows with the fleet, and a second drawing repeats none of it", () => {
  let reads = 0;
  const counted = ({id, legs}) => ({
    id,
    get legs() {
      reads++;
      return legs;
    },
  });
  const fleetOf = (size) =>
    Array.from({length: size}, (_, i) => ({aircraft: "JA" + i}))
      .flatMap((own) => [lose(flight(9, 1, own)), flight(24 + 9, 11, own)])
      .map(counted);
  function readsFor(flights) {
    reads = 0;
    assert.equal(
      unsettledFlights(flights, new Set()).length,
      flights.length / 2,
    );
    return reads;
  }

  const [small, large] = [fleetOf(10), fleetOf(100)];
  assert.ok(10 * readsFor(small) >= readsFor(large));
  assert.ok(readsFor(large) <= large.length);
});

test("only an upcoming flight is missed when the server no longer lists it", () => {
  const [past, listed, missing] = [7, 10, 11].map((hours) => flight(hours, 1));
  const before = [past, listed, missing, flight(12, 1, {state: "cancelled"})];
  const flightOf = (id) => (id === listed.id ? listed : undefined);
  assert.deepEqual(vanishedFlights(before, flightOf, at(8)), [missing]);
});

test("a loss is red from an hour before its take-off until its end", () =>
  assert.deepEqual(
    [7.9, 8.1, 9.3, 9.4].map((hours) => isUrgent(MORNING, at(hours))),
    [false, true, true, false],
  ));

test("the board highlights only an unsettled loss", async () => {
  const {tracksOf} = await load("board/picture", {
    ...(await load("board/period", {HOUR})),
    say: String,
    portName: String,
    listedState: String,
    flightStateText: String,
    isDropped: () => true,
    needsAttention: () => true,
  });
  const flights = [MORNING, AFTERNOON];
  const [{bars}] = tracksOf(
    {from: at(0), until: at(24)},
    {
      fleet: [],
      flights,
      drafts: [],
      risks: new Map(flights.map((one) => [one, [{word: "setback"}]])),
      marked: new Set(),
      unsettled: new Set([AFTERNOON]),
      isUrgent: () => false,
      headShape: String,
    },
  );
  assert.deepEqual(
    bars.map(({mood}) => mood),
    ["dropped done", "dropped"],
  );
});
