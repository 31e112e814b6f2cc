// The time line: pause, speed, single steps, and any moment that the run has
// reached. Marks above it show the clicks and the news.
import {offer} from "./hands.js";
import {SECOND, moment, timeOf} from "./link.js";
import {say} from "./web.js";

const d3 = window.d3;
const SPEEDS = [0.1, 0.25, 0.5, 1, 2, 4, 8];
const GRAIN = SECOND / 10; // an arrow key moves the slider that far

const find = (name) => document.getElementById(name);

// Connect the controls. Return the function that draws them.
export function createTimeline(player) {
  const toggle = () => player.play(!player.isPlaying);
  const keys = {" ": toggle, ArrowLeft: () => player.step(-1),
    ArrowRight: () => player.step(1)};
  find("play").onclick = toggle;
  find("back").onclick = keys.ArrowLeft;
  find("forward").onclick = keys.ArrowRight;
  find("moment").oninput = ({target}) =>
    player.show(Math.min(player.reach, target.value * GRAIN));
  find("speed").onchange = ({target}) => {
    player.speed = Number(target.value);
  };
  document.addEventListener("keydown", (event) => {
    // Buttons need the space bar. Fields and lists need the arrows, too.
    const busy = "input, select, ol, pre, dialog" +
      (event.key === " " ? ", button, summary, [role=button]" : "");
    if (!keys[event.key] || event.target.closest(busy) || event.ctrlKey ||
      event.altKey || event.metaKey || find("timeline").hidden)
      return;
    event.preventDefault();
    keys[event.key]();
  });

  function drawMarks() {
    const marks = [...player.views.flatMap((view) => view.news),
      ...player.run.do.map((click) => ({time: timeOf(click), kind: "click"}))];
    const x = (d) => (100 * d.time / player.reach).toFixed(1) + "%";
    d3.select(find("marks")).selectAll("line")
      .data(marks.filter((d) => d.time > 0 && d.time <= player.reach))
      .join("line").attr("class", (d) => d.kind).attr("x1", x).attr("x2", x)
      .attr("y1", (d) => d.kind === "click" ? 0 : "50%").attr("y2", "100%");
  }

  function drawButtons() {
    const label = (name, word) => d3.select(find(name))
      .attr("aria-label", say(word)).attr("title", say(word));
    label("play", player.isPlaying ? "pause" : "play")
      .label(player.isPlaying ? "❚❚" : "▶");
    ["back", "forward", "moment", "speed"].forEach((name) => label(name, name));
    offer("speed", SPEEDS, player.speed, (speed) => speed + "×");
  }

  return function draw(isNew) {
    const {run: {at}, reach, isPlaying} = player;
    if (isNew)
      drawButtons();
    find("moment").max = Math.ceil(reach / GRAIN);
    find("moment").value = Math.ceil(at / GRAIN);
    find("moment").setAttribute("aria-valuetext", moment(at));
    d3.select(find("clock")).label(moment(at, isPlaying ? 1 : 3));
    drawMarks();
  };
}
