// Tests that the monitor translates the texts that the server sends.
//
// test: ci
import assert from "node:assert/strict";
import {globSync, readFileSync} from "node:fs";
import test from "node:test";

globalThis.ResizeObserver = class {};
const ROOT = new URL("../../../../", import.meta.url);
const PAGE = new URL("services/extras/web/page/", ROOT);
const {settings} = await import(new URL("common/words.js", PAGE));
const {TEXTS, errorText, serverText} = await import(
  new URL("monitor/server_text.js", PAGE)
);

test("each listed text is in the C sources", () => {
  const sources = globSync("shared/*/*.[ch]", {
    cwd: ROOT,
  })
    .map((path) => readFileSync(new URL(path, ROOT), "utf8"))
    .join("")
    .replace(/"[\s\\]+"/g, "");

  // The server inserts what differs between two final blocks with a %s.
  const parts = TEXTS.flatMap((text) =>
    text.split(/\{\d\}|(?<=^two )(?:blocks|state roots)/),
  );
  assert.deepEqual(
    parts.filter((part) => !sources.includes(part)),
    [],
  );
});

test("a translation keeps the values, and an unknown text stays", () => {
  settings.language = "ja";
  globalThis.perchJapanese = {
    "block {0} breaks invariant {1}. Clearances continue": "{1} / {0}",
  };
  assert.equal(
    serverText("block 7 breaks invariant 3 (a pad). Clearances continue"),
    "3 (a pad) / 7",
  );
  assert.equal(serverText("a new reason"), "a new reason");
  assert.equal(serverText(null), "");
});

test("an error without a message has a text", () => {
  assert.equal(errorText({message: ""}), "The server does not answer.");
  assert.equal(
    errorText({code: "failed", message: ""}),
    "The server reports an error: failed",
  );
});
