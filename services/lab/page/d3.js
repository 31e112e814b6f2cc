// The parts of D3 that the pictures use. perch-web's modules expect them in
// window.d3, so main.js imports this file first.
import {pairs} from "d3-array";
import {nest} from "d3-collection";
import {scaleTime} from "d3-scale";
import {event, select, selection} from "d3-selection";
import {timeMinute} from "d3-time";

window.d3 = {nest, pairs, scaleTime, select, selection, timeMinute,
  get event() {
    return event;
  }};
