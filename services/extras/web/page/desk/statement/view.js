// The view "Statement": a month's sums and files, and an operator's calendar.
import {el, fill} from "../../common/dom.js";
import {watchNames} from "../../common/names.js";
import {say} from "../../common/words.js";
import {createCalendar} from "../calendar.js";
import {loadClock} from "../local.js";
import {createStatement} from "../statement.js";
/** @import {Desk, View} from "../main.js" */

/**
 * @param {HTMLElement} root
 * @param {Desk} desk
 * @returns {View}
 */
export function createStatementView(root, desk) {
  const {
    role,
    ports: [port],
    key,
  } = desk.party;
  const statement = createStatement(
    desk,
    port ? {port} : {operator: key.hex},
    draw,
  );
  const calendarShape = role === "operator" && createCalendar(desk, draw);
  let isShown = false;

  function draw() {
    if (!isShown) return;
    fill(
      root,
      el(
        "section",
        {class: "files stack"},
        el("h2", {}, say("Statement")),
        statement.shape(),
      ),
      calendarShape &&
        el(
          "section",
          {class: "files stack"},
          el("h2", {}, say("Calendar")),
          calendarShape(),
        ),
    );
  }

  desk.on("change", statement.renew);
  desk.on("link", draw);
  watchNames(draw);

  return {
    show() {
      isShown = true;
      if (port) loadClock(port).then(draw, () => {});
      draw();
    },
    hide() {
      isShown = false;
      // A new language hides the view, and shows it again at once.
      queueMicrotask(() => isShown || statement.stop());
    },
  };
}
