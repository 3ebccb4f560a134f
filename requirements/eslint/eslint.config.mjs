/** The lint of all new scripts, and the check of browser scripts against the browsers in package.json; `make check-scripts` runs both. */

import { readFileSync } from "node:fs";

import js from "@eslint/js";
import compat from "eslint-plugin-compat";
import esx from "eslint-plugin-es-x";
import globals from "globals";

const read = (name) => readFileSync(new URL(name, import.meta.url), "utf8");
const { browserslist } = JSON.parse(read("package.json"));
const OLDER_SCRIPTS = read("older-scripts.txt").split("\n").filter((line) => line && !line.startsWith("#"));
const BROWSER_SCRIPTS = ["services/**/*.js", "shared/thidua_server/browser/*.js", "shared/verifiers/{core,page}/*.mjs"];

/** Methods of DOM objects, which eslint-plugin-compat misses because it cannot infer an object's type. */
const NEWER_METHODS = [
  "requestSubmit", "checkVisibility", "showPicker", "showPopover", "hidePopover", "togglePopover", "startViewTransition", "setHTMLUnsafe",
];
/** Static methods that the plugin's data lacks. */
const NEWER_STATIC_METHODS = ["AbortSignal.timeout", "AbortSignal.any", "URL.canParse", "URL.parse", "Response.json"];
const message = "It is missing in a supported browser (docs/reference/supported-versions.md).";

export default [
  // A library keeps its own style, and a generated module is linted in its sources.
  { ...js.configs.recommended, ignores: [...OLDER_SCRIPTS, "**/noble-ciphers/*.js", "**/log_follower.js"] },
  { ignores: BROWSER_SCRIPTS, languageOptions: { globals: globals.nodeBuiltin } },
  // The supported browsers implement ES2022, but iOS 15 lacks the two features that are forbidden below.
  { ...esx.configs["flat/restrict-to-es2022"], files: BROWSER_SCRIPTS },
  { ...compat.configs["flat/recommended"], files: BROWSER_SCRIPTS },
  {
    files: BROWSER_SCRIPTS,
    languageOptions: { globals: globals.browser },
    settings: { browsers: browserslist, "es-x": { aggressive: true } },
    rules: {
      "es-x/no-class-static-block": "error",
      "es-x/no-regexp-lookbehind-assertions": "error",
      // Without types, these rules would report the array methods of the same names.
      ...Object.fromEntries(
        ["every", "filter", "find", "flatmap", "foreach", "map", "reduce", "some"].map((name) => [
          `es-x/no-iterator-prototype-${name}`,
          ["error", { aggressive: false }],
        ]),
      ),
      "no-restricted-globals": ["error", { name: "fetch", message: "Use fetchInTime, which has a deadline." }],
      "no-restricted-properties": [
        "error",
        ...NEWER_METHODS.map((property) => ({ property, message })),
        ...NEWER_STATIC_METHODS.map((name) => name.split(".")).map(([object, property]) => ({ object, property, message })),
      ],
    },
  },
];
