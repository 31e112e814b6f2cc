// The browser's database (IndexedDB), which all tabs of this address share. A
// failure throws an error with the code "storage".
import {failure} from "../common/api.js";
/** @import {StoredKey} from "./keys.js" */
/** @import {Entry} from "./outbox.js" */

/**
 * The rows of each table.
 * @typedef {object} Tables
 * @property {StoredKey} keys
 * @property {Entry} outbox
 * @property {{network: string, file: Uint8Array}} members the files
 *   GENESIS.members by network id, and the last genesis as "genesis"
 */

// The tables, with their primary keys.
const TABLES = {keys: ["network", "hex"], outbox: "id", members: "network"};

/** @type {Promise<IDBDatabase> | undefined} */
let database;

/** @returns {Promise<IDBDatabase>} */
function open() {
  const request = indexedDB.open("perch-desk", 1);
  request.onupgradeneeded = () => {
    for (const [table, keyPath] of Object.entries(TABLES))
      request.result.createObjectStore(table, {keyPath});
  };
  return new Promise((done, fail) => {
    request.onsuccess = () => done(request.result);
    request.onerror = () => fail(request.error);
  });
}

/**
 * Run one request, and return its result when the disk has its changes.
 * @template Result
 * @param {keyof Tables} table
 * @param {IDBTransactionMode} mode
 * @param {(rows: IDBObjectStore) => IDBRequest<Result>} action
 * @returns {Promise<Result>}
 */
async function attempt(table, mode, action) {
  try {
    database ??= open();
    const transaction = (await database).transaction(table, mode, {
      durability: "strict",
    });
    const request = action(transaction.objectStore(table));
    return await new Promise((done, fail) => {
      transaction.oncomplete = () => done(request.result);
      transaction.onabort = () => fail(transaction.error);
    });
  } catch (error) {
    database = undefined;
    throw failure("storage", error?.message);
  }
}

// A browser can close the database while the page sleeps. A second try opens it.
/** @type {typeof attempt} */
const run = (...request) =>
  attempt(...request).catch(() => attempt(...request));

/**
 * @template {keyof Tables} Table
 * @param {Table} table
 * @returns {Promise<Tables[Table][]>}
 */
export const readAll = (table) =>
  run(table, "readonly", (rows) => rows.getAll());
/**
 * @template {keyof Tables} Table
 * @param {Table} table
 * @param {Tables[Table]} row
 * @returns {Promise<IDBValidKey>}
 */
export const put = (table, row) =>
  run(table, "readwrite", (rows) => rows.put(row));
/**
 * @param {keyof Tables} table
 * @param {IDBValidKey} key
 * @returns {Promise<undefined>}
 */
export const remove = (table, key) =>
  run(table, "readwrite", (rows) => rows.delete(key));
