// The dialogs: a node's faults, the link, and explanations after a click.
import {isLink} from "./link.js";
import {
  NC_,
  N_,
  el,
  facts,
  fill,
  note,
  number,
  openSheet,
  say,
  sayWord,
} from "./web.js";
import {signed} from "./words.js";
/** @import {LabCommands} from "./hands.js" */
/** @import {LabBlock, LabNode} from "./simulator.js" */

/**
 * @typedef {{click: string, text: string, isNow?: boolean, isBarred?: boolean}}
 *   Choice
 */

/** @type {Record<string, string>} */
const LIES = {
  silent: N_("Stay silent"),
  two: N_("Send two different blocks"),
  state: N_("Claim a wrong state"),
  censor: N_("Censor the operator ava"),
  no: N_("Be honest"),
};
const CLOCKS = [-600, -30, 0, 30, 600]; // seconds

/**
 * @param {string} title
 * @param {string} text
 */
const tell = (title, text) => openSheet(title, el("p", {}, text));

/** @returns {HTMLDialogElement} */
export const showFull = () =>
  tell(
    say("Too many clicks"),
    say("A run is limited to 200 clicks. Go back in time, or start a new run."),
  );
/**
 * @param {string} port
 * @returns {HTMLDialogElement}
 */
export const showPort = (port) =>
  tell(
    say("Rules and prices of {0}", port),
    say("This port has no rules and no prices."),
  );

/**
 * @param {LabBlock} block
 * @returns {HTMLDialogElement}
 */
export const showBlock = (block) =>
  openSheet(
    say("Block {0} by {1}", number(block.height), block.by ?? say("unknown")),
    facts([
      [say("Hash"), block.hash],
      [say("Transactions"), number(block.txs)],
      [say("Signed by"), [...block.signers].join(", ") || "–"],
      [say("State"), block.forged && say("made up by a Byzantine node")],
    ]),
  );

const DISK_LOSSES = {
  lose: N_("With the guard"),
  forget: N_("Without the guard"),
};

/**
 * @param {LabNode} node
 * @param {LabCommands} commands
 */
export function showNode({node: name, lie, clock}, commands) {
  /** @param {Choice} choice */
  const button = ({click, text, isNow, isBarred}) =>
    el(
      "button",
      {
        value: click,
        "aria-pressed": isNow,
        disabled: isBarred,
        onclick() {
          sheet.close();
          commands.click(click);
        },
      },
      text,
    );
  /**
   * @param {string} title
   * @param {string} text
   * @param {Choice[]} choices
   */
  const group = (title, text, choices) => [
    el("h3", {}, title),
    note(text),
    el("div", {class: "choices"}, choices.map(button)),
  ];

  const sheet = openSheet(
    say("Node {0}", name),
    group(
      say("Lie"),
      say(
        "Most of these faults appear only when the node makes a block. At " +
          "least one node must stay honest.",
      ),
      Object.keys(LIES).map((way) => ({
        click: `lie.${name}.${way}`,
        text: say(LIES[way]),
        isNow: way === (lie ?? "no"),
        isBarred: way !== "no" && !commands.mayLie(name),
      })),
    ),
    group(
      say("Lose the disk"),
      say(
        "The node restarts with an empty disk. Perch's guard keeps it from " +
          "voting until it has recovered.",
      ),
      Object.keys(DISK_LOSSES).map((verb) => ({
        click: `${verb}.${name}`,
        text: sayWord(DISK_LOSSES, verb),
      })),
    ),
    group(
      say("Set the clock wrong"),
      say("Blocks and requests carry the time of day."),
      CLOCKS.map((seconds) => ({
        click: `clock.${name}.${seconds}`,
        isNow: seconds === clock,
        text:
          seconds === 0
            ? say("Right")
            : say(NC_("clock error", "{0} s"), signed(seconds)),
      })),
    ),
  );
}

/**
 * Copy the address, and show it: a browser may refuse the clipboard. A link to
 * a file on somebody else's disk can be pasted here. onOpen(link) opens it.
 * @param {string} address
 * @param {(link: string) => void} onOpen
 */
export function showLink(address, onOpen) {
  const sheet = openSheet(
    say("The link to this moment"),
    el("p", {role: "status"}, say("Copy this text.")),
    el(
      "textarea",
      {
        rows: 4,
        "aria-label": say("The link to this moment"),
        spellcheck: "false",
        onfocus: ({target}) => target.select(),
      },
      address,
    ),
    note(
      say(
        "The link holds the whole run. To open a link from somebody else, " +
          "paste it above. This command runs it without a browser:",
      ),
    ),
    el("code", {}, "run/sim.sh --replay 'LINK'"),
    el("button", {id: "open", onclick: openLink}, say("Open the link above")),
  );
  const status = sheet.querySelector("[role=status]");

  function openLink() {
    const link = sheet.querySelector("textarea").value.trim();
    if (!isLink(link)) {
      fill(status, say("This link does not describe a run"));
      return;
    }
    sheet.close();
    onOpen(link);
  }

  navigator.clipboard?.writeText(address).then(
    () => fill(status, say("The link is copied.")),
    () => {},
  );
}
