// The statement and the flight log as files.
import {loadBytes, queryText} from "../../common/api.js";
import {el} from "../../common/dom.js";
import {say} from "../../common/words.js";
import {saveFile} from "../files.js";
import {withToken} from "../session.js";
import {errorText} from "../signing.js";
/** @import {Failure} from "../../common/api.js" */
/** @import {Key} from "../keys.js" */

/** @typedef {{operator: string} | {port: string}} Whose */
/** @typedef {{month?: string, partial?: number}} FileQuery */

const SAVE_MS = 60000; // time for the server to make a file

/**
 * @param {Key} key of the party that may read the report
 * @param {string} name "statement" or "flight-log"
 * @param {object} query
 * @returns {Promise<Uint8Array<ArrayBuffer>>}
 */
export const loadReport = (key, name, query) =>
  withToken(key, (options) =>
    loadBytes(`${name}.csv?${queryText(query)}`, options, SAVE_MS),
  );

/**
 * @param {{key: Key, name: string}} party its name is part of a file's name
 * @param {Whose} whose
 * @param {() => void} redraw
 */
export function createDownloads(party, whose, redraw) {
  /** @type {{error: Failure, path: string, query: FileQuery, name: string} | null} */
  let failed = null;

  /**
   * @param {string} path
   * @param {FileQuery} query
   * @param {string} name
   */
  async function load(path, query, name) {
    failed = null;
    try {
      saveFile(
        name + ".csv",
        await loadReport(party.key, path, {...whose, ...query}),
      );
    } catch (error) {
      failed = {error, path, query, name};
    }
    redraw();
  }

  /** @param {typeof failed} failure */
  const failureShape = ({error, path, query, name}) =>
    el(
      "div",
      {class: "message bad stack"},
      el("p", {}, errorText(error)),
      error.code === "old_blocks" &&
        el(
          "p",
          {},
          el(
            "button",
            {
              onclick: () =>
                load(path, {...query, partial: 1}, name + "-partial"),
            },
            say("Download it although lines may be missing"),
          ),
        ),
    );

  return {
    /** @param {string} month */
    buttons: (month) => [
      el(
        "button",
        {
          id: "statement",
          onclick: () =>
            load("statement", {month}, `statement-${party.name}-${month}`),
        },
        say("Statement (CSV)"),
      ),
      el(
        "button",
        {
          id: "flight-log",
          onclick: () => load("flight-log", {}, "flight-log-" + party.name),
        },
        say("Flight log (CSV)"),
      ),
    ],
    failure: () => el("div", {role: "alert"}, failed && failureShape(failed)),
  };
}
