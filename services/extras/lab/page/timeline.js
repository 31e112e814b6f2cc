// The time line: pause, speed, single steps, and any moment that the run has
// reached. Marks above it show the clicks and the news.
import {offer} from "./hands.js";
import {SECOND, moment, timeOf} from "./link.js";
import {el, fill, say, set} from "./web.js";
/** @import {Player} from "./player.js" */

const SPEEDS = [0.1, 0.25, 0.5, 1, 2, 4, 8];
const GRAIN = SECOND / 10; // an arrow key moves the slider that far

/** @param {string} name */
const find = (name) =>
  /** @type {HTMLInputElement} */ (document.getElementById(name));

/**
 * Connect the controls. Return the function that draws them.
 * @param {Player} player
 * @returns {(isNew: boolean) => void}
 */
export function createTimeline(player) {
  const toggle = () => player.play(!player.isPlaying);
  /** @type {Record<string, () => void>} */
  const keys = {
    " ": toggle,
    ArrowLeft: () => player.step(-1),
    ArrowRight: () => player.step(1),
  };
  find("play").onclick = toggle;
  find("back").onclick = keys.ArrowLeft;
  find("forward").onclick = keys.ArrowRight;
  find("moment").oninput = () =>
    player.show(Math.min(player.reach, Number(find("moment").value) * GRAIN));
  find("speed").onchange = () => {
    player.speed = Number(find("speed").value);
  };
  document.addEventListener("keydown", (event) => {
    // Buttons need the space bar. Fields and lists need the arrows, too.
    const busy =
      "input, select, ol, pre, dialog" +
      (event.key === " " ? ", button, summary, [role=button]" : "");
    if (
      !keys[event.key] ||
      /** @type {Element} */ (event.target).closest(busy) ||
      event.ctrlKey ||
      event.altKey ||
      event.metaKey ||
      find("timeline").hidden
    )
      return;
    event.preventDefault();
    keys[event.key]();
  });

  function drawMarks() {
    const marks = [
      ...player.views.flatMap((view) => view.news),
      ...player.run.do.map((click) => ({time: timeOf(click), kind: "click"})),
    ];
    const shown = marks.filter(({time}) => time > 0 && time <= player.reach);
    fill(
      find("marks"),
      shown.map(({time, kind}) => {
        const x = ((100 * time) / player.reach).toFixed(1) + "%";
        return el("line", {
          class: kind,
          x1: x,
          x2: x,
          y1: kind === "click" ? 0 : "50%",
          y2: "100%",
        });
      }),
    );
  }

  function drawButtons() {
    /**
     * @param {string} name
     * @param {string} text
     */
    const label = (name, text) =>
      set(find(name), {"aria-label": text, title: text});
    label("play", player.isPlaying ? say("Pause") : say("Play"));
    fill(find("play"), player.isPlaying ? "❚❚" : "▶");
    label("back", say("One step back"));
    label("forward", say("One step forward"));
    label("moment", say("Moment"));
    label("speed", say("Speed"));
    offer("speed", SPEEDS, player.speed, (speed) => speed + "×");
  }

  return function draw(isNew) {
    const {
      run: {at},
      reach,
      isPlaying,
    } = player;
    if (isNew) drawButtons();
    find("moment").max = String(Math.ceil(reach / GRAIN));
    find("moment").value = String(Math.ceil(at / GRAIN));
    find("moment").setAttribute("aria-valuetext", moment(at));
    fill(find("clock"), moment(at, isPlaying ? 1 : 3));
    drawMarks();
  };
}
