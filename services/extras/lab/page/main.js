// The laboratory: connects the player with the pictures, the controls and the
// page's address.
import {unpackModule} from "../../../../run/cmake/wasm/unpack.js";
import {createBench} from "./bench.js";
import {createCommands, createHands} from "./hands.js";
import {SECOND, formatLink, isLink, newRun, parseLink} from "./link.js";
import {createPlayer} from "./player.js";
import {showFull, showLink} from "./sheets.js";
import {createSimulator} from "./simulator.js";
import {createStory} from "./story.js";
import {createTimeline} from "./timeline.js";
import {
  N_,
  change,
  onResize,
  say,
  setMarks,
  settings,
  translatePage,
} from "./web.js";
/** @import {Failure} from "../../web/page/common/api.js" */
/** @import {Run} from "./link.js" */
/** @import {Simulator} from "./simulator.js" */

const ROUND_MS = 340; // each part is drawn once in that time, or sooner
const ADDRESS_MS = 400; // Safari allows 100 changes of the address in 30 s
const FIRST_RUN = {seed: 2, at: 20 * SECOND}; // it has a chain already

/** @param {string} name */
const find = (name) => document.getElementById(name);
/** @param {Run} run */
const address = (run) => `${location.href.split("#")[0]}#${formatLink(run)}`;

function translate() {
  translatePage();
  document.title = "Perch " + say("laboratory");
}

/**
 * Replace the laboratory by a message. Only a new page has sound simulators.
 * @param {string} title
 * @param {Failure} error
 */
function fail(title, error) {
  find("failure-title").dataset.say = title;
  find("failure-why").textContent = error.message;
  find("failure-link").textContent = location.hash;
  for (const name of ["lab", "timeline", "copy"]) find(name).hidden = true;
  find("failure").hidden = false;
  window.onhashchange = () => location.reload();
  translate();
}

/** @param {Simulator[]} simulators */
function start(simulators) {
  let timer = 0,
    turn = 0,
    drawnAt = 0;
  const writeAddress = () => {
    timer = 0;
    history.replaceState(null, "", address(player.run));
  };
  const player = createPlayer(simulators, {
    frame: draw,
    full: showFull,
    link: () => (timer ||= setTimeout(writeAddress, ADDRESS_MS)),
    failure(error) {
      clearTimeout(timer);
      writeAddress();
      fail(
        error instanceof WebAssembly.RuntimeError
          ? N_("The simulator has crashed. Please report it with this link.")
          : N_("This link does not describe a run"),
        error,
      );
    },
  });
  const commands = createCommands(player);
  const roots = document.querySelectorAll(".bench");
  const benches = [...roots].map((root) =>
    createBench(root, commands, player.show),
  );
  const parts = [
    ...benches.flatMap((bench, i) =>
      bench.parts.map(
        (draw) => (/** @type {boolean} */ isNew) =>
          player.views[i] && draw(player.views[i], isNew),
      ),
    ),
    createHands(player, commands, simulators[0].engines()),
    createStory(player),
    createTimeline(player),
  ];

  /**
   * The messages move in every frame. The other parts take turns, so that no
   * frame has much to do.
   * @param {boolean} isNew
   */
  function draw(isNew) {
    const {views, run} = player;
    if (isNew) {
      setMarks(views[0].nodes.map((node) => node.node));
      find("lab").hidden = find("timeline").hidden = false;
      find("lab").classList.toggle("two", views.length === 2);
      roots[1].hidden = views.length < 2;
      parts.forEach((part) => part(true));
    } else {
      const late = performance.now() - drawnAt;
      for (let i = 0; i < Math.min(1, late / ROUND_MS) * parts.length; i++)
        parts[turn++ % parts.length](false);
    }
    drawnAt = performance.now();
    views.forEach((view, i) => benches[i].move(view, run.at));
  }

  /**
   * A link with a moment waits there. Any other one plays.
   * @param {string} link
   */
  const open = (link) =>
    player.open(
      isLink(link) ? parseLink(link) : newRun(FIRST_RUN),
      !/[#&]at=/.test(link),
    );
  window.onhashchange = () => open(location.hash);
  find("copy").onclick = () => {
    player.play(false);
    showLink(address(player.run), open);
  };
  find("language").addEventListener("click", player.redraw);
  matchMedia("(prefers-color-scheme: dark)").onchange = player.redraw;
  onResize(player.redraw);
  open(location.hash);
  clearTimeout(timer); // the address stays as it is until the viewer acts
  timer = 0;
}

find("benches").append(
  ...[0, 1].map(() =>
    /** @type {HTMLTemplateElement} */ (find("bench")).content.cloneNode(true),
  ),
);
find("language").onclick = () => {
  change("language", settings.language === "ja" ? "en" : "ja");
  translate();
};
find("afresh").onclick = () => {
  history.replaceState(null, "", "#");
  location.reload();
};
translate();
unpackModule("wasm")
  .then((module) => Promise.all([0, 1].map(() => createSimulator(module))))
  .then(start, (error) =>
    fail(N_("This browser cannot run the simulator. Try a newer one."), error),
  );
