// Asks the server what operations would change, and shows that. A preview is the
// server's word, and nothing of it is signed.
import {get, loadRefusals, queryText} from "../../common/api.js";
import {el} from "../../common/dom.js";
import {groupBy} from "../../common/lists.js";
import {NC_, N_, number, say, sayWord, settings} from "../../common/words.js";
import {postCurrent} from "../dry_run.js";
import {clockOf} from "../local.js";
import {causeOf} from "../signing.js";
import {hex, openOperation, openReceipt, unhex, unsignedTx} from "../wire.js";
import {createLoader} from "./loader.js";
import {message, operatorText} from "./parts.js";
import {laterStart, listText, periodText, whereText} from "./sentences.js";
/** @import {Answer} from "../../common/answers.d.ts" */
/** @import {Child} from "../../common/dom.js" */
/** @import {Op} from "../codec.mjs" */
/** @import {Desk} from "../main.js" */
/** @import {EncodedOp, OpDetails} from "../wire.js" */
/** @import {Loader} from "./loader.js" */

/**
 * Without operations, a preview has only the week `before`.
 * @typedef {Partial<Answer<"previews/PORT", "post">> & {code?: string, op?: Op,
 *   details?: OpDetails | null, faults?: Answer<"refusals">[string]["faults"]}}
 *   Preview
 */

/**
 * @typedef {{[Name in "pad" | "from" | "length" | "movement"]?: string |
 *   number}} PreviewQuery
 */

/** @typedef {Preview["affected"][number]} Affected */

const PAUSE_MS = 3000;
const LISTED_MAX = 50;
const UNFOLDED_MAX = 8; // a longer list is folded, below its sums

// The ledger's sentences for these name options of the wallet.
/** @type {Record<string, string>} */
const OWN_WORDS = {
  other_closure: N_("only the authority can end its closure"),
  unknown_closure: N_("this closure has ended already"),
  notice: N_(
    "a planned closure begins at least 10 minutes from now; begin later, " +
      "or close at once",
  ),
  no_holidays: N_("the port has no holidays for that year; enter them first"),
  other_hours: N_(
    "hours with another name apply in that period; edit those hours, or " +
      "use their name",
  ),
  currency: N_(
    "other prices in that period have another currency; use that " +
      "currency, or remove those prices first",
  ),
  too_many_rules: N_(
    "a port can have 8 sets of hours and 4 prices at a time, and 12 of " +
      "each including planned changes; remove one",
  ),
  unknown_rule: N_(
    "no setting with this name applies in that period; change the period",
  ),
  holiday_date: N_(
    "a port has up to 128 holidays, until the year after next; remove some",
  ),
};

/**
 * @param {Desk} desk
 * @param {string} port
 * @param {EncodedOp[] | null} ops
 * @param {PreviewQuery} query
 * @returns {Promise<Preview>}
 */
async function load(desk, port, ops, query) {
  const name = encodeURIComponent(port);
  if (!ops) return get(`previews/${name}?${queryText(query)}`);

  const answer = await postCurrent(
    desk,
    `previews/${name}?${queryText(query)}`,
    unsignedTx(desk.party.key.hex, ops),
  );
  const receipt = openReceipt(unhex(answer.receipt));
  const code = causeOf(receipt) ?? "granted";
  const at = Math.max(
    0,
    receipt.ops.findIndex((op) => op.code === code),
  );
  return {
    ...answer,
    code,
    op: openOperation(ops[at]),
    details: receipt.ops[at]?.details,
    faults: code === "bad_rule" && (await loadRefusals()).bad_rule.faults,
  };
}

/**
 * Return a loader whose get(ops, query) has the preview of a transaction, or
 * the present week if ops is null.
 * @param {Desk} desk
 * @param {string} port
 * @param {() => void} redraw
 */
export function createPreview(desk, port, redraw) {
  /** @type {Loader<Preview>} */
  const loader = createLoader(redraw, PAUSE_MS);
  return {
    ...loader,
    /**
     * @param {EncodedOp[] | null} ops
     * @param {PreviewQuery} query
     */
    get: (ops, query) =>
      loader.get(
        JSON.stringify([ops?.map(({kind, body}) => [kind, hex(body)]), query]),
        () => load(desk, port, ops, query),
      ),
  };
}

// ---- refusals ----

/**
 * Show an expression with the place of its fault, which counts bytes.
 * @param {Preview} preview
 */
function faultShape({op, details: {fault, at, size}, faults}) {
  const bytes = new TextEncoder().encode(op.fields.hours ?? op.fields.formula);
  /**
   * @param {number} from
   * @param {number} [until]
   */
  const part = (from, until) =>
    new TextDecoder().decode(bytes.slice(from, until));
  const marked = part(at, at + size);
  const fix =
    fault === "unknown_field"
      ? say("no field has this name; the usual ones are listed above")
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
        ? say(
            "“{0}” at character {1}: {2}.",
            marked,
            [...part(0, at)].length + 1,
            fix,
          )
        : say("At the end: {0}.", fix),
    ),
  ];
}

/**
 * @param {Desk} desk
 * @param {Preview} preview
 * @param {...Child} more
 * @returns {Child}
 */
export const refusalShape = (desk, preview, ...more) =>
  message(
    "bad",
    preview.code === "bad_rule"
      ? faultShape(preview)
      : el(
          "p",
          {},
          say(
            "This would be refused: {0}",
            Object.hasOwn(OWN_WORDS, preview.code)
              ? say(OWN_WORDS[preview.code])
              : desk.refusal(preview.code, preview.op),
          ),
        ),
    more,
  );

// ---- what changes ----

/**
 * Return sentences about the older hours or prices that an operation meets.
 * @param {string} port
 * @param {OpDetails | null} details
 * @returns {string[]}
 */
export function namesakeSentences(port, details) {
  if (details?.type !== "namesakes") return [];
  const others = details.namesakes_total - details.namesakes.length;
  return [
    ...details.namesakes.map((old) =>
      say(
        [
          N_("“{0}” no longer applies to {1}, {2}."),
          N_("“{0}” stays for {1}, {2}. The new one does not apply then."),
          N_("“{0}” applies, too, to {1}, {2}."),
        ][old.effect],
        `${old.expression} ${old.currency}`.trim(),
        whereText({...old, port}),
        periodText({...old, port, from: laterStart(old)}),
      ),
    ),
    ...(others > 0
      ? [say("Other settings of this name that are affected: {0}.", others)]
      : []),
  ];
}

const EFFECTS = {
  revoked: NC_("reservation", "revoked"),
  flight: N_("revoked with its whole flight"),
  diverted: N_("moves to its alternate"),
  in_air: N_(
    "stays: the aircraft may be in the air, and its pilot chooses a place",
  ),
  stays: N_("stays"),
  outside: N_("stays, outside the hours"),
};

/** @param {Affected} affected */
const effectText = ({effect, pair}) =>
  sayWord(EFFECTS, effect === "revoked" && pair ? "flight" : effect);

/** @param {Affected} one */
function reservationShape(one) {
  const {time} = clockOf(one.port);
  return el(
    "li",
    {key: one.reservation, "data-effect": one.effect},
    listText([operatorText(one), one.aircraft].filter(Boolean)),
    ": ",
    el("b", {}, effectText(one)),
    el(
      "small",
      {},
      listText([
        `${time(one.start)}–${time(one.end)}`,
        say("Pad {0}", one.pad),
      ]),
    ),
  );
}

/** @param {Affected} one */
function dayText({port, start}) {
  const {day, withZone} = clockOf(port);
  return withZone(day(start), start);
}

/**
 * Describe a list for each day, so the date and the zone appear once.
 * @param {Affected[]} list
 */
const reservationsShape = (list) =>
  [...groupBy(list, dayText)].map(([day, own]) => [
    el("p", {class: "note"}, day),
    el("ul", {class: "rows"}, own.map(reservationShape)),
  ]);

/** @param {Affected[]} affected */
function sumsShape(affected) {
  /** @param {Affected[]} own */
  const counts = (own) =>
    listText(
      [...groupBy(own, effectText)].map(([text, all]) =>
        say("{0} × {1}", number(all.length), text),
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
        affected.length > LISTED_MAX
          ? say("The first {0} reservations", LISTED_MAX)
          : say("Each reservation", LISTED_MAX),
      ),
      reservationsShape(affected.slice(0, LISTED_MAX)),
    ),
  ];
}

/**
 * Say whose reservations a change concerns. none: the text if there are none.
 * @param {Preview} preview
 * @param {string} none
 * @returns {Child}
 */
export const affectedShape = ({affected, complete}, none) =>
  affected.length === 0 && complete
    ? el("p", {class: "affected"}, none)
    : el(
        "div",
        {class: "affected message stack warn"},
        el(
          "p",
          {},
          el(
            "b",
            {},
            affected.length === 1
              ? say("This affects 1 reservation.")
              : say("This affects {0} reservations.", number(affected.length)),
          ),
        ),
        !complete &&
          el(
            "p",
            {},
            say(
              "The port has too many reservations to check them all. More may be affected.",
            ),
          ),
        affected.length > UNFOLDED_MAX
          ? sumsShape(affected)
          : reservationsShape(affected),
      );
