// Everything that the laboratory takes from the page of perch-web.
export {createChain, describeChain} from "../../extras/web/page/monitor/chain.js";
export {
  classes,
  el,
  fill,
  onResize,
  set,
  sizeOf,
} from "../../extras/web/page/common/dom.js";
export {drawNews} from "../../extras/web/page/monitor/log.js";
export {setMarks} from "../../extras/web/page/monitor/marks.js";
export {kindText} from "../../extras/web/page/monitor/operations.js";
export {ancestors, branches, emptyState} from "../../extras/web/page/common/model.js";
export {
  HEIGHT,
  WIDTH,
  drawNetwork,
  drawScores,
  linkShape,
  places,
  split,
} from "../../extras/web/page/monitor/nodes.js";
export {
  facts,
  note,
  open as openSheet,
  showReservation,
} from "../../extras/web/page/monitor/sheet.js";
export {summary} from "../../extras/web/page/monitor/summary.js";
export {drawTimetable} from "../../extras/web/page/common/timetable.js";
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
} from "../../extras/web/page/common/words.js";
