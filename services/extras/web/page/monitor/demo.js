// Commands of a demo cluster: cut links, kill nodes, and undo both. They work
// only with the token from the address that run/cluster.sh prints.
import {control} from "../common/api.js";
import {errorText} from "./server_text.js";
import {say} from "../common/words.js";
/** @import {Status} from "../common/feed.js" */
/** @import {Text} from "../common/words.js" */
/** @import {Commands} from "./nodes.js" */

/** @type {string} */
const token =
  decodeURIComponent(location.hash.slice(1)) || (history.state?.token ?? "");
const NOTICE_MS = 6000;
/** @type {(text: Text | null, failed: boolean) => void} */
let tell = () => {};
/** @type {number | null} */
let timer = null;
let queue = Promise.resolve(); // the server runs one command at a time

// The explorer's addresses are for sharing, so they have no token. Their entries
// in the tab's history keep it across a reload.
export const tabState = {token};
export const homeAddress =
  location.pathname + (token && "#" + encodeURIComponent(token));

// The desk needs the token, too: with it, the viewer gets a party's key.
export const deskAddress =
  "desk/" + (token && "#" + new URLSearchParams({demo: token}));

let allowed = false;
/**
 * Allow commands only while the page shows the present.
 * @param {Status | null} network
 * @param {boolean} isLive
 */
export const allowDemo = (network, isLive) => {
  allowed = Boolean(token && network?.demo && isLive);
};
/** @returns {boolean} */
export const isDemo = () => allowed;

/**
 * @param {typeof tell} onText gets what happens now; "" when nothing is left to
 *   do
 */
export function onDemo(onText) {
  tell = onText;
}

/**
 * Run a command. a: a node, or several with commas. b: for cut, another node or
 * all.
 * @param {string} command
 * @param {string} [a]
 * @param {string} [b]
 */
export function run(command, a = "", b = "") {
  queue = queue
    .then(async () => {
      clearTimeout(timer);
      tell(() => say("Working: {0}", [command, a, b].join(" ").trim()), false);
      await control(token, command, {a, b});
      // The nodes notice a cut link only when nothing comes over it any more.
      tell(
        () =>
          say(
            "Done: {0}. The nodes notice it within some seconds.",
            [command, a, b].join(" ").trim(),
          ),
        false,
      );
      timer = setTimeout(() => tell(null, false), NOTICE_MS);
    })
    .catch((error) => {
      tell(() => say("The command has failed. {0}", errorText(error)), true);
      timer = setTimeout(() => tell(null, false), 2 * NOTICE_MS);
    });
}

// The commands for nodes.js. A demo cluster heals only all links at once.
/** @type {Commands} */
export const commands = {
  cut: (a, b) => run("cut", a, b),
  join: () => run("heal"),
  isolate: (names) => run("cut", names.join(), "all"),
  kill: (name) => run("kill", name),
  restart: (name) => run("restart", name),
};
