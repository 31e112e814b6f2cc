// Tells a story of stories.js. The link holds the moments at which its pages
// were turned, so going back in time also turns the pages back.
import {SECOND, newRun} from "./link.js";
import {STORIES} from "./stories.js";
import {classes, el, fill, say, set} from "./web.js";
/** @import {Player} from "./player.js" */
/** @import {View} from "./simulator.js" */
/** @import {Story, StoryPage} from "./stories.js" */

const TIMEOUT = 60 * SECOND; // after that, a page stops waiting for its event
const NAMES = Object.keys(STORIES);

/** @param {string} name */
const find = (name) => document.getElementById(name);
/**
 * @param {string} name
 * @param {string} text
 */
const write = (name, text) => fill(find(name), text);

/**
 * Connect the story's buttons. Return the function that draws it.
 * @param {Player} player
 * @returns {(isNew: boolean) => void}
 */
export function createStory(player) {
  const title = find("story").querySelector("h2");
  /** @type {View | null} */
  let then = null; // the view at the beginning of the page
  /** @type {{at: number, value: unknown} | null} */
  let kept = null; // the event that this page has waited for
  /** @type {string | null} */
  let shownPage = null;
  let wantsFocus = false;

  /** @param {string} name */
  function begin(name) {
    player.open(newRun({...STORIES[name].run, story: name}), true);
    wantsFocus = true;
    scrollTo(0, 0);
  }

  function leave() {
    player.change({story: "", turns: [], guess: ""});
    wantsFocus = true;
  }

  /**
   * Do a page's clicks, and go to the next page.
   * @param {string[]} clicks
   * @param {string | number} [guess]
   */
  function turn(clicks, guess = "") {
    if (!player.click(...clicks)) return;
    player.change({turns: [...player.run.turns, player.run.at], guess});
    player.play(true);
  }

  /**
   * Pause when see() first returns something, and return that from then on.
   * @template Seen
   * @param {() => Seen} see
   * @returns {Seen}
   */
  function keep(see) {
    const value = !kept && see();
    if (value) {
      kept = {at: player.run.at, value};
      player.play(false);
    }
    return /** @type {Seen} */ (kept?.value);
  }

  find("again").onclick = () => begin(player.run.story);
  find("leave").onclick = leave;

  function drawList() {
    fill(
      find("stories").querySelector("ol"),
      NAMES.map((name, i) =>
        el(
          "li",
          {},
          el(
            "button",
            {
              value: name,
              class: classes(i === 0 && "primary"),
              onclick: () => begin(name),
            },
            `${i === 0 ? "▶" : i + 1 + "."} ${say(STORIES[name].title)}`,
          ),
        ),
      ),
    );
  }

  /**
   * @param {string} text
   * @param {(() => void) | null} action
   */
  function drawAction(text, action) {
    write("act", text);
    set(find("act"), {
      hidden: !text,
      "aria-disabled": !action,
      onclick: action,
    });
  }

  /**
   * choose(number): null while no choice can be made.
   * @param {number} count
   * @param {((guess: number) => void) | null} choose
   * @param {number} [guess]
   * @param {number} [right]
   */
  function drawGuesses(count, choose, guess, right) {
    fill(
      find("guesses"),
      [1, 2, 3].slice(0, count).map((number) =>
        el(
          "button",
          {
            class: classes(number === right && "right"),
            "aria-disabled": !choose,
            "aria-pressed": number === guess,
            onclick: () => choose?.(number),
          },
          say(STORIES[player.run.story].guesses[number - 1]),
        ),
      ),
    );
  }

  /** @param {View} view */
  const waitText = (view) =>
    view.at > then.at + TIMEOUT || player.isOver()
      ? say(
          "This run no longer follows the story. Go back in time, or " +
            "begin from the start.",
        )
      : player.isPlaying
        ? say("Watch the picture…")
        : say("The run is paused. Press ▶ below.");

  /**
   * @param {StoryPage[]} pages
   * @param {number} index
   * @param {View} view
   */
  function drawPage(pages, index, view) {
    const page = pages[index];
    const isQuestion = index === pages.length - 1;
    // A page also turns if the viewer uses the normal controls.
    if (page.isDone?.(view) && index === player.run.turns.length)
      player.change({turns: [...player.run.turns, player.run.at]});
    const see = () => page.see(view, then);
    const seen = page.pauses ? keep(see) : see();
    /** @type {(guess?: number) => void} */
    const act = seen && ((guess) => turn(page.act?.(view) ?? [], guess));
    write("seen", seen ? say(page.seen, ...seen) : waitText(view));
    write("answer", "");
    drawGuesses(isQuestion ? 3 : 0, act || null);
    drawAction(
      isQuestion ? "" : page.act ? say(page.button) : say("Next"),
      act ? () => act() : null,
    );
  }

  /**
   * @param {string} name
   * @param {Story} story
   * @param {View} view
   */
  function drawAnswer(name, story, view) {
    const guess = Number(player.run.guess);
    const next = NAMES[NAMES.indexOf(name) + 1];
    const answer = keep(() => story.answer(view, then) || undefined);
    write("seen", answer ? "" : waitText(view));
    write(
      "answer",
      !answer
        ? ""
        : (answer.right === guess
            ? say("Right. ")
            : say("It went differently. ")) +
            say(answer.text, ...answer.values),
    );
    drawGuesses(3, null, guess, answer?.right);
    drawAction(
      answer ? (next ? say("Next story") : say("Close the story")) : "",
      () => (next ? begin(next) : leave()),
    );
  }

  /** @param {string} name */
  function drawStory(name) {
    const {
      run,
      views: [view],
    } = player;
    const story = STORIES[name],
      count = story.pages.length;
    const turns = run.turns.filter((at) => at <= run.at).slice(0, count);
    const page = [name, run.seed, ...turns].join();
    if (page !== shownPage)
      then = turns.length > 0 ? player.viewAt(turns.at(-1)) : view;
    if (page !== shownPage || kept?.at > run.at) kept = null;
    shownPage = page;
    const shown = Math.min(turns.length + 1, count);
    fill(title, say(story.title));
    write("page", `${shown}/${count}`);
    write("told", say(story.pages[shown - 1].text));
    if (turns.length < count) drawPage(story.pages, turns.length, view);
    else drawAnswer(name, story, view);
  }

  return function draw(isNew) {
    const isTold = NAMES.includes(player.run.story);
    const focused = /** @type {HTMLElement} */ (document.activeElement);
    find("story").hidden = !isTold;
    find("stories").hidden = find("setup").hidden = isTold;
    if (isTold) drawStory(player.run.story);
    else if (isNew) drawList();
    // The button that had the focus may be gone.
    if (wantsFocus || focused.hidden)
      (isTold ? title : find("stories").querySelector("button")).focus();
    wantsFocus = false;
  };
}
