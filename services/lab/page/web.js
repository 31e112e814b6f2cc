// Everything that the laboratory takes from the page of perch-web.
export {createChain, describeChain} from "../../web/page/chain.js";
export {classes, el, fill, onResize, set, sizeOf} from "../../web/page/dom.js";
export {drawNews} from "../../web/page/log.js";
export {setMarks} from "../../web/page/marks.js";
export {ancestors, branches, emptyState}
  from "../../web/page/model.js";
export {HEIGHT, WIDTH, drawNetwork, drawScores, linkShape, places, split}
  from "../../web/page/nodes.js";
export {facts, note, open as openSheet, showReservation}
  from "../../web/page/sheet.js";
export {summary} from "../../web/page/summary.js";
export {drawTimetable} from "../../web/page/timetable.js";
export {addWords, change, duration, number, say, settings, span}
  from "../../web/page/words.js";
