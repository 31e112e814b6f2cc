// Sound and vibration, for a pilot who looks at the aircraft and not at the page.
//
// A browser allows both only after a tap or a key on this page.

/** @typedef {keyof typeof SIGNALS} Signal */

// Each tone is [Hz, ms]. The device vibrates in the same rhythm.
const SIGNALS = {
  green: [
    [660, 120],
    [990, 300],
  ],
  amber: Array(4).fill([1400, 90]),
  calm: [[440, 700]],
  setback: [
    [990, 350],
    [740, 350],
    [520, 350],
  ],
};
const GAP_MS = 80; // between two tones
const VOLUME = 0.3;
const STEADY_MS = 10000; // so long must a verdict hold before it sounds again

/** @type {AudioContext | null} */
let audio = null;
/** @type {GainNode | null} */
let playing = null;

/** Use the user's gestures to start the audio, also after a call has stopped it. */
export function enableSignals() {
  for (const type of ["click", "keydown"])
    addEventListener(
      type,
      () => {
        audio ??= window.AudioContext ? new AudioContext() : null;
        audio?.resume().catch(() => {});
      },
      {capture: true},
    );
}

/** @returns {boolean} true if a tap would turn the sound on */
export const isMuted = () =>
  Boolean(window.AudioContext) && audio?.state !== "running";

/**
 * Give a signal in place of the present one. Tones are never queued for a muted
 * page: an old "green" must not sound at the next tap.
 * @param {Signal} name
 */
export function signal(name) {
  const tones = SIGNALS[name];
  if (navigator.userActivation?.hasBeenActive !== false)
    navigator.vibrate?.(tones.flatMap(([, ms]) => [ms, GAP_MS]));

  playing?.disconnect();
  if (audio?.state !== "running") return;
  playing = new GainNode(audio, {gain: VOLUME});
  playing.connect(audio.destination);
  let at = audio.currentTime;
  for (const [frequency, ms] of tones) {
    const tone = new OscillatorNode(audio, {type: "square", frequency});
    tone.connect(playing);
    tone.start(at);
    tone.stop(at + ms / 1000);
    at += (ms + GAP_MS) / 1000;
  }
}

/**
 * Return a function that takes each drawn verdict, and signals a change of its
 * colour. The end of green and the begin of amber sound at once, so the last signal
 * never says more than the page. Another colour that only returns must first hold
 * for a while, so a link that comes and goes makes no storm. Each new setback sounds.
 * @param {(name: Signal) => void} [give]
 * @returns {(colour: Signal, subject: string, now: number) => void} subject: it
 *   changes with each new clearance or other reason for the colour
 */
export function createAnnouncer(give = signal) {
  /** @type {Map<Signal, string>} */
  const subjects = new Map(); // the last one that each colour has sounded for
  /** @type {Signal} */
  let sounded = "amber"; // each page begins with that
  /** @type {Signal} */
  let shown = "amber";
  let shownAt = 0;

  return (colour, subject, now) => {
    if (colour !== shown) [shown, shownAt] = [colour, now];
    const isDue =
      colour === "amber" ||
      sounded !== "amber" ||
      subjects.get(colour) !== subject ||
      now - shownAt >= STEADY_MS;
    const isAnother = colour === "setback" && subjects.get(colour) !== subject;
    if ((colour === sounded && !isAnother) || !isDue) return;
    sounded = colour;
    subjects.set(colour, subject);
    give(colour);
  };
}
