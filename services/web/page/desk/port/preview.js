// Asks the server what operations would change, and shows that. A preview is the
// server's word, and nothing of it is signed.
import {get, loadRefusals, post} from "../../common/api.js";
import {el} from "../../common/dom.js";
import {groupBy} from "../../common/lists.js";
import {number, say, settings} from "../../common/words.js";
import {clockOf} from "../local.js";
import {causeOf} from "../signing.js";
import {hex, openOperation, openReceipt, unhex, unsignedTx} from "../wire.js";
import {createLoader} from "./loader.js";
import {message, operatorText} from "./parts.js";
import {laterStart, listText, periodText, whereText} from "./sentences.js";

const PAUSE_MS = 3000;
const LISTED_MAX = 50;
const UNFOLDED_MAX = 8; // a longer list is folded, below its sums

// The ledger's sentences for these name options of the wallet.
const OWN_WORDS = [
  "pad_closed",
  "other_closure",
  "notice",
  "no_holidays",
  "other_hours",
  "currency",
  "too_many_rules",
  "unknown_rule",
  "holiday_date",
];

async function load(desk, port, ops, query) {
  const path = "previews/" + encodeURIComponent(port);
  if (!ops) return get(path, query);

  const answer = await post(
    path + "?" + new URLSearchParams(query),
    unsignedTx(desk.party.hex, ops),
  );
  const receipt = openReceipt(unhex(answer.receipt));
  const code = causeOf(receipt) ?? "granted";
  return {
    ...answer,
    code,
    op: openOperation(ops[0]),
    details: receipt.ops[0]?.details,
    faults: code === "bad_rule" && (await loadRefusals()).bad_rule.faults,
  };
}

// Return a loader whose get(ops, query) has the preview of one operation, or the
// present week if ops is null.
export function createPreview(desk, port, redraw) {
  const loader = createLoader(redraw, PAUSE_MS);
  return {
    ...loader,
    get: (ops, query) =>
      loader.get(
        JSON.stringify([ops?.map(({kind, body}) => [kind, hex(body)]), query]),
        () => load(desk, port, ops, query),
      ),
  };
}

// ---- refusals ----

// Show an expression with the place of its fault, which counts bytes.
function faultShape({op, details: {fault, at, size}, faults}) {
  const bytes = new TextEncoder().encode(op.fields.hours ?? op.fields.formula);
  const part = (from, until) =>
    new TextDecoder().decode(bytes.slice(from, until));
  const marked = part(at, at + size);
  const fix =
    fault === "unknown_field"
      ? say("port_unknown_field")
      : (faults[fault]?.[settings.language] ?? fault);
  return [
    el(
      "code",
      {},
      part(0, at),
      el("mark", {}, marked || " ? "),
      part(at + size),
    ),
    el(
      "p",
      {},
      marked
        ? say("port_fault_at", marked, [...part(0, at)].length + 1, fix)
        : say("port_fault_end", fix),
    ),
  ];
}

export const refusalShape = (desk, preview, ...more) =>
  message(
    "bad",
    preview.code === "bad_rule"
      ? faultShape(preview)
      : el(
          "p",
          {},
          say(
            "port_would_refuse",
            OWN_WORDS.includes(preview.code)
              ? say("port_refused_" + preview.code)
              : desk.refusal(preview.code),
          ),
        ),
    more,
  );

// ---- what changes ----

// Return sentences about the older hours or prices that an operation meets.
export function namesakeSentences(port, details) {
  if (details?.type !== "namesakes") return [];
  const others = details.namesakes_total - details.namesakes.length;
  return [
    ...details.namesakes.map((old) =>
      say(
        ["port_replaced", "port_stays", "port_beside"][old.effect],
        `${old.expression} ${old.currency}`.trim(),
        whereText({...old, port}),
        periodText({...old, port, from: laterStart(old)}),
      ),
    ),
    ...(others > 0 ? [say("port_namesakes_more", others)] : []),
  ];
}

const effectText = ({effect, pair}) =>
  say(
    effect === "revoked" && pair
      ? "port_effect_flight"
      : "port_effect_" + effect,
  );

const reservationsShape = (list) =>
  el(
    "ul",
    {class: "rows"},
    list.map((one) =>
      el(
        "li",
        {key: one.reservation, "data-effect": one.effect},
        listText([operatorText(one), one.aircraft].filter(Boolean)),
        ": ",
        el("b", {}, effectText(one)),
        el(
          "small",
          {},
          listText([
            clockOf(one.port).span(one.start, one.end),
            say("port_pad", one.pad),
          ]),
        ),
      ),
    ),
  );

function sumsShape(affected) {
  const counts = (own) =>
    listText(
      [...groupBy(own, effectText)].map(([text, all]) =>
        say("port_count", number(all.length), text),
      ),
    );
  return [
    el(
      "ul",
      {class: "operators"},
      [...groupBy(affected, operatorText)].map(([name, own]) =>
        el("li", {key: name}, el("b", {}, name), ": ", counts(own)),
      ),
    ),
    el(
      "details",
      {},
      el(
        "summary",
        {},
        say(
          affected.length > LISTED_MAX ? "port_list_first" : "port_list",
          LISTED_MAX,
        ),
      ),
      reservationsShape(affected.slice(0, LISTED_MAX)),
    ),
  ];
}

// Say whose reservations a change concerns. none: the word if there are none.
export const affectedShape = ({affected, complete}, none) =>
  affected.length === 0 && complete
    ? el("p", {class: "affected"}, say(none))
    : el(
        "div",
        {class: "affected message stack warn"},
        el("p", {}, el("b", {}, say("port_affected", number(affected.length)))),
        !complete && el("p", {}, say("port_affected_more")),
        affected.length > UNFOLDED_MAX
          ? sumsShape(affected)
          : reservationsShape(affected),
      );
