// Everything that the laboratory takes from the page of perch-web.
export {createChain, describeChain} from "../../../services/web/page/chain.js";
export {onResize, sizeOf} from "../../../services/web/page/dom.js";
export {drawNews} from "../../../services/web/page/log.js";
export {setMarks} from "../../../services/web/page/marks.js";
export {ancestors, branches, emptyState}
  from "../../../services/web/page/model.js";
export {HEIGHT, WIDTH, drawLinks, drawNetwork, drawScores, places, split}
  from "../../../services/web/page/nodes.js";
export {facts, open as openSheet, showReservation}
  from "../../../services/web/page/sheet.js";
export {summary} from "../../../services/web/page/summary.js";
export {drawTimetable} from "../../../services/web/page/timetable.js";
export {addWords, change, duration, number, say, settings, span}
  from "../../../services/web/page/words.js";
