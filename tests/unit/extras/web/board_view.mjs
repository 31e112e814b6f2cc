// Tests which time the dispatcher's board shows, where its cards lie, what is off
// screen, and what a search finds.
//
// test: ci
import assert from "node:assert/strict";
import test from "node:test";

const DESK = "../../../../services/extras/web/page/desk/";
globalThis.ResizeObserver = class {}; // local.js imports dom.js
globalThis.matchMedia = () => ({}); // timeline.js asks for the width
const {DAY, HOUR, MINUTE, clockFrom} = await import(DESK + "local.js");
const {marksOf, placeCards, sideOf} = await import(DESK + "axis.js");
const {axisOf, outsideOf, weekOf} = await import(DESK + "board/period.js");
const {matcherOf} = await import(DESK + "board/search.js");
const {startShape} = await import(DESK + "timeline.js");

// Berlin: 28 March 2027 has 23 hours, and 31 October has 25.
const clock = clockFrom({
  offset: 60,
  changes: [
    {at: Date.parse("2027-03-28T01:00Z"), offset: 120},
    {at: Date.parse("2027-10-31T01:00Z"), offset: 60},
  ],
});
const DATES = ["2027-03-10", "2027-03-28", "2027-10-31"];

const dayOf = (date) => clock.dayOf(clock.at(date, "12:00"));
const flight = (start, minutes = 7) => [
  {start, end: start + MINUTE},
  {start: start + minutes * MINUTE, end: start + (minutes + 5) * MINUTE},
];

function hoursOf(date, flights, now = 0) {
  const {from, until} = axisOf(clock, dayOf(date), flights, now);
  return [from, until].map(clock.time).join("-");
}

test("the axis has the working hours, however few flights the day has", () => {
  for (const date of DATES)
    for (const flights of [[], [flight(clock.at(date, "09:00"))]])
      assert.equal(hoursOf(date, flights), "07:30-18:30", date);
});

test("the axis grows for flights at night, and for the present", () => {
  for (const date of DATES) {
    const at = (time) => clock.at(date, time);
    const {from, until} = dayOf(date);
    assert.equal(hoursOf(date, [flight(at("01:10"))]), "01:00-18:30");
    assert.equal(
      hoursOf(date, [flight(until - 10 * MINUTE, 40)]),
      "07:30-01:00",
    );
    assert.equal(
      hoursOf(date, [flight(from - 10 * MINUTE, 40)]),
      "23:30-18:30",
    );
    assert.equal(hoursOf(date, [flight(from - 2 * HOUR)]), "07:30-18:30");
    assert.equal(hoursOf(date, [], at("21:00")), "07:30-22:30");
  }
});

test("the marks stay on even hours when the clock changes", () => {
  const marks = (date) => marksOf(clock, dayOf(date), 700).map(clock.time);
  const usual = marks(DATES[0]);
  assert.deepEqual(usual.slice(0, 3), ["00:00", "02:00", "04:00"]);
  assert.deepEqual(marks(DATES[1]), usual.toSpliced(1, 1));
  assert.deepEqual(marks(DATES[2]), usual.toSpliced(1, 0, "02:00"));
});

test("a week has seven whole days without a gap", () => {
  for (const [date, odd] of [
    ["2027-03-25", 23],
    ["2027-10-28", 25],
  ]) {
    const week = weekOf(clock, dayOf(date));
    assert.deepEqual(
      week.map(({from, until}) => (until - from) / HOUR),
      [24, 24, 24, odd, 24, 24, 24],
    );
    assert.deepEqual(week[0], dayOf(date));
    assert.ok(week.slice(1).every(({from}, i) => from === week[i].until));
  }
});

test("a flight over midnight is outside neither of its days", () => {
  const day = dayOf(DATES[2]);
  const flights = [
    day.from - DAY,
    day.from - MINUTE,
    day.until - MINUTE,
    day.until,
  ].map((start) => ({legs: flight(start)}));
  assert.deepEqual(outsideOf(flights, day), {
    earlier: [flights[0]],
    later: [flights[3]],
  });
});

const RANGE = {from: 0, until: 12 * HOUR};
const cardsAt = (minutes) =>
  minutes.map((minute) => ({
    start: minute * MINUTE,
    end: (minute + 2) * MINUTE,
    textPixels: 120,
  }));

test("a few short flights keep their titles, in lanes", () => {
  const {places, isDense} = placeCards(
    cardsAt([60, 75, 90, 300, 719]),
    RANGE,
    720,
  );
  assert.equal(isDense, false);
  assert.deepEqual(
    places.map(({lane}) => lane),
    [0, 1, 2, 0, 0],
  );
  assert.deepEqual(places.at(-1), {left: 600, width: 120, lane: 0});
});

test("no card is narrower than 44 pixels, covered, or outside its row", () => {
  for (const step of [0, 3, 17, 30]) {
    const minutes = Array.from({length: 24}, (_, i) => 719 - (23 - i) * step);
    const {places, isDense} = placeCards(cardsAt(minutes), RANGE, 720);
    assert.equal(isDense, true);
    places.forEach(({left, width, lane}, i) => {
      assert.ok(width >= 44 && left >= 0 && left + width <= 720);
      for (const before of places.slice(0, i))
        assert.ok(before.lane !== lane || before.left + before.width < left);
    });
  }
});

test("a box is off screen if too little of it is in the frame", () => {
  const frame = {left: 100, right: 500, top: 100, bottom: 300};
  for (const [left, right, top, side] of [
    [200, 224, 150, null],
    [0, 900, 150, null],
    [0, 105, 150, "earlier"],
    [495, 600, 150, "later"],
    [200, 224, 70, "above"],
    [200, 224, 290, "below"],
    [600, 624, 400, "later"],
  ])
    assert.equal(sideOf({left, right, top, bottom: top + 40}, frame), side);
});

test("a search finds aircraft, ports and ids in any letter case", () => {
  const legs = [
    {reservation: "ab12cd34", aircraft: "JA01XY", port: "fukue"},
    {reservation: "9f00e1e2", aircraft: "JA01XY", port: "naru-Pier"},
  ];
  const finds = (query) =>
    matcherOf(query, (port) => ({fukue: "福江港 Goto Harbour"})[port])(legs);
  for (const query of [
    ...["", " ", "ja01", "ＪＡ０１", "FUKUE", "pier", "福江", "harbour"],
    ...["AB12", " 9F00E1E2\n", "ja01 naru"],
  ])
    assert.ok(finds(query), query);
  for (const query of ["ja02", "ab1", "12cd", "ja01 hisaka", ".*", "undefined"])
    assert.ok(!finds(query), query);
});

test("the week shows the day of a flight that begins before its first day", () => {
  const monday = clock.at("2027-01-04", "00:00"),
    week = [clock.dayOf(monday)],
    before = monday - 10 * MINUTE;
  assert.equal(startShape(clock, week, monday), "00:00");
  assert.ok(
    JSON.stringify(startShape(clock, week, before)).includes(
      `${clock.day(before)}, 23:50`,
    ),
  );
});
