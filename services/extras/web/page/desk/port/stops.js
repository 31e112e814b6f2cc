// The stops of a port's pads. Each key has a stop of its own, as each worker in a
// factory has a padlock: a pad is in service only when all have been released.
//
// A stop has no form and no signer, because nothing may delay or disable it. Its
// button is in a bar of its own (stop_bar.js), and never becomes a release. Its
// owner releases it with one tap. pads.js has the form that overrides a colleague's.
import {el} from "../../common/dom.js";
import {isolated} from "../../common/names.js";
import {NC_, N_, say} from "../../common/words.js";
import {clockOf} from "../local.js";
import {may} from "../party.js";
import {outcomeText} from "../signing.js";
import {lastKnownShape} from "../stale.js";
import {operation} from "../wire.js";
import {errorText} from "./parts.js";
import {ownRecords, sharedStops} from "./records.js";
/** @import {Pad, Stop} from "#openapi" */
/** @import {Child} from "../../common/dom.js" */
/** @import {Party} from "../party.js" */
/** @import {PortDay, PortView} from "../port.js" */
/** @import {TaskReport} from "./pads.js" */

/**
 * @typedef {object} Mark
 * @property {string} [word] a marked text for the Stop button
 * @property {number} [grantedAt] the report lasts until the view has a later state
 */

/** @typedef {TaskReport & Mark} Progress */

// A late release could arrive when an aircraft waits, and nobody looks at the pad.
export const RELEASE_VALID_MS = 30000;
// A new row moves the buttons below it. An earlier tap was meant for another button.
const READ_MS = 1500;

/**
 * Return who holds a stop.
 * @param {Party} party
 * @param {Stop} stop
 * @returns {string}
 */
export function holderText(party, {key}) {
  if (key === party.key.hex) return say("you");
  if (key === null) return say("a stop button or several people");
  if (key === party.hex) return say("the port's own key");
  const label = party.keys.find((one) => one.key === key)?.label;
  return label ? isolated(label) : say("the key {0}", key.slice(0, 8));
}

/**
 * In all functions, the pad "" means all pads.
 * @param {PortView} view
 * @param {(pad: string, stop: Stop, targets: string[]) => Child} overrideButton
 */
export function createStops(view, overrideButton) {
  const {desk, port, redraw} = view;
  /** @type {Map<string, Progress>} */
  const progress = new Map(); // of this page's last stop or release, by pad
  let layout = "",
    movedAt = -Infinity;

  /**
   * @param {string} pad
   * @param {Progress} report
   */
  function show(pad, report) {
    progress.set(pad, report);
    redraw();
  }

  // A stop of all pads includes each pad whose own stop has failed.
  function dropFailedStops() {
    for (const [pad, {mood, word}] of progress)
      if (mood === "bad" && word) progress.delete(pad);
  }

  /**
   * Send one transaction. The pad's row shows `waiting` meanwhile, and then the outcome.
   * @param {string} pad
   * @param {Parameters<typeof desk.outbox.send>[1]} ops
   * @param {{waiting: string, granted: string, failed: string, validMs?: number}} options
   */
  async function send(pad, ops, {waiting, granted, failed, validMs}) {
    const isStop = !validMs;
    /** @param {() => string} text */
    const fail = (text) =>
      show(pad, {mood: "bad", text, word: isStop && NC_("stop", "failed")});

    show(pad, {
      mood: "warn",
      text: () => say(waiting),
      word: isStop && NC_("stop", "unconfirmed"),
    });
    try {
      const entry = await desk.outbox.send(desk.party.key, ops, {
        isUrgent: true,
        isSeparate: true,
        validMs,
        ...(isStop && {now: desk.now()}), // a wrong clock must not defeat a stop
      });
      const isGranted = entry.state === "granted";
      desk.pending.settle(entry, isGranted);
      if (isGranted && isStop && pad === "") dropFailedStops();
      if (isGranted)
        show(pad, {
          mood: "",
          text: () => say(granted),
          word: isStop && NC_("stop", "confirmed"),
          grantedAt: Date.now(),
        });
      else fail(() => say(failed, outcomeText(entry, desk)));
      view.renew();
    } catch (error) {
      fail(() => say("Nothing was sent. {0}", errorText(error)));
    }
  }

  /** @param {string} pad */
  function stop(pad) {
    const reason = say("keep clear");
    return send(pad, [operation("stop_pad", {port, pad, reason})], {
      waiting: N_(
        "The stop is not confirmed yet. If this message stays, stop the pad's device with its own controls.",
      ),
      granted: N_("The stop is confirmed."),
      failed: N_("The pad is not stopped. {0}"),
    });
  }

  /**
   * @param {string} pad
   * @param {Stop} record
   * @param {string[]} targets
   */
  function release(pad, {number}, targets) {
    const ops = targets.map((target) =>
      operation("release_stop", {port, pad: target, number}),
    );
    return send(pad, ops, {
      waiting: N_("The release is not confirmed yet."),
      granted: N_("The release is confirmed."),
      failed: N_("The stop is not released. {0}"),
      validMs: RELEASE_VALID_MS,
    });
  }

  /**
   * Call this at each drawing, before the rows.
   * @param {PortDay} day
   * @param {string | null} opened the pad whose actions are shown
   */
  function follow({port: {pads}, askedAt}, opened) {
    for (const [pad, {grantedAt}] of progress)
      if (grantedAt < askedAt) progress.delete(pad);

    const present = JSON.stringify([
      opened,
      [...progress.keys()],
      pads.map(({stops, closures, blocked}) => [stops, closures, blocked]),
    ]);
    if (present === layout) return;
    [layout, movedAt] = [present, performance.now()];
    setTimeout(redraw, READ_MS + 1);
  }

  /**
   * @param {string} pad
   * @param {Stop} record
   * @param {string[]} targets
   */
  function releaseButton(pad, record, targets) {
    const isReady =
      performance.now() - movedAt >= READ_MS &&
      progress.get(pad)?.mood !== "warn";
    return el(
      "button",
      {
        type: "button",
        key: "release",
        "data-task": pad ? "release" : "release-all",
        "aria-disabled": !isReady,
        onclick: ({detail}) =>
          isReady && detail <= 1 && release(pad, record, targets),
      },
      pad
        ? say("Release my stop of {0}", pad)
        : say("Release my stop of these pads"),
    );
  }

  /**
   * @param {string[]} pads
   * @param {Stop} record
   * @param {string[]} targets the pads that its release names
   * @param {boolean} isStale
   */
  function recordShape(pads, record, targets, isStale) {
    const {party} = desk,
      pad = pads.length > 1 ? "" : pads[0];
    const facts = [
      holderText(party, record),
      clockOf(port).moment(record.since),
      isolated(record.reason || say("no reason given")),
    ];
    return el(
      "div",
      {
        key: ["stop", record.number, pads].join(" "),
        class: "row closure stopped",
        "data-stop": record.number,
      },
      el(
        "p",
        {role: "alert"},
        lastKnownShape(isStale),
        el(
          "b",
          {},
          pad
            ? say("Stopped by {0} since {1}: “{2}”.", ...facts)
            : say(
                "Pads {3} are stopped by {0} since {1}: “{2}”.",
                ...facts,
                pads.join(", "),
              ),
        ),
      ),
      record.key === party.key.hex
        ? releaseButton(pad, record, targets)
        : may(party, "manage")
          ? overrideButton(pad, record, targets)
          : el("small", {}, say("Only its owner or a manager can end it.")),
    );
  }

  /** @param {string} pad */
  const progressShape = (pad) =>
    progress.has(pad) &&
    el(
      "p",
      {
        key: "stopping " + pad,
        role: "alert",
        class: "stopping message " + progress.get(pad).mood,
      },
      progress.get(pad).text(),
    );

  const watchShape = () =>
    el(
      "p",
      {key: "watch", class: "note"},
      say(
        "Watch the pad, because a disconnected controller does not receive the stop. After the last release, a waiting aircraft can land at once.",
      ),
    );

  return {
    follow,
    stop,
    /** @param {string} pad */
    progressOf: (pad) => progress.get(pad),
    // Without a day, there are no rows for the reports.
    reportsShape: () => [...progress.keys()].map(progressShape),
    /**
     * @param {Pad} pad
     * @param {Pad[]} pads leave out the stops that several of these have
     * @param {boolean} isStale
     */
    padShape(pad, pads, isStale) {
      const records = ownRecords(pad.name, pad.stops, sharedStops(pads));
      return [
        progressShape(pad.name),
        records.map((record) =>
          recordShape([pad.name], record, [pad.name], isStale),
        ),
        records.length > 0 && watchShape(),
      ];
    },
    /** @param {PortDay} day */
    wholeShape({port: {pads}, isStale}) {
      const shared = sharedStops(pads);
      return [
        progressShape(""),
        shared.map((one) =>
          recordShape(one.pads, one.record, one.targets, isStale),
        ),
        shared.length > 0 && watchShape(),
      ];
    },
  };
}
