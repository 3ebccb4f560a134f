#!/usr/bin/env node
// An independent archive verifier that shares no code with `thidua verify`. It needs only Node.js and the folder core/.
//
//   node verify.mjs FOLDER POLICY [--json] [--receipts FILE]... [--disclosure FILE]...
//
// core/checks.mjs lists the checks. Exit 0: all checks passed. 4: a check failed. 9: something could not be checked.

import { closeSync, constants, existsSync, fstatSync, lstatSync, openSync, readSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { join, resolve, sep } from "node:path";

import { decodeTextFile } from "./core/bytes.mjs";
import { verifyArchive } from "./core/checks.mjs";
import { CheckFailure, TruncatedError, UnreadableError } from "./core/errors.mjs";
import { parsePolicy } from "./core/policy.mjs";

// Read a regular file inside the folder. A genuine archive contains no links, pipes or endless files.
function readInside(folder, relative, maxBytes, check) {
  const root = realpathSync(folder);
  const path = join(root, relative);
  let file;
  try {
    if (realpathSync(path) !== path || !path.startsWith(root + sep)) throw new CheckFailure(check, `${relative}: is a link`);
    file = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    const stats = fstatSync(file);
    if (!stats.isFile()) throw new CheckFailure(check, `${relative}: no plain file`);
    if (stats.size > maxBytes) throw new CheckFailure(check, `${relative}: ${stats.size} bytes, at most ${maxBytes}`);
    const bytes = Buffer.alloc(stats.size);
    let at = 0;
    while (at < bytes.length) {
      const got = readSync(file, bytes, at, bytes.length - at, null);
      if (got === 0) throw new TruncatedError(relative);
      at += got;
    }
    return bytes;
  } catch (error) {
    if (error instanceof CheckFailure || error instanceof UnreadableError) throw error;
    throw new UnreadableError(`${relative}: ${error.code ?? error.message}`);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

function printReport({ checks, caveats, omitted, disclosed, records, on_behalf, size, holds, fails, summary }) {
  const open = checks.find(({ verdict }) => verdict === (fails ? "fails" : "not-checked"));
  const warnings = caveats.length ? ` Read the warnings below (${caveats.length + omitted}).` : "";
  if (holds) console.log(`Passed: all ${size} entries are validly signed and unchanged since sealing. Not proven: scores, rankings and the results of votes.${warnings}`);
  else console.log(`${fails ? "Failed" : "No conclusion"}: ${summary?.en ?? `${open.check}: ${open.what}`}`);
  const at = (position) => (position === null ? "" : ` at position ${position}`);
  for (const { check, verdict, what, position } of checks) console.log(`${check} ${verdict}${at(position)}${what ? `: ${what}` : ""}`);
  for (const { ref, unit, field, position, erased } of disclosed) {
    console.log(`V19 ${ref} ${unit} ${field}: opens entry ${position}${erased === null ? "" : `; erased by entry ${erased}`}`);
  }
  for (const { severity, position, en, summary: plain } of caveats) {
    console.log(`${severity}${at(position)}: ${JSON.stringify(en)}`);
    if (plain && severity !== "warning") console.log(`      ${plain.en}`);
  }
  if (omitted) console.log(`${omitted} more findings are not listed.`);
  if (records) console.log(`${records} events were recorded on a unit's behalf. The log proves what the recorder entered, not that the units sent it.`);
  for (const { position, ...record } of on_behalf) console.log(`on behalf${at(position)}: ${JSON.stringify(record)}`);
  console.log("Not run: V13 to V17 (decisions, published figures, secret ballots, documents).");
  const passed = `Verified: ${size} entries${caveats.length ? ", with warnings" : ""}.`;
  console.log(fails ? "Verification failed." : holds ? passed : "Not everything could be checked.");
}

async function main([folder, policyPath, ...options]) {
  const files = (option) => options.filter((_, index) => options[index - 1] === option).map((name) => ({ name, read: () => decodeTextFile(readFileSync(name)) }));
  const archive = {
    has: (path) => lstatSync(join(folder, path), { throwIfNoEntry: false }) !== undefined,
    list: (path) => (existsSync(join(folder, path)) ? readdirSync(join(folder, path)) : []),
    read: (path, maxBytes, check) => readInside(folder, path, maxBytes, check),
  };
  const loadPolicy = () => {
    if (resolve(policyPath).startsWith(resolve(folder) + sep)) throw new UnreadableError("the policy file is inside the archive folder");
    return parsePolicy(decodeTextFile(readFileSync(policyPath)));
  };
  const report = await verifyArchive({ archive, loadPolicy, receipts: files("--receipts"), disclosures: files("--disclosure") });
  if (options.includes("--json")) console.log(JSON.stringify(report, null, 1));
  else printReport(report);
  return report.fails ? 4 : report.holds ? 0 : 9;
}

if (process.argv.length < 4) {
  console.error("usage: node verify.mjs FOLDER POLICY [--json] [--receipts FILE]... [--disclosure FILE]...");
  process.exitCode = 2;
} else process.exitCode = await main(process.argv.slice(2));
