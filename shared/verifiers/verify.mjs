#!/usr/bin/env node
// An independent archive verifier that shares no code with `thidua verify`. It needs only Node.js and the folder core/.
//
//   node verify.mjs FOLDER POLICY [--json] [--receipts FILE|FOLDER]... [--paper QR-TEXT|FILE]... [--disclosure FILE]...
//
// core/checks.mjs lists the checks. Exit 0: all checks passed. 4: a check failed. 9: something could not be checked.

import { closeSync, constants, existsSync, fstatSync, lstatSync, openSync, readSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { join, resolve, sep } from "node:path";

import { decodeTextFile } from "./core/bytes.mjs";
import { verifyArchive } from "./core/checks.mjs";
import { CheckFailure, TruncatedError, UnreadableError } from "./core/errors.mjs";
import { parsePolicy } from "./core/policy.mjs";
import { parseReceiptFiles } from "./core/receipts.mjs";

const MAX_FOUND_FILE_BYTES = 64 << 20;
const textFile = (name) => ({ name, read: () => decodeTextFile(readFileSync(name)) });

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

// Return what `read` gives for a path, or undefined if it is absent. Unlike existsSync, this hides no other error.
function unlessAbsent(read, path) {
  try {
    return read(path);
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes(error.code)) return undefined;
    throw new UnreadableError(`${path}: ${error.code ?? error.message}`);
  }
}

function filesIn(folder) {
  const systemFile = /^(thumbs\.db|desktop\.ini|\.ds_store|\.directory|\._.*|~\$.*|~.*\.tmp|\.~lock\..*#)$/i;
  const names = readdirSync(folder).filter((name) => !systemFile.test(name));
  const paths = names.sort().map((name) => join(folder, name));
  return paths.flatMap((path) => (lstatSync(path).isDirectory() ? filesIn(path) : path));
}

// Return whether a file holds receipts. Throw if it cannot be opened, because it may hold some that contradict the log.
async function isReceiptFile(path) {
  // A folder may also hold a video or a pipe.
  const stats = statSync(path);
  if (!stats.isFile() || stats.size > MAX_FOUND_FILE_BYTES) return false;
  const bytes = readFileSync(path);
  try {
    await parseReceiptFiles([{ name: path, read: () => decodeTextFile(bytes) }]);
    return true;
  } catch {
    return false;
  }
}

const unreadableFile = (name, reason) => ({ name, read: () => Promise.reject(new UnreadableError(`${name}: ${reason}`)) });

// Return the receipts in the given files and folders, and the names of the folders' other files.
async function findReceipts(paths) {
  const receipts = [];
  const unusedFiles = [];
  for (const given of paths) {
    if (!existsSync(given) || !statSync(given).isDirectory()) {
      receipts.push(textFile(given));
      continue;
    }
    const before = receipts.length;
    try {
      for (const path of filesIn(given)) {
        if (await isReceiptFile(path)) receipts.push(textFile(path));
        else unusedFiles.push(path);
      }
    } catch (error) {
      receipts.push(unreadableFile(error.path ?? given, error.code ?? error.message));
    }
    if (receipts.length === before) receipts.push(unreadableFile(given, "the folder has no file of receipts"));
  }
  return { receipts, unusedFiles };
}

function printCoverage(coverage) {
  if (coverage.length) console.log("Events with a kept receipt (a dropped event is not in these counts):");
  for (const { name, events, with_receipt: covered, uncounted } of coverage) {
    const rest = uncounted ? `; receipts without the signed event, not counted because they may have been fetched later: ${uncounted}` : "";
    console.log(`      ${name}: ${covered}/${events}${rest}`);
  }
}

function printReport({ checks, caveats, coverage, papers, omitted, disclosed, records, on_behalf, size, holds, fails, summary }) {
  const open = checks.find(({ verdict }) => verdict === (fails ? "fails" : "not-checked"));
  const warnings = caveats.length ? ` Read the warnings below (${caveats.length + omitted}).` : "";
  if (holds && papers.length) console.log("The text of the papers was NOT compared; thidua verify compares Word and Excel files.");
  if (holds) console.log(`Passed: all ${size} entries are validly signed and unchanged since sealing. Not proven: scores, rankings and the results of votes; that the server dropped or delayed no event whose receipt was not given.${warnings}`);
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
  for (const { name, en } of papers) console.log(`Paper ${name}: ${en}`);
  printCoverage(coverage);
  if (records) console.log(`${records} events were recorded on a unit's behalf. The log proves what the recorder entered, not that the units sent it.`);
  for (const { position, ...record } of on_behalf) console.log(`on behalf${at(position)}: ${JSON.stringify(record)}`);
  console.log("Not run: V13 to V17 (decisions, published figures, secret ballots, documents).");
  const passed = `Verified: ${size} entries${caveats.length ? ", with warnings" : ""}.`;
  console.log(fails ? "Verification failed." : holds ? passed : "Not everything could be checked.");
}

async function main([folder, policyPath, ...options]) {
  const valuesOf = (option) => options.filter((_, index) => options[index - 1] === option);
  const archive = {
    has: (path) => unlessAbsent(lstatSync, join(folder, path)) !== undefined,
    list: (path) => unlessAbsent(readdirSync, join(folder, path)) ?? [],
    read: (path, maxBytes, check) => readInside(folder, path, maxBytes, check),
  };
  const loadPolicy = () => {
    if (resolve(policyPath).startsWith(resolve(folder) + sep)) throw new UnreadableError("the policy file is inside the archive folder");
    return parsePolicy(decodeTextFile(readFileSync(policyPath)));
  };
  const papers = valuesOf("--paper").map((given) => (existsSync(given) ? textFile(given) : { name: "QR", read: () => given }));
  const report = await verifyArchive({ archive, loadPolicy, papers, ...(await findReceipts(valuesOf("--receipts"))), disclosures: valuesOf("--disclosure").map(textFile) });
  if (options.includes("--json")) console.log(JSON.stringify(report, null, 1));
  else printReport(report);
  if (report.fails) return 4;
  // This verifier compares no paper's text, so a genuine QR code must not let a false paper pass.
  return report.holds && !papers.length ? 0 : 9;
}

if (process.argv.length < 4) {
  console.error("usage: node verify.mjs FOLDER POLICY [--json] [--receipts FILE|FOLDER]... [--paper QR-TEXT|FILE]... [--disclosure FILE]...");
  process.exitCode = 2;
} else process.exitCode = await main(process.argv.slice(2));
