// The ports on a map, with their pads, clearances, and aircraft on their way.
// Ports without coordinates are placed on a circle.
import {sizeOf} from "./dom.js";
import {padState} from "./timetable.js";
import {countdown, say} from "./words.js";

const d3 = window.d3;
const PAD = 10; // radius of a pad
const CLEARANCE_MS = 60 * 1000; // a full ring
const EDGE = 46;

// coast.json has one list for each island: steps in hundredths of a degree.
function decode(rings) {
  return {type: "MultiPolygon", coordinates: rings.map((steps) => {
    const ring = [];
    let x = 0, y = 0;
    for (let i = 0; i < steps.length; i += 2)
      ring.push([(x += steps[i]) / 100, (y += steps[i + 1]) / 100]);
    return [[...ring, ring[0]]];
  })};
}

const onEarth = (port) => Number.isFinite(port.latitude) &&
  Number.isFinite(port.longitude);

// Return {places: [x, y] of each port by name, path: of the coast or null}.
function lay(ports, coast, width, height) {
  const known = ports.filter(onEarth);
  const places = new Map();
  const rest = ports.filter((port) => !onEarth(port));
  rest.forEach((port, i) => {
    const turn = 2 * Math.PI * i / rest.length - Math.PI / 2;
    places.set(port.name, known.length > 0
      ? [EDGE + (i + 0.5) * (width - 2 * EDGE) / rest.length,
        height - EDGE]
      : [width / 2 + (width / 2 - 80) * Math.cos(turn),
        height / 2 + (height / 2 - 50) * Math.sin(turn)]);
  });
  if (known.length === 0)
    return {places, path: null};
  const projection = d3.geoMercator().fitExtent(
    [[EDGE + 20, EDGE], [width - EDGE - 20, height - EDGE - 10]],
    {type: "MultiPoint", coordinates: known.map(
      (port) => [port.longitude, port.latitude])});
  // Do not show less than about 20 km.
  projection.scale(Math.min(projection.scale(), width * 320));
  if (known.length === 1)
    projection.center([known[0].longitude, known[0].latitude])
      .translate([width / 2, height / 2]).scale(width * 20);
  projection.clipExtent([[-5, -5], [width + 5, height + 5]]);
  known.forEach((port) => places.set(port.name,
    projection([port.longitude, port.latitude])));
  return {places, path: coast && d3.geoPath(projection)(coast)};
}

// Return the aircraft that may be in the air, with their estimated places. One
// whose take-off is not reported yet is shown beside that port.
function aircraft(state, places, now) {
  return [...state.reservations.values()].filter((r) => r.airborne)
    .map((r) => {
      const departure = state.reservations.get(r.pair);
      const flight = departure?.unreported ? {port: departure.port, time: now}
        : state.flights.get(r.reservation);
      const to = places.get(r.port);
      // Nobody knows here where an aircraft comes from that took off long
      // before the page was opened.
      const turn = parseInt(r.reservation.slice(0, 2), 16) / 41;
      const from = places.get(flight?.port) ??
        [to[0] + 80 * Math.cos(turn), to[1] + 80 * Math.sin(turn)];
      const part = flight && r.start > flight.time
        ? (now - flight.time) / (r.start - flight.time)
        : departure?.unreported ? 0 : 0.5;
      const done = Math.max(0.1, Math.min(0.85, part));
      return {...r, from, to, known: Boolean(flight),
        x: from[0] + done * (to[0] - from[0]),
        y: from[1] + done * (to[1] - from[1])};
    });
}

function drawPorts(root, state, places, now) {
  const current = d3.nest().key((r) => r.port + " " + r.pad).object(
    [...state.reservations.values()].filter((r) =>
      ["cleared", "occupied", "overstay", "contingent"]
        .includes(r.state) || r.start <= now && now < r.end));
  const rank = ["confirmed", "held", "cleared", "contingent", "overstay",
    "occupied"];
  const use = (d) => (current[d.port + " " + d.name] ?? []).sort(
    (a, b) => rank.indexOf(b.state) - rank.indexOf(a.state))[0];
  const port = root.select(".ports").selectAll(":scope > g")
    .data(state.ports, (d) => d.name).join((enter) => {
      const added = enter.append("g");
      added.append("text").attr("class", "name");
      return added;
    }).attr("transform", (d) => `translate(${places.get(d.name)})`);
  port.select(".name").label((d) => d.name).attr("y", PAD + 19);
  const pad = port.selectAll("g").data((d) => d.pads.map((one, i) => ({
    ...one, port: d.name, x: (i - (d.pads.length - 1) / 2) * 2.5 * PAD,
  })), (d) => d.name).join((enter) => {
    const added = enter.append("g");
    added.append("circle").attr("r", PAD);
    added.append("path");
    added.append("text").attr("class", "letter").attr("y", 4);
    added.append("text").attr("class", "left").attr("y", -PAD - 7);
    return added;
  }).attr("transform", (d) => `translate(${d.x},0)`)
    .attr("class", (d) => "pad " + (padState(d, now) ? "closed"
      : use(d)?.state ?? "unused"));
  const left = (d) => use(d)?.state === "cleared" ? use(d).until - now : 0;
  pad.select("path").attr("d", (d) => d3.arc()({innerRadius: PAD + 1,
    outerRadius: PAD + 5, startAngle: 0, endAngle: 2 * Math.PI *
      Math.max(0, Math.min(1, left(d) / CLEARANCE_MS))}));
  pad.select(".letter").label((d) => d.name.slice(0, 2));
  pad.select(".left").label((d) => left(d) > 0 ? countdown(left(d)) : "");
}

function drawAircraft(root, list) {
  const one = root.select(".aircraft").selectAll(":scope > g")
    .data(list, (d) => d.reservation).join((enter) => {
      const added = enter.append("g");
      added.append("line");
      added.append("path").attr("d", "M11,0L-7,-7L-3,0L-7,7Z");
      added.append("text").attr("y", -12);
      return added;
    });
  one.select("line").attr("x1", (d) => d.from[0]).attr("y1", (d) => d.from[1])
    .attr("x2", (d) => d.to[0]).attr("y2", (d) => d.to[1])
    .attr("visibility", (d) => d.known ? null : "hidden");
  one.select("path").attr("transform", (d) => `translate(${d.x},${d.y})rotate(${
    Math.atan2(d.to[1] - d.from[1], d.to[0] - d.from[0]) * 180 / Math.PI})`);
  one.select("text").label((d) => d.aircraft ?? d.operator ?? "")
    .attr("x", (d) => d.x).attr("y", (d) => d.y - 12);
}

export function createMap(svg, note) {
  const root = d3.select(svg);
  let coast = null, layout = null, key = "";
  root.append("path").attr("class", "land");
  root.append("g").attr("class", "ports");
  root.append("g").attr("class", "aircraft");

  return function draw(state, now) {
    const {width, height} = sizeOf(svg);
    if (width === 0)
      return;
    if (!coast && state.ports.some(onEarth)) {
      coast = {};
      fetch("coast.json").then((answer) => answer.json())
        .then((rings) => {
          coast = decode(rings);
          key = "";
        }, () => {});
    }
    const wanted = [width, height, ...state.ports.map((port) =>
      [port.name, port.latitude, port.longitude])].join();
    if (wanted !== key)
      layout = lay(state.ports, coast?.type && coast, width, height);
    key = wanted;
    root.select(".land").attr("d", layout.path);
    const flying = aircraft(state, layout.places, now);
    drawPorts(root, state, layout.places, now);
    drawAircraft(root, flying);
    note.textContent = [flying.length > 0 ? say("in_flight") : "",
      !state.ports.some(onEarth) && state.ports.length > 0
        ? say("schematic") : ""].filter(Boolean).join(" ");
    svg.setAttribute("aria-label", state.ports.map((port) => say("map_text",
      port.name, [...state.reservations.values()].filter((r) =>
        r.port === port.name && r.state === "cleared").length,
      flying.filter((r) => r.port === port.name).length)).join("; "));
  };
}
