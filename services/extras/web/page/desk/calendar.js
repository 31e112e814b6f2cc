// The address of an operator's calendar. In a closed network it has a secret,
// which ends with the key that obtained it, or when a manager changes it.
import {API, ask, queryText} from "../common/api.js";
import {el} from "../common/dom.js";
import {say, settings} from "../common/words.js";
import {copyText} from "./files.js";
import {withToken} from "./session.js";
import {addSentences, createSigner, errorText} from "./signing.js";
import {operation} from "./wire.js";
/** @import {Answer} from "../common/answers.d.ts" */
/** @import {Failure} from "../common/api.js" */
/** @import {Child} from "../common/dom.js" */
/** @import {Desk} from "./main.js" */

addSentences({
  renew_calendar: () => [
    say("Change the address of your company's calendar"),
    say(
      "The present address stops working for everybody. Give the new one to " +
        "those who still need it.",
    ),
  ],
});

/**
 * Return a function that describes the address and its buttons.
 * @param {Desk} desk
 * @param {() => void} redraw draws only while the view is shown
 * @returns {() => Child}
 */
export function createCalendar(desk, redraw) {
  const signer = createSigner(desk, redraw);
  /** @type {Answer<"calendars/KEY"> | null} */
  let calendar = null;
  /** @type {Failure | null} */
  let problem = null;
  let isOld = true,
    isLoading = false,
    isRenewing = false;

  async function load() {
    const {key} = desk.party;
    [isOld, isLoading] = [false, true];
    try {
      calendar = await withToken(key, (options) =>
        ask(`calendars/${key.hex}`, options),
      );
      problem = null;
    } catch (error) {
      problem = error;
    }
    isLoading = false;
    redraw();
  }

  /** @param {boolean} isOpen */
  function showRenewal(isOpen) {
    isRenewing = isOpen;
    redraw();
  }

  function address() {
    const {operator, secret} = calendar;
    const query = queryText({
      operator,
      ...(secret && {secret}),
      ...(settings.language === "ja" && {lang: "ja"}),
    });
    return new URL("calendar.ics?" + query, API).href;
  }

  const addressShape = () =>
    el(
      "div",
      {key: "address", class: "row"},
      el(
        "label",
        {class: "field feed"},
        el("span", {}, say("Subscribe to this address in your calendar")),
        el("input", {
          readonly: true,
          value: address(),
          onfocus: ({target}) => target.select(),
        }),
      ),
      el("button", {onclick: () => copyText(desk, address())}, say("Copy")),
      el(
        "a",
        {
          id: "calendar",
          class: "button",
          href: address(),
          download: "flights.ics",
        },
        say("Download (iCalendar)"),
      ),
      calendar.may_renew &&
        el(
          "button",
          {
            id: "renew-calendar",
            "aria-expanded": isRenewing,
            onclick: () => showRenewal(!isRenewing),
          },
          say("Change the address"),
        ),
    );

  const renewalShape = () =>
    el(
      "div",
      {key: "renewal", id: "renewal"},
      signer.shape([operation("renew_calendar", {zero: 0})], {
        label: say("Change it now"),
        onSettled: ({state}) => (isRenewing = state !== "granted"),
      }),
    );

  // A colleague can change the secret at any time.
  desk.on("change", () => {
    isOld = calendar?.secret !== null;
    if (isOld) redraw();
  });

  return () => {
    if (isOld && !isLoading) load();
    if (!calendar)
      return problem && el("p", {class: "message bad"}, errorText(problem));
    return [
      addressShape(),
      calendar.secret &&
        el(
          "p",
          {key: "secret", class: "note"},
          say("Anybody who has this address can read your flights."),
        ),
      isRenewing && renewalShape(),
    ];
  };
}
