// Load a module of the booking desk in Node.js.
import {readFileSync} from "node:fs";

// The desk's imports need a page. So a module gets what it uses here as globals.
export function load(name, globals) {
  const path = `../../../services/extras/web/page/desk/${name}.js`;
  const source = readFileSync(new URL(path, import.meta.url), "utf8");
  Object.assign(globalThis, globals);
  return import(
    "data:text/javascript," +
      encodeURIComponent(source.replace(/^import [^;]*;/gm, ""))
  );
}
