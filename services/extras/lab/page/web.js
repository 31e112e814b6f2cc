// Everything that the laboratory takes from the page of perch-web.
export {createChain, describeChain} from "../../web/page/monitor/chain.js";
export {
  classes,
  el,
  fill,
  onResize,
  set,
  sizeOf,
} from "../../web/page/common/dom.js";
export {drawNews} from "../../web/page/monitor/log.js";
export {setMarks} from "../../web/page/monitor/marks.js";
export {kindText} from "../../web/page/monitor/operations.js";
export {ancestors, branches, emptyState} from "../../web/page/common/model.js";
export {
  HEIGHT,
  WIDTH,
  drawNetwork,
  drawScores,
  linkShape,
  places,
  split,
} from "../../web/page/monitor/nodes.js";
export {
  facts,
  note,
  open as openSheet,
  showReservation,
} from "../../web/page/monitor/sheet.js";
export {summary} from "../../web/page/monitor/summary.js";
export {drawTimetable} from "../../web/page/common/timetable.js";
export {
  N_,
  NC_,
  change,
  duration,
  number,
  say,
  sayWord,
  settings,
  span,
  translatePage,
} from "../../web/page/common/words.js";
