// The player: holds the run, moves its moment, and asks the simulators for the
// views of that moment. All changes of a run pass through here.
import {END, formatLink, newRun, timeOf} from "./link.js";
/** @import {Run} from "./link.js" */
/** @import {Simulator, View} from "./simulator.js" */

/**
 * @typedef {object} Player
 * @property {Run} run
 * @property {View[]} views
 * @property {boolean} isPlaying
 * @property {number} speed
 * @property {number} reach the latest moment that this run has shown
 * @property {() => boolean} [isOver]
 * @property {() => void} [redraw]
 * @property {(values: Partial<Run>) => void} [change]
 * @property {(isPlaying: boolean) => void} [play]
 * @property {(run: Run, isPlaying: boolean) => void} [open]
 * @property {(at: number) => void} [show]
 * @property {(direction: number) => void} [step]
 * @property {(...clicks: string[]) => boolean} [click]
 * @property {(at: number) => View} [viewAt]
 */

const CLICKS_MAX = 200; // the simulator's limit
const FRAME_MAX_MS = 100; // a slow machine slows the run, and does not jump

/**
 * @param {Simulator[]} simulators two of them
 * @param {{frame: (isNew: boolean) => void, link: () => void, full: () => void,
 *   failure: (error: Error) => void}} on
 * @returns {Player}
 */
export function createPlayer(simulators, on) {
  /** @type {Player} */
  const player = {
    run: newRun(),
    views: [],
    isPlaying: false,
    speed: 1,
    reach: 0,
  };
  let isStale = true; // the viewer has changed something since the last frame
  let hasFailed = false;
  let frame = 0;
  /** @type {number | null} */
  let frameAt = null;

  /**
   * @param {number} i
   * @param {number} at
   */
  const linkOf = (i, at) =>
    formatLink({
      ...player.run,
      at,
      engine: i === 0 ? player.run.engine : player.run.vs,
    });

  function look() {
    const {run, views} = player;
    player.views = simulators
      .slice(0, run.vs ? 2 : 1)
      .map((simulator, i) =>
        !isStale && (run.at < views[i].until || views[i].stopped)
          ? views[i]
          : simulator.view(linkOf(i, run.at)),
      );
    if (player.views.every((view) => view.stopped))
      run.at = Math.max(...player.views.map((view) => view.at));
    player.reach = Math.max(player.reach, run.at);
  }

  player.isOver = () =>
    player.run.at >= END || player.views.every((view) => view.stopped);

  /**
   * Return an action that reports a bad link or a trap, and ends the run.
   * @param {(value: number) => void} action
   * @returns {(value: number) => void}
   */
  const guarded =
    (action) =>
    (...values) => {
      try {
        if (!hasFailed) action(...values);
      } catch (error) {
        hasFailed = true;
        on.failure(error);
      }
    };

  const onFrame = guarded((now) => {
    const {run} = player;
    frame = 0;
    if (player.isPlaying && !isStale)
      run.at = Math.min(
        END,
        run.at +
          Math.round(
            1000 * player.speed * Math.min(now - frameAt, FRAME_MAX_MS),
          ),
      );
    frameAt = now;
    look();
    const isNew = isStale;
    isStale = false;
    if (player.isPlaying && player.isOver()) player.play(false);
    on.frame(isNew);
    if (player.isPlaying) frame ||= requestAnimationFrame(onFrame);
  });

  // Any number of changes until the next frame cost one run of the simulators.
  player.redraw = () => {
    isStale = true;
    frame ||= requestAnimationFrame(onFrame);
  };

  player.change = (values) => {
    Object.assign(player.run, values);
    player.redraw();
    on.link();
  };

  player.play = (isPlaying) => {
    player.isPlaying = isPlaying;
    player.change({});
  };

  player.open = (run, isPlaying) => {
    player.run = run;
    player.reach = 0;
    player.play(isPlaying);
  };

  player.show = (at) => {
    player.run.at = at;
    player.play(false);
  };

  // direction: 1 or -1. Side by side, go to the nearer step of the two runs.
  player.step = guarded((direction) => {
    const {at} = player.run;
    isStale = true;
    look();
    const steps = player.views.map((view, i) =>
      direction < 0
        ? view.at < at
          ? view.at
          : view.before
        : view.stopped
          ? END
          : simulators[i].next(linkOf(i, at)),
    );
    player.show(direction < 0 ? Math.max(...steps) : Math.min(...steps));
  });

  // Add clicks, like "kill.A". A click in the past drops the later ones.
  // Return false if the run has no room for them.
  player.click = (...clicks) => {
    const {at, turns} = player.run;
    const kept = player.run.do.filter((click) => timeOf(click) <= at);
    if (kept.length + clicks.length > CLICKS_MAX) {
      on.full();
      player.redraw(); // a list may show the refused choice
      return false;
    }
    player.reach = at;
    player.change({
      do: [...kept, ...clicks.map((click) => `${at}.${click}`)],
      turns: turns.filter((turn) => turn <= at),
    });
    return true;
  };

  // Return the first engine's view of an earlier moment.
  player.viewAt = (at) => simulators[0].view(linkOf(0, at));

  return player;
}
