// Tests that the desk refuses a plan which does more than its request asks for.
//
// test: ci
import assert from "node:assert/strict";
import test from "node:test";

import {
  excessOf,
  restsWithStandIn,
  selectionOf,
} from "../../../../services/extras/web/page/desk/plan/check.js";

// Times are minutes after 09:00 on a Monday.
const MINUTE = 60000;
const DAY = 1440;
const at = (minutes) => Date.UTC(2027, 0, 4, 9) + minutes * MINUTE;
const date = (ms) => new Date(ms).toISOString().slice(0, 10);
const bytes = (id) => Buffer.from(id, "hex");

// The halves of the flight "a" are "a0" and "a1". Each costs 100 JPY.
function booked(name, aircraft, route, start, end, state = "confirmed") {
  const legs = route.split(" ").map((port, i) => ({
    reservation: name + i,
    aircraft,
    port,
    pad: "A",
    start: at(start + 15 * i),
    end: at(i ? end : start + 5),
    movement: i ? "arrival" : "departure",
    state,
    tier: 0,
    terms: {price: 100, currency: "JPY"},
  }));
  return {id: name + 0, legs};
}

const known = {
  flights: [
    booked("a", "JA1", "haneda kansai", 0, 60),
    booked("b", "JA1", "kansai naha", 60, 120),
    booked("c", "JA2", "haneda kansai", 90, 110),
    booked("d", "JA1", "naha haneda", 120, 140),
    booked("e", "JA1", "haneda naha", 300, 320, "cancelled"),
    booked("f", "JA1", "kansai naha", DAY + 60, DAY + 80),
  ],
  isLive: ({state}) => state === "confirmed",
  isNight: (landing, takeOff) => date(landing.start) !== date(takeOff.start),
  portOf: () => ({before: MINUTE, after: 0, duration: 10 * MINUTE}),
  clockOf: () => ({
    date,
    time: (ms) => new Date(ms).toISOString().slice(11, 16),
    at: (day, time) => Date.parse(`${day}T${time}Z`),
  }),
};

const FREE = {price_max: 0, currency: "JPY"};
const op = (name, id, fields) => ({
  name,
  fields: {reservation: bytes(id), ...fields},
});
const amend = (id, start, end, more) =>
  op("amend", id, {pad: "A", start: at(start), end: at(end), ...FREE, ...more});
const extend = (id, end, more) =>
  op("extend", id, {end: at(end), ...FREE, ...more});
const join = (a, b) => ({
  name: "join",
  fields: {first: bytes(a), second: bytes(b)},
});

const wish = (aircraft, route, start) => ({
  aircraft,
  halves: route.split(" ").map((port, i) => ({
    port,
    pad: "A",
    start: at(start + 15 * i),
    length_ms: 5 * MINUTE,
  })),
});
const reserve = (aircraft, route, start, landing) =>
  wish(aircraft, route, start).halves.map((half, i) => ({
    name: "reserve",
    fields: {
      ...half,
      ...FREE,
      aircraft,
      end: half.start + half.length_ms,
      pair: 1,
      movement: i + 1,
      ...(i && landing),
    },
  }));

const select = (action, id, more) => ({
  action,
  selected: [{reservation: id}],
  ...more,
});
const expect = (word, request, ...txs) =>
  assert.equal(excessOf(request, txs, [], known), word);

test("a selection has a flight, its day, the fleet, or later days", () => {
  const ids = (more) =>
    selectionOf(select("cancel", "b1", more), known)
      .map(({id}) => id[0])
      .join("");
  assert.equal(ids({}), "b");
  assert.equal(ids({scope: "day"}), "bde");
  assert.equal(ids({scope: "fleet"}), "bcde");
  assert.equal(ids({is_series: true}), "bf");

  const flights = [known.flights[2], {legs: known.flights[3].legs.slice(1)}];
  const fromLanding = select("delay", "d1", {scope: "fleet"});
  assert.deepEqual(selectionOf(fromLanding, {...known, flights}), flights);
});

test("a booking has the wished flight and its turnaround", () => {
  const flight = ["JA1", "haneda naha", 200];
  const request = {action: "book", flights: [wish(...flight)]};
  const honest = [...reserve(...flight), extend("d1", 200)];
  expect(null, request, honest);
  expect("booking", request, honest, reserve(...flight));
  for (const landing of [
    {port: "kansai"},
    {pad: "B"},
    {aircraft: "JA2"},
    {start: at(216)},
    {end: at(2 * DAY)},
    {end: at(216)},
    {pair: 0},
    {tier: 1},
    {wait: 1},
    {alternate_port: "kansai"},
    {sealed: bytes("00")},
  ])
    expect("booking", request, reserve(...flight, landing));

  expect("operation", request, [...honest, op("cancel", "c0")]);
  expect("operation", request, [{name: "add_device", fields: {}}]);
  expect("flight", request, [extend("99", 200)]);
  expect("length", request, [...honest, extend("d1", 2 * DAY)]);
  expect("length", request, [...honest, amend("a1", 15, 20)]);
  expect("time", request, [...honest, amend("d1", 136, 200)]);

  const moved = [...honest, amend("d1", 135, 200, {pad: "B"})];
  expect("pad", request, moved);
  expect(null, {...request, changes_pads: true}, moved);

  const search = {...request, searches: true};
  expect("booking", request, reserve("JA1", "haneda naha", 201));
  expect(null, search, reserve("JA1", "haneda naha", 201));
  expect("booking", search, reserve("JA1", "haneda naha", 199));
});

test("a delay moves the selection by its time", () => {
  const request = select("delay", "b0", {by_ms: 10 * MINUTE});
  const honest = [amend("b1", 85, 120), amend("b0", 70, 75), extend("a1", 70)];
  expect(null, request, honest);
  expect("time", request, [honest[0], amend("b0", 71, 76)]);
  expect("time", request, [honest[0]]);
  expect("time", request, honest, [amend("d0", 130, 135)]);
  expect("length", request, [honest[0], amend("b0", 70, 71)]);
  expect("pad", {...request, pads: ["B"]}, [
    honest[0],
    amend("b0", 70, 75, {pad: "C"}),
  ]);

  const split = [op("split", "b0"), ...honest];
  expect(null, request, [...split, join("b0", "b1")]);
  expect("loss", request, split, [join("b0", "b1")]);
  expect("loss", request, [...split, join("b0", "d1")]);

  const rest = (start) => ({
    ...request,
    selected: [{reservation: "b0", start: at(start)}],
  });
  expect(null, rest(60), honest.slice(1));
  expect("time", rest(60), honest);
  expect("time", rest(50), honest.slice(1));
});

test("a cancellation ends only the selection", () => {
  const request = select("cancel", "b0", {scope: "day"});
  expect(null, request, [
    op("cancel", "b0"),
    op("cancel", "d1"),
    amend("a1", 15, 20),
  ]);
  for (const id of ["a0", "c0", "f0"])
    expect("flight", request, [op("cancel", id)]);
  expect("time", request, [amend("b0", 70, 75)]);
});

test("a landing keeps the time that its aircraft needs", () => {
  const flight = ["JA1", "kansai naha", 40];
  const book = {action: "book", flights: [wish(...flight)]};
  const cancel = select("cancel", "b0");
  const cut = (request, end, landing) => {
    const flights = structuredClone(known.flights);
    Object.assign(flights[0].legs[1], landing);
    const tx = request === book ? reserve(...flight) : [op("cancel", "b0")];
    return excessOf(request, [[amend("a1", 15, end), ...tx]], [], {
      ...known,
      flights,
      isLive: ({state}) => state !== "cancelled",
    });
  };
  assert.equal(cut(book, 16), "length");
  assert.equal(cut(cancel, 19), "length");
  assert.equal(cut(cancel, 20), null);
  for (const landing of [{airborne: true}, {state: "occupied"}]) {
    assert.equal(cut(book, 39, landing), null);
    assert.equal(cut(book, 38, landing), "length");
    assert.equal(cut(cancel, 20, landing), "length");
  }

  const shorten = select("amend", "a1", {length_ms: MINUTE});
  expect(null, shorten, [amend("a1", 15, 16)]);
  expect("length", shorten, [amend("a1", 15, 15.5)]);
});

test("a series can have a delayed copy, but only one on a day", () => {
  const request = select("cancel", "b0", {is_series: true});
  const other = booked("9", "JA1", "kansai naha", DAY + 200, DAY + 220);
  const excess = (...ids) =>
    excessOf(request, [ids.map((id) => op("cancel", id))], [], {
      ...known,
      flights: [...known.flights, other],
    });
  assert.equal(excess("b0", "90"), "flight");
  other.legs[0].version = 2;
  assert.equal(excess("b0", "90"), null);
  assert.equal(excess("b0", "f0", "90"), "flight");
});

test("a spare aircraft gets each flight once", () => {
  const request = select("reassign", "b0", {aircraft: "JA3"});
  expect(null, request, [op("reassign", "b0", {aircraft: "JA3"})]);
  expect("aircraft", request, [op("reassign", "b0", {aircraft: "JA2"})]);
  expect("flight", request, [op("reassign", "d0", {aircraft: "JA3"})]);

  const anew = reserve("JA3", "kansai naha", 60);
  expect("operation", request, [op("cancel", "b0"), ...anew]);
});

test("a swap exchanges the flights of two aircraft, and nothing else", () => {
  const give = (id, aircraft) => op("reassign", id, {aircraft});
  const swap = {aircraft: "JA2", scope: "day", swaps: true, stand_in: "SWAPB0"};
  const request = select("reassign", "b0", swap);
  const honest = [give("b0", "SWAPB0"), give("c0", "JA1"), give("b0", "JA2")];
  expect(null, request, honest);
  expect("flight", {...request, swaps: false}, honest);
  expect("flight", {...request, scope: "flight"}, honest);
  expect("flight", request, [...honest, give("a0", "JA2")]);
  expect("flight", request, [...honest, give("f0", "JA2")]);
  expect("aircraft", request, honest.slice(0, 2));
  expect("aircraft", request, [give("c0", "JA3")]);

  expect("aircraft", request, [
    give("c0", "SWAPB0"),
    give("b0", "JA2"),
    give("c0", "JA1"),
  ]);
  expect("aircraft", request, honest.slice(0, 2), honest.slice(2));

  const viaSpare = [give("b0", "JA3"), ...honest.slice(1)];
  expect("aircraft", request, viaSpare);
  expect(null, {...request, stand_in: "JA3"}, viaSpare);

  const selected = [{reservation: "c0", aircraft: "JA1"}];
  const rest = {...request, scope: "flight", selected};
  expect(null, rest, [give("c0", "JA1")]);
  expect("aircraft", rest, [give("c0", "JA3")]);
  expect("flight", rest, honest);
});

test("only a long swap leaves a flight with its stand-in", () => {
  const give = (id, aircraft) => op("reassign", id, {aircraft});
  const request = select("reassign", "100", {
    aircraft: "JA2",
    scope: "day",
    swaps: true,
    stand_in: "JA9",
  });
  const flights = Array.from({length: 33}, (_, i) =>
    booked(String(10 + i), "JA1", "haneda haneda", 20 * i, 20 * i + 20),
  );
  // An id has whole bytes.
  for (const leg of flights.flatMap(({legs}) => legs)) leg.reservation += "0";
  request.selected[0].reservation += "0";

  const all = flights.map(({legs}) => give(legs[0].reservation, "JA2"));
  const excess = (tx) =>
    excessOf(request, [[give("1000", "JA9")], tx], [], {...known, flights});
  assert.equal(excess(all), null);
  assert.equal(excess(all.slice(0, 32)), "aircraft");
  assert.equal(excess(Array(70).fill(all[0])), "aircraft");
  assert.ok(restsWithStandIn(request, [[give("1000", "JA9")], all]));
  assert.ok(!restsWithStandIn(request, [[give("1000", "JA9"), ...all]]));
});

test("copies have their days, and only an ended flight is booked again", () => {
  const tuesday = select("repeat", "c0", {
    weekdays: 0b10,
    last_date: at(7 * DAY),
  });
  expect(null, tuesday, reserve("JA2", "haneda kansai", DAY + 90));
  for (const start of [DAY + 91, 2 * DAY + 90, 8 * DAY + 90])
    expect("booking", tuesday, reserve("JA2", "haneda kansai", start));

  expect(null, select("rebook", "e0"), reserve("JA1", "haneda naha", 310));
  expect("booking", select("rebook", "d0"), reserve("JA1", "naha haneda", 310));
});

test("an import changes a flight only on request, and only to its row", () => {
  const keep = {action: "import", flights: [wish("JA2", "haneda kansai", 95)]},
    apply = {...keep, changes: "apply"};
  const moved = [amend("c1", 110, 115), amend("c0", 95, 100)];
  expect("time", keep, moved);
  expect(null, apply, moved);
  expect("length", apply, [amend("c1", 110, 111), moved[1]]);
  expect("length", apply, [moved[0], amend("c0", 95, 96)]);
  expect("booking", apply, [amend("c1", 111, 116), amend("c0", 96, 101)]);
  expect("booking", apply, moved, reserve("JA2", "haneda kansai", 95));
  expect("loss", apply, [op("cancel", "c0")]);
  for (const id of ["a0", "b0"])
    expect("flight", apply, [
      op("cancel", id),
      ...reserve("JA2", "haneda kansai", 95),
    ]);
});

test("a diverted flight keeps its series and its booked destination", () => {
  const excess = (request, tx, flight, landing) => {
    Object.assign(flight.legs[1], {version: 2, booked_in: 7, ...landing});
    const flights = [...known.flights, flight];
    return excessOf(request, [tx], [], {...known, flights});
  };
  for (const [landing, ...words] of [
    [{}, "flight", "booking"],
    [{setback: {moved: false}}, null, null],
    [{booked_in: 0}, null, null],
  ]) {
    const series = select("cancel", "a0", {is_series: true});
    const copy = booked("9", "JA1", "haneda naha", DAY, DAY + 20);
    assert.equal(excess(series, [op("cancel", "90")], copy, landing), words[0]);

    const lost = booked("9", "JA3", "haneda naha", 0, 20, "revoked");
    const again = reserve("JA3", "haneda kansai", 0);
    const withAlternate = reserve("JA3", "haneda naha", 0, {
      alternate_port: "kansai",
    });
    for (const tx of [again, withAlternate])
      assert.equal(excess(select("rebook", "90"), tx, lost, landing), words[1]);
  }
});

test("a flight gives way at a diverted flight's booked destination", () => {
  const lost = booked("9", "JA3", "haneda naha", 90, 110, "revoked");
  Object.assign(lost.legs[1], {version: 3, setback: {}});
  const request = select("rebook", "90", {changes_pads: true});
  const tx = [
    amend("c1", 105, 110, {pad: "B"}),
    ...reserve("JA3", "haneda kansai", 90),
  ];
  const flights = [...known.flights, lost];
  assert.equal(excessOf(request, [tx], [], {...known, flights}), null);
});

test("a series is booked again, even if the server lists only a part", () => {
  const request = select("rebook", "e0", {is_series: true});
  const old = booked("9", "JA3", "haneda naha", -DAY, 20 - DAY, "released");
  const excess = (aircraft, count) =>
    excessOf(
      request,
      [
        reserve("JA1", "haneda naha", 300),
        reserve(aircraft, "haneda naha", DAY + 300),
      ],
      [],
      {
        ...known,
        flights: [...Array(count).fill(old), ...known.flights],
      },
    );
  assert.equal(excess("JA1", 1), "booking");
  assert.equal(excess("JA1", 256), null);
  assert.equal(excess("JA2", 256), "booking");
  old.legs[0].booked_in = 0;
  assert.equal(excess("JA1", 1), null);
});

test("the order of a plan's flights does not matter", () => {
  const [early, late] = [0, 60].map((start) => ["JA3", "haneda naha", start]);
  const flights = [wish(...early), wish(...late)];
  const request = {action: "book", searches: true, flights};
  expect(null, request, reserve(...late), reserve(...early));
  expect("booking", request, reserve(...early), reserve(...early));
});

test("a plan cannot drop an alternate", () => {
  const flight = ["JA3", "haneda naha", 0],
    alternate = {alternate_port: "kansai"};
  const request = {
    action: "book",
    flights: [{...wish(...flight), ...alternate}],
  };
  expect(null, request, reserve(...flight, alternate));
  expect("booking", request, reserve(...flight, {alternate_port: ""}));
});

test("the limits permit no more than the stated cost", () => {
  const request = select("amend", "b0", {by_ms: 10 * MINUTE});
  const excess = (more, limits) =>
    excessOf(
      request,
      [[amend("b0", 70, 75, limits), extend("a1", 70, {price_max: 30})]],
      [{currency: "JPY", more}],
      known,
    );
  assert.equal(excess(50, {price_max: 120}), null);
  assert.equal(excess(49, {price_max: 120}), "price");
  assert.equal(excess(50, {price_max: 1, currency: "EUR"}), "price");
  assert.equal(excess(50, {hourly_max: 1e12}), "price");
});
