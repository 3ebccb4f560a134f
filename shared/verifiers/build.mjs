#!/usr/bin/env node
// Build kiem-tra-so.html, the offline verifier, and its SHA256SUMS: `node build.mjs [FOLDER]`.
//
// The modules are concatenated as they are, so the result is reproducible and can be read. They share one scope.

import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { Script } from "node:vm";

const HERE = dirname(fileURLToPath(import.meta.url));
const PAGE = "kiem-tra-so.html";
const IMPORT = /^import \{[\w, ]+\} from "(\.[^"]+)";\n/gm;
const readSource = (path) => readFileSync(join(HERE, path), "utf8").replaceAll("\r\n", "\n");
const digest = (text, encoding) => createHash("sha256").update(text).digest(encoding);

// Add a module to `modules` after the modules that it imports.
function addModule(modules, imported) {
  const path = imported === "core/platform.mjs" ? "page/platform.mjs" : imported;
  if (modules.has(path)) return modules;
  const source = readSource(path);
  for (const [, target] of source.matchAll(IMPORT)) addModule(modules, posix.join(posix.dirname(path), target));
  return modules.set(path, `// ---- ${path}\n${source.replace(IMPORT, "").replace(/^export (\{.*\n)?/gm, "")}`);
}

const script = `\n(() => {\n"use strict";\n${[...addModule(new Map(), "page/main.mjs").values()].join("\n")}})();\n`;
const names = [...script.matchAll(/^(?:async )?function\*? (\w+)/gm)].map(([, name]) => name);
if (new Set(names).size !== names.length) throw new Error("two modules define the same function");
new Script(script); // Throws if two modules define the same constant or class.
const style = `\n${readSource("page/page.css")}`;
const values = { script, style, script_hash: `sha256-${digest(script, "base64")}`, style_hash: `sha256-${digest(style, "base64")}` };
const page = readSource("page/page.html").replace(/\{\{(\w+)\}\}/g, (_, name) => values[name]);
const folder = process.argv[2] ?? HERE;
writeFileSync(join(folder, PAGE), page);
writeFileSync(join(folder, "SHA256SUMS"), `${digest(page, "hex")}  ${PAGE}\n`);
