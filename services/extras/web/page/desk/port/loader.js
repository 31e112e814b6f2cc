// Keeps one answer of the server up to date for a picture that draws itself
// often.
/** @import {Failure} from "../../common/api.js" */

/**
 * @template Data
 * @typedef {{data?: Data, error?: Failure, isCurrent: boolean}} Loaded
 */

/**
 * @template Data
 * @typedef {object} Loader
 * @property {(name: string, load: () => Promise<Data>) => Loaded<Data>} get
 *   Until load() has answered the question of this name, the result is that of
 *   an earlier one, and isCurrent is false.
 * @property {() => void} renew The answer may have changed.
 * @property {() => void} stop Drop the question and its answer.
 */

const TYPING_MS = 200; // a new question waits so long for the next key
const RETRY_MS = 3000;

/**
 * @template Data
 * @param {() => void} redraw
 * @param {number} pauseMs the least time between two loads of the same question
 * @returns {Loader<Data>}
 */
export function createLoader(redraw, pauseMs) {
  /** @type {{name: string, load: () => Promise<Data>} | null} */
  let question = null;
  /** @type {{name?: string, data?: Data, error?: Failure}} */
  let answer = {};
  /** @type {number | null} */
  let timer = null;
  let loadedAt = 0;
  let isLoading = false,
    isOld = false;

  /** @param {number} ms */
  function plan(ms) {
    clearTimeout(timer);
    timer = setTimeout(run, ms);
  }

  async function run() {
    timer = null;
    if (isLoading || !question) return;

    const {name, load} = question;
    isLoading = true;
    isOld = false;
    answer = await load().then(
      (data) => ({name, data}),
      (error) => ({name, error}),
    );
    isLoading = false;
    loadedAt = Date.now();

    if (question?.name !== name) plan(0);
    else if (answer.error && !answer.error.isPermanent) plan(RETRY_MS);
    else if (isOld) plan(pauseMs);
    redraw();
  }

  return {
    get(name, load) {
      if (question?.name !== name) {
        plan(question ? TYPING_MS : 0);
        question = {name, load};
      }
      return {...answer, isCurrent: answer.name === name};
    },
    renew() {
      isOld = true;
      // The clock may have been set back since the last load.
      if (timer === null) plan(pauseMs - Math.max(0, Date.now() - loadedAt));
    },
    stop() {
      question = null;
      answer = {};
    },
  };
}
