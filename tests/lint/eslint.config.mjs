// The settings of ESLint. Paths begin at the top of the repository.
import {createRequire} from "node:module";

const require = createRequire(new URL("../../build/lint/", import.meta.url));
const js = require("@eslint/js");
const globals = require("globals");

const BROWSER = ["services/**", "run/cmake/wasm/**", "run/site/**"];

export default [
  js.configs.recommended,
  {files: BROWSER, languageOptions: {globals: globals.browser}},
  {ignores: BROWSER, languageOptions: {globals: globals.node}},
];
