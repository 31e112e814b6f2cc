// The hours, prices and holidays of a port, and the coming week before and after
// a change of them.
import {get} from "../../common/api.js";
import {el} from "../../common/dom.js";
import {N_, ownerWords, say, sayWord} from "../../common/words.js";
import {DAY, MINUTE, length} from "../local.js";
import {may} from "../party.js";
import {createSigner, outcomeText, outdatedShape} from "../signing.js";
import {lastKnownShape} from "../stale.js";
import {
  draftFields,
  draftOf,
  hoursText,
  newDraft,
  readDraft,
  rewrite,
  slipText,
} from "./drafts.js";
import {bind, errorText, field, form, message, problemShape} from "./parts.js";
import {
  affectedShape,
  createPreview,
  namesakeSentences,
  refusalShape,
} from "./preview.js";
import {
  hoursSentences,
  laterStart,
  listText,
  periodText,
  priceSentences,
  whereText,
} from "./sentences.js";
import {weekShape} from "./week.js";
/** @import {Clause, Policy, Week} from "#openapi" */
/** @import {Entry} from "../outbox.js" */
/** @import {PortDay, PortView} from "../port.js" */
/** @import {EncodedOp} from "../wire.js" */
/** @import {Draft} from "./drafts.js" */
/** @import {Loaded} from "./loader.js" */
/** @import {Problem} from "./parts.js" */
/** @import {Preview} from "./preview.js" */

/** @typedef {{mood: string, texts: () => string[]}} PolicyReport */

const SLOT_MINUTES = [1, 5, 10, 15, 30, 60, 120];
const SOON_MS = 3 * DAY; // a later change is shown with the week of its start

/** @param {string[]} texts */
const paragraphs = (texts) => texts.map((text) => el("p", {}, text));

/**
 * Return the clauses that a draft can replace. A draft of the holidays names
 * only the dates that it adds and removes, so it replaces nothing.
 * @param {Draft} draft
 * @param {Policy} policy
 */
const namesakesOf = ({kind, name}, {hours, prices}) =>
  (({hours, price: prices})[kind] ?? []).filter(
    (clause) => clause.name === name.trim(),
  );

const DONE = {
  set_hours: N_("The hours are set."),
  set_price: N_("The price is set."),
  set_holidays: N_("The holidays are set."),
};

const LIST_TITLES = {
  hours: N_("Opening hours"),
  price: N_("Prices, which add up"),
  rule: N_("Rules (perch-wallet set-rule changes them)"),
};

const REMOVAL_TITLES = {
  hours: N_("Remove the hours “{0}”"),
  price: N_("Remove the price “{0}”"),
};

const DRAFT_TITLES = {
  hours: N_("Set opening hours"),
  price: N_("Set a price"),
  holidays: N_("Set the holidays"),
};

const SIGN_LABELS = {
  hours: N_("Sign and set the hours"),
  price: N_("Sign and set the price"),
  holidays: N_("Sign and set the holidays"),
};

/** @param {PortView} view */
export function createPolicy(view) {
  const {desk, port, redraw} = view;
  const signer = createSigner(desk, redraw);
  const preview = createPreview(desk, port, redraw);
  const slot = {pad: "", length: "", movement: "2"}; // whose prices the week shows
  /** @type {Draft | null} */
  let draft = null;
  /** @type {PolicyReport | null} */
  let report = null; // the outcome of the last draft
  /** @type {Week | null} */
  let present = null; // the last week without a change
  /** @type {Policy | null} */
  let opened = null; // the policy that the draft's author has seen
  /** @type {Policy | null} */
  let changed = null; // a later one, in which the draft's namesakes differ

  /**
   * Return true if the draft replaces only what its author has seen.
   * @param {Policy} policy
   */
  function compare(policy) {
    const [before, now] = [opened, policy].map((one) =>
      JSON.stringify(namesakesOf(draft, one)),
    );
    if (before !== now) changed = policy;
    return before === now;
  }

  // These operations have no version, and the preview can be seconds old.
  const mayProceed = async () =>
    compare((await get(`previews/${encodeURIComponent(port)}`)).before.policy);

  /** @param {Draft} next */
  function begin(next) {
    if (signer.isBusy()) return;
    draft = next;
    [opened, changed] = [present.policy, null];
    report = null;
    view.focus("#port-draft h3");
  }

  /** @param {PolicyReport | null} outcome */
  function end(outcome) {
    draft = null;
    report = outcome;
    view.focus(outcome ? "#port-set" : "#port-settings h3");
  }

  /** @param {Entry} entry */
  function onSettled(entry) {
    const [{name, fields}] = entry.ops;
    const isRemoval = (fields.hours ?? fields.formula) === "";
    if (entry.state !== "granted") {
      report = {mood: "bad", texts: () => [outcomeText(entry, desk)]};
      view.focus("#port-set");
      return;
    }
    end({
      mood: "good",
      texts: () => [
        isRemoval ? say("It is removed.") : sayWord(DONE, name),
        ...namesakeSentences(port, entry.receipt.ops[0].details),
      ],
    });
  }

  // ---- what the port has ----

  /**
   * @param {string} name
   * @param {string} label
   * @param {() => Draft} make
   */
  const button = (name, label, make) =>
    may(desk.party, "manage") &&
    el(
      "button",
      {
        type: "button",
        key: name,
        "data-draft": name,
        onclick: () => begin(make()),
      },
      label,
    );

  /**
   * @param {string} kind
   * @param {Clause} clause
   */
  function clauseShape(kind, clause) {
    const text = {
      hours: hoursText(clause),
      price: clause.formula,
      rule: clause.when,
    }[kind];
    const from = laterStart(clause);
    const words =
      kind === "hours"
        ? hoursSentences(text)
        : kind === "price"
          ? priceSentences(text, clause.currency)
          : [ownerWords(clause)];

    return el(
      "li",
      {
        class: "stack",
        "data-clause": clause.name,
        key: [clause.name, clause.pad, clause.from, clause.by_authority].join(),
      },
      el(
        "div",
        {class: "bar"},
        el(
          "p",
          {},
          el("b", {}, clause.name),
          " ",
          el(
            "span",
            {class: "note"},
            listText(
              [
                clause.pad && whereText({...clause, port}),
                (from || clause.until) && periodText({...clause, port, from}),
              ].filter(Boolean),
            ),
          ),
        ),
        !clause.by_authority &&
          kind !== "rule" &&
          el(
            "div",
            {class: "choice"},
            button("edit", say("Edit…"), () => draftOf(kind, clause)),
            button("remove", say("Remove…"), () => draftOf(kind, clause, true)),
          ),
      ),
      words.length > 0 && el("p", {}, words.join(" ")),
      el("code", {}, text, clause.currency && ` (${clause.currency})`),
      clause.by_authority &&
        el(
          "p",
          {class: "note"},
          say("The authority has set this, and only it can change it."),
        ),
    );
  }

  /**
   * @param {string} kind
   * @param {Clause[]} all
   * @param {Policy} policy
   */
  function listShape(kind, all, policy) {
    const clauses = all.filter(({until}) => until === 0 || until > Date.now());
    return (
      (kind !== "rule" || clauses.length > 0) &&
      el(
        "div",
        {key: kind, "data-kind": kind, class: "stack"},
        el(
          "div",
          {class: "bar"},
          el("h4", {}, sayWord(LIST_TITLES, kind)),
          kind !== "rule" &&
            button(
              "new",
              kind === "hours" ? say("New hours…") : say("Add a price…"),
              () => newDraft(kind, policy),
            ),
        ),
        clauses.length === 0
          ? el(
              "p",
              {class: "empty"},
              kind === "hours"
                ? say("None: the port is always open.")
                : say("None: slots are free."),
            )
          : el(
              "ul",
              {class: "rows"},
              clauses.map((clause) => clauseShape(kind, clause)),
            ),
      )
    );
  }

  /**
   * @param {Policy} policy
   * @param {boolean} isStale
   */
  const settingsShape = (policy, isStale) =>
    el(
      "section",
      {id: "port-settings", key: "settings", class: "stack"},
      el(
        "h3",
        {tabindex: -1},
        lastKnownShape(isStale),
        say("Present settings"),
      ),
      listShape("hours", policy.hours, policy),
      listShape("price", policy.prices, policy),
      el(
        "div",
        {"data-kind": "holidays", class: "stack"},
        el(
          "div",
          {class: "bar"},
          el("h4", {}, say("Holidays")),
          button("new", say("Edit holidays…"), () =>
            newDraft("holidays", policy),
          ),
        ),
        el(
          "p",
          {class: "note"},
          listText(policy.holidays) || say("None of the port's own."),
        ),
        policy.authority_holidays.length > 0 &&
          el(
            "p",
            {class: "note"},
            say("Of the authority: {0}", listText(policy.authority_holidays)),
          ),
      ),
      listShape("rule", policy.rules, policy),
    );

  // ---- a change ----

  /**
   * @param {string[]} pads
   * @param {Problem} [found]
   */
  const draftShape = (pads, found) =>
    el(
      "section",
      {id: "port-draft", key: "draft"},
      form(
        draft.key,
        el(
          "div",
          {class: "bar"},
          el(
            "h3",
            {tabindex: -1},
            sayWord(
              draft.removes ? REMOVAL_TITLES : DRAFT_TITLES,
              draft.kind,
              draft.name,
            ),
          ),
          el(
            "button",
            {
              type: "button",
              class: "dismiss",
              "aria-disabled": signer.isBusy(),
              onclick: () => signer.isBusy() || end(null),
            },
            say("Discard"),
          ),
        ),
        el(
          "fieldset",
          {class: "stack", disabled: signer.isBusy()},
          draftFields(draft, {...view, pads, wrong: found?.field}),
        ),
      ),
    );

  /**
   * The wallet reads more spellings than the ledger. The server offers the same
   * one, and it goes into the field, where the owner sees it.
   * @param {Preview} preview
   */
  function spellingShape({code, op, spelled}) {
    const [typed, ...condition] = op.fields.hours?.split(" if ") ?? [];
    const text = [spelled, ...condition].join(" if ");
    return (
      code === "bad_rule" &&
      spelled &&
      spelled !== typed &&
      el(
        "button",
        {
          type: "button",
          class: "spelled",
          onclick() {
            rewrite(draft, text);
            view.focus("#port-draft h3");
          },
        },
        say("Write it as {0}", text),
      )
    );
  }

  function changedShape() {
    const clauses = namesakesOf(draft, changed);
    return outdatedShape(
      say("Keep my entries"),
      () => {
        [opened, changed] = [changed, null];
        preview.stop(); // its policy may be older
        view.focus("#port-draft h3");
      },
      clauses.length === 0
        ? el("p", {}, say("It is removed."))
        : clauses.map((clause) =>
            el(
              "p",
              {},
              say(
                "Now: {0}",
                listText([
                  draft.kind === "hours"
                    ? hoursText(clause)
                    : `${clause.formula} ${clause.currency}`.trim(),
                  whereText({...clause, port}),
                  periodText({...clause, port, from: laterStart(clause)}),
                ]),
              ),
            ),
          ),
    );
  }

  /**
   * The last verdict stays while the next one loads, so that nothing jumps.
   * @param {EncodedOp[]} ops
   * @param {Loaded<Preview>} options
   */
  function signShape(ops, {data, error, isCurrent}) {
    const sign = signer.shape(ops, {
      mayProceed,
      onSettled,
      danger: draft.removes,
      isStale: !isCurrent,
      label: draft.removes
        ? say("Sign and remove")
        : sayWord(SIGN_LABELS, draft.kind),
    });
    if (signer.isBusy()) return sign;
    if (changed) return changedShape();
    if (error)
      return message("bad", say("There is no preview. {0}", errorText(error)));
    return data?.code === "granted"
      ? sign
      : !isCurrent && el("p", {class: "note"}, say("Checking the change…"));
  }

  /**
   * Describe what a granted draft does to other settings and to reservations.
   * @param {Loaded<Preview>} answer
   */
  function effectsShape({data, isCurrent}) {
    // An operation changes nothing before its start, so no receipt names that part.
    const isPutOff =
      !draft.removes && draft.plannedFrom > 0 && draft.from > draft.plannedFrom;
    const namesakes = [
      ...(isPutOff
        ? [
            say(
              "Choosing a later start time does not postpone the planned setting that you are editing. The original setting still applies from its planned start until the new start time.",
            ),
          ]
        : []),
      ...namesakeSentences(port, data.details),
    ];
    return el(
      "div",
      {key: "effects", class: "stack", "aria-busy": !isCurrent},
      slipText(draft) &&
        el("p", {class: "slip message warn", role: "alert"}, slipText(draft)),
      namesakes.length > 0 &&
        el(
          "div",
          {class: "namesakes message stack warn"},
          paragraphs(namesakes),
        ),
      draft.kind === "price"
        ? el(
            "p",
            {class: "affected"},
            say(
              "Existing reservations keep their price, unless their operator moves them.",
            ),
          )
        : affectedShape(data, say("No reservation is outside these hours.")),
    );
  }

  /**
   * @param {string[]} pads
   * @param {number} duration
   */
  function slotShape(pads, duration) {
    const inputs = bind(slot, redraw);
    const lengths = [
      ...new Set([duration, ...SLOT_MINUTES.map((each) => MINUTE * each)]),
    ];
    return el(
      "div",
      {class: "row"},
      field(
        N_("Pad"),
        inputs.select(
          "pad",
          pads.map((name) => [name, name]),
          {key: draft?.pad, disabled: Boolean(draft?.pad)},
        ),
      ),
      field(
        N_("Price for a slot of"),
        inputs.select(
          "length",
          lengths.sort((a, b) => a - b).map((ms) => [String(ms), length(ms)]),
        ),
      ),
      field(
        N_("Movement"),
        inputs.select("movement", [
          ["2", say("landing")],
          ["1", say("take-off")],
        ]),
      ),
    );
  }

  /** @param {PortDay} day */
  function shape({port: {pads: all, duration}, isStale}) {
    const pads = all.map(({name}) => name);
    const {ops = null, problem: found} = draft
      ? readDraft(port, draft, desk.ledger.loaded())
      : {};
    slot.pad = draft?.pad || slot.pad || pads[0];
    slot.length ||= String(duration);

    const answer = preview.get(ops, {
      ...slot,
      ...(ops && draft.from > Date.now() + SOON_MS && {from: draft.from}),
    });
    const {data, error, isCurrent} = answer;
    const isRefused = ops && isCurrent && data && data.code !== "granted";
    present = data?.before ?? present;
    if (!present) return error ? message("bad", errorText(error)) : null;
    if (draft && data?.before && !signer.isBusy()) compare(data.before.policy);

    return el(
      "div",
      {key: "policy", class: "columns"},
      el(
        "div",
        {class: "stack"},
        el(
          "div",
          {
            id: "port-set",
            role: "status",
            tabindex: -1,
            class: report ? "message stack " + report.mood : "unseen",
          },
          paragraphs(report?.texts() ?? []),
        ),
        !present.policy.has_local_time &&
          message(
            "warn",
            say(
              "This port has no local time, so its hours are those of UTC. To " +
                "change that: perch-wallet set-local-time --port {0} --zone " +
                "Asia/Tokyo",
              port,
            ),
          ),
        draft
          ? draftShape(pads, found)
          : settingsShape(present.policy, isStale),
        el(
          "div",
          {
            id: "port-fault",
            role: "status",
            class: isRefused ? null : "unseen",
          },
          isRefused && refusalShape(desk, data, spellingShape(data)),
        ),
        problemShape(found),
        ops && !changed && data?.code === "granted" && effectsShape(answer),
      ),
      el(
        "section",
        {id: "port-week", class: "stack"},
        el(
          "h3",
          {},
          ops ? say("The week with this change") : say("The coming week"),
        ),
        slotShape(pads, duration),
        el(
          "div",
          {class: "stack", "aria-busy": !isCurrent},
          weekShape(present, data?.after ?? present),
        ),
        ops
          ? signShape(ops, answer)
          : error && message("bad", errorText(error)),
      ),
    );
  }

  return {
    shape,
    stop: preview.stop,
    renew: () => signer.isBusy() || preview.renew(),
  };
}
