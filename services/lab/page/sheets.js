// The dialogs: a node's faults, the link, and explanations after a click.
import {isLink} from "./link.js";
import {el, facts, fill, note, number, openSheet, say} from "./web.js";
import {signed} from "./words.js";

const LIES = ["silent", "two", "state", "censor", "no"];
const CLOCKS = [-600, -30, 0, 30, 600]; // seconds

const tell = (title, text) => openSheet(title, el("p", {}, text));

export const showFull = () => tell(say("full_title"), say("full"));
export const showPort = (port) =>
  tell(say("port_title", port), say("no_policy"));

export const showBlock = (block) =>
  openSheet(
    say("block_title", number(block.height), block.by ?? say("unknown")),
    facts([
      ["hash", block.hash],
      ["traffic", number(block.txs)],
      ["signers", [...block.signers].join(", ") || "–"],
      ["state", block.forged && say("legend_forged")],
    ]),
  );

export function showNode({node: name, lie, clock}, commands) {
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
  const group = (title, choices) => [
    el("h3", {}, say(title)),
    note(say(title + "_note")),
    el("div", {class: "choices"}, choices.map(button)),
  ];

  const sheet = openSheet(
    say("node_title", name),
    group(
      "lie",
      LIES.map((way) => ({
        click: `lie.${name}.${way}`,
        text: say("lie_" + way),
        isNow: way === (lie ?? "no"),
        isBarred: way !== "no" && !commands.mayLie(name),
      })),
    ),
    group(
      "disk",
      ["lose", "forget"].map((verb) => ({
        click: `${verb}.${name}`,
        text: say("disk_" + verb),
      })),
    ),
    group(
      "clock",
      CLOCKS.map((seconds) => ({
        click: `clock.${name}.${seconds}`,
        isNow: seconds === clock,
        text:
          seconds === 0 ? say("clock_right") : say("seconds", signed(seconds)),
      })),
    ),
  );
}

// Copy the address, and show it: a browser may refuse the clipboard. A link to
// a file on somebody else's disk can be pasted here. onOpen(link) opens it.
export function showLink(address, onOpen) {
  const sheet = openSheet(
    say("link_title"),
    el("p", {role: "status"}, say("copy_yourself")),
    el(
      "textarea",
      {
        rows: 4,
        "aria-label": say("link_title"),
        spellcheck: "false",
        onfocus: ({target}) => target.select(),
      },
      address,
    ),
    note(say("link_note")),
    el("code", {}, "run/sim.sh --replay 'LINK'"),
    el("button", {id: "open", onclick: openLink}, say("open_link")),
  );
  const status = sheet.querySelector("[role=status]");

  function openLink() {
    const link = sheet.querySelector("textarea").value.trim();
    if (!isLink(link)) {
      fill(status, say("bad_link"));
      return;
    }
    sheet.close();
    onOpen(link);
  }

  navigator.clipboard?.writeText(address).then(
    () => fill(status, say("copied")),
    () => {},
  );
}
