// Keeps one answer of the server up to date for a picture that draws itself
// often.

const TYPING_MS = 200; // a new question waits so long for the next key
const RETRY_MS = 3000;

// pauseMs: the least time between two loads of the same question.
export function createLoader(redraw, pauseMs) {
  let question = null; // {name, load}
  let answer = {}; // {name, data} or {name, error}
  let timer = null,
    loadedAt = 0;
  let isLoading = false,
    isOld = false;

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
    else if (isOld || answer.error?.isUnanswered)
      plan(answer.error ? RETRY_MS : pauseMs);
    redraw();
  }

  return {
    // Return {data, error, isCurrent}. Until load() has answered the question of
    // this name, they are those of an earlier one, and isCurrent is false.
    get(name, load) {
      if (question?.name !== name) {
        plan(question ? TYPING_MS : 0);
        question = {name, load};
      }
      return {...answer, isCurrent: answer.name === name};
    },
    // The answer may have changed.
    renew() {
      isOld = true;
      if (timer === null) plan(loadedAt + pauseMs - Date.now());
    },
    // Drop the question and its answer.
    stop() {
      question = null;
      answer = {};
    },
  };
}
