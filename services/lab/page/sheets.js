// The dialogs: a node's faults, the link, and explanations after a click.
import {isLink} from "./link.js";
import {facts, number, openSheet, say} from "./web.js";
import {signed} from "./words.js";

const LIES = ["silent", "two", "state", "censor", "no"];
const CLOCKS = [-600, -30, 0, 30, 600]; // seconds

const tell = (title, text) =>
  openSheet(title, (sheet) => sheet.append("p").text(text));

export const showFull = () => tell(say("full_title"), say("full"));
export const showPort = (port) =>
  tell(say("port_title", port), say("no_policy"));

export const showBlock = (block) => openSheet(
  say("block_title", number(block.height), block.by ?? say("unknown")),
  (sheet) => facts(sheet, [["hash", block.hash], ["traffic", number(block.txs)],
    ["signers", [...block.signers].join(", ") || "–"],
    ["state", block.forged && say("legend_forged")]]));

// choices: {click, text, isNow, isBarred}
function addChoices(sheet, title, choices, commands) {
  sheet.append("h3").text(say(title));
  sheet.append("p").attr("class", "note").text(say(title + "_note"));
  sheet.append("div").attr("class", "choices").selectAll("button").data(choices)
    .join("button").text((d) => d.text).attr("value", (d) => d.click)
    .attr("aria-pressed", (d) => d.isNow)
    .property("disabled", (d) => d.isBarred)
    .on("click", (d) => {
      sheet.node().close();
      commands.click(d.click);
    });
}

export function showNode({node: name, lie, clock}, commands) {
  openSheet(say("node_title", name), (sheet) => {
    addChoices(sheet, "lie", LIES.map((way) => ({click: `lie.${name}.${way}`,
      text: say("lie_" + way), isNow: way === (lie ?? "no"),
      isBarred: way !== "no" && !commands.mayLie(name)})), commands);
    addChoices(sheet, "disk", ["lose", "forget"].map((verb) =>
      ({click: `${verb}.${name}`, text: say("disk_" + verb)})), commands);
    addChoices(sheet, "clock", CLOCKS.map((seconds) => ({
      click: `clock.${name}.${seconds}`, isNow: seconds === clock,
      text: seconds === 0 ? say("clock_right")
        : say("seconds", signed(seconds))})), commands);
  });
}

// Copy the address, and show it: a browser may refuse the clipboard. A link to
// a file on somebody else's disk can be pasted here. onOpen(link) opens it.
export function showLink(address, onOpen) {
  openSheet(say("link_title"), (sheet) => {
    const status = sheet.append("p").attr("role", "status")
      .text(say("copy_yourself"));
    const text = sheet.append("textarea").attr("rows", 4)
      .attr("aria-label", say("link_title")).attr("spellcheck", false)
      .property("value", address).on("focus", () => text.node().select());
    sheet.append("p").attr("class", "note").text(say("link_note"));
    sheet.append("code").text("run/sim.sh --replay 'LINK'");
    sheet.append("button").attr("id", "open").text(say("open_link"))
      .on("click", () => {
        const link = text.property("value").trim();
        if (!isLink(link)) {
          status.text(say("bad_link"));
          return;
        }
        sheet.node().close();
        onOpen(link);
      });
    navigator.clipboard?.writeText(address).then(
      () => status.text(say("copied")), () => {});
  });
}
