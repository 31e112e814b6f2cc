// The form that registers aircraft, and keeps their speeds.
import {el} from "../../common/dom.js";
import {say, settings} from "../../common/words.js";
import {inputField} from "../plan/forms.js";
import {
  addSentences,
  createSigner,
  errorText,
  outcomeText,
} from "../signing.js";
import {USUAL_KMH, setSpeed, speedOf} from "../speed.js";
import {OPS_MAX, hex, operation, unhex} from "../wire.js";
/** @import {Desk} from "../main.js" */
/** @import {Entry} from "../outbox.js" */

/** @param {Desk} desk */
export const addFleetSentences = (desk) =>
  addSentences({
    register_aircraft: ({aircraft, party}) => [
      say(
        "Register {0} for {1}",
        aircraft,
        hex(party) === desk.party.hex ? desk.party.name : hex(party),
      ),
    ],
  });

/**
 * @param {string} name
 * @param {string} label
 * @param {number} kmh
 * @param {(kmh: number) => void} take
 */
const speedField = (name, label, kmh, take) =>
  inputField(
    label,
    {
      name,
      type: "number",
      min: 1,
      max: 999,
      placeholder: USUAL_KMH,
      value: kmh || "",
    },
    (text) => take(Number(text)),
  );

/**
 * @param {Desk} desk
 * @param {{fleet: () => string[], redraw: () => void, onSigned: () => void}} options
 */
export function openFleet(desk, {fleet, redraw, onSigned}) {
  const signer = createSigner(desk, redraw);
  /** @type {string[]} */
  let ids = [];
  let kmh = 0,
    typed = "",
    problem = "";

  /** @param {string} text */
  async function read(text) {
    typed = text;
    const words = text
      .normalize("NFKC")
      .split(/[\s,;\u3001]+/)
      .filter(Boolean);
    try {
      const verifier = await desk.ledger.verifier();
      ids = [
        ...new Set(
          words.map((word) => verifier.aircraftId(word, settings.language)),
        ),
      ];
      problem =
        ids.length > OPS_MAX
          ? say("Register up to {0} aircraft at a time.", OPS_MAX)
          : "";
    } catch (error) {
      problem = errorText(error);
    }
    redraw();
  }

  /** @param {Entry} entry */
  function onSettled(entry) {
    const signed = entry.ops.map(({fields}) => fields.aircraft);
    if (entry.state !== "granted") {
      const at = entry.receipt?.ops.findIndex(
        ({code}) => code !== "rolled_back",
      );
      problem = [signed[at], outcomeText(entry, desk)]
        .filter(Boolean)
        .join(": ");
      return;
    }
    if (kmh) signed.forEach((aircraft) => setSpeed(aircraft, kmh));
    desk.notify(() => outcomeText(entry, desk));
    onSigned();
  }

  const shape = () => [
    inputField(
      say("Marks or serial numbers of new aircraft, with commas"),
      {
        name: "ids",
        autocomplete: "off",
        spellcheck: "false",
        placeholder: "JU0123456789",
      },
      read,
    ),
    speedField(
      "speed",
      say("Cruise speed, km/h"),
      kmh,
      (value) => (kmh = value),
    ),
    el(
      "p",
      {class: "note"},
      say(
        "No other company can book a registered aircraft. The speed is used " +
          "to suggest flight times, and stays in this browser.",
      ),
    ),
    problem
      ? el("p", {class: "message bad", role: "alert"}, problem)
      : ids.length > 0 &&
        signer.shape(
          ids.map((aircraft) =>
            operation("register_aircraft", {
              aircraft,
              party: unhex(desk.party.hex),
            }),
          ),
          {label: say("Sign and register"), onSettled},
        ),
    el(
      "div",
      {key: "speeds", class: "row times"},
      fleet().map((aircraft) =>
        speedField(
          "speed-" + aircraft,
          aircraft + ", km/h",
          speedOf(aircraft),
          (value) => {
            setSpeed(aircraft, value);
            redraw();
          },
        ),
      ),
    ),
  ];

  return {
    shape,
    title: () => say("Register aircraft"),
    isBusy: signer.isBusy,
    resume: () => problem && read(typed), // the language may be new
  };
}
