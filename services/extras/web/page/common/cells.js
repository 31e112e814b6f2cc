// All ports of a large network for the map. The server counts them in a grid
// over the visible part, so an answer has some hundred cells at most.
import {get, wait} from "./api.js";
/** @import {Answer, Query} from "./answers.d.ts" */
/** @import {Size} from "./geometry.js" */

const CELL = 26; // pixels; a cell has between this and twice as many
const GRID_MAX = 40;
const PAUSE_MS = 250; // time between two loads, while the map moves
const AGAIN_MS = 3000;

/** @param {number} pixels */
const across = (pixels) => Math.min(GRID_MAX, Math.ceil(pixels / CELL));

/**
 * Return a function that asks for a box [west, south, east, north], or with
 * null for all ports.
 * @param {(answer: Answer<"map">, isAll: boolean) => void} onCells
 * @returns {(box: string[] | null, size: Size) => void}
 */
export function createCells(onCells) {
  /** @type {Query<"map"> | null} */
  let wanted = null;
  let isLoading = false;

  async function load() {
    isLoading = true;
    while (wanted) {
      const query = wanted;
      wanted = null;
      try {
        onCells(await get("map", query), !query.box);
      } catch {
        wanted ??= query; // stream.js says what is wrong
        await wait(AGAIN_MS);
      }
      if (query.box) await wait(PAUSE_MS);
    }
    isLoading = false;
  }

  return (box, {width, height}) => {
    wanted = {...(box && {box}), columns: across(width), rows: across(height)};
    if (!isLoading) load();
  };
}
