// The verification of an archive. The checks are numbered as in `thidua verify`: V01 entries and leaves, V02 tiles and
// root, V03 the log's signature, V04 witnesses, V05 stored checkpoints, V06 to V10, V12 and V20 (log.mjs), V11 checkpoints
// that publishers saw or papers carry, V18 receipts and V19 disclosed personal data. V13 to V17 need the application and are not run.

import { leafHash, readBundle, readCheckpoint, readHashTile, readStoredCheckpoints, rootsAtSizes, treeHash, WIDTH } from "./archive.mjs";
import { areEqual, joinBytes, toHex } from "./bytes.mjs";
import { Causes } from "./causes.mjs";
import { Caveats } from "./caveats.mjs";
import { Coverage } from "./coverage.mjs";
import { Commitments } from "./disclosure.mjs";
import { CheckFailure, TruncatedError, UnreadableError } from "./errors.mjs";
import { Log, parseEntry } from "./log.mjs";
import { isNoteSignedBy } from "./notes.mjs";
import { checkPapers } from "./papers.mjs";
import { findNewerKey } from "./policy.mjs";
import { parseReceiptFiles, ReceiptReview, unusedFileCaveat } from "./receipts.mjs";
import { OperatorReview } from "./review.mjs";
import { SeenReview } from "./seen.mjs";
import { summarise } from "./summaries.mjs";
import { UnknownEntry } from "./unknown.mjs";

const ENTRY_CHECKS = ["V06", "V07", "V08", "V09", "V10", "V12", "V20"];
const GOOD_VERDICTS = ["holds", "nothing"];

// The verdict of each check. A failure is never overwritten.
class Verdicts {
  byCheck = new Map();

  record(check, verdict, what = "", position = null) {
    if (this.byCheck.get(check)?.verdict !== "fails") this.byCheck.set(check, { check, verdict, what, position });
  }

  // Run the work that decides the given checks, and return whether it ended without an error.
  async attempt(checks, work) {
    try {
      await work();
    } catch (error) {
      const isKnown = error instanceof CheckFailure || error instanceof UnreadableError;
      for (const check of checks) this.record(check, "not-checked", isKnown ? error.message : `${error.name}: ${error.message}`);
      if (error instanceof CheckFailure) this.record(error.check, "fails", error.message, error.position);
      return false;
    }
    for (const check of checks) if (!this.byCheck.has(check)) this.record(check, "holds");
    return true;
  }
}

// Return the names of the witnesses that cosigned the checkpoint.
async function checkWitnesses(head, policy) {
  const cosigners = [];
  for (const [name, key] of policy.witnesses) if (await isNoteSignedBy(head, key, "V04")) cosigners.push(name);
  const isMet = (name) => {
    const group = policy.groups.get(name);
    return group ? group.members.filter(isMet).length >= group.least : cosigners.includes(name);
  };
  if (policy.quorum !== "none" && !isMet(policy.quorum)) throw new CheckFailure("V04", `only ${cosigners.join(", ") || "nobody"} cosigned`);
  return cosigners;
}

// Check the entries and the tiles against the signed root, and add the leaf hashes to `leaves`.
async function checkTree(archive, head, leaves) {
  if (head.size === 0) throw new CheckFailure("V01", "an empty log");
  for (let index = 0; index * WIDTH < head.size; index++) {
    const width = Math.min(WIDTH, head.size - index * WIDTH);
    const [, hashes] = await readHashTile(archive, 0, index, width);
    const checkLeaves = async (entries) => {
      for (const [offset, entry] of entries.entries()) {
        const leaf = await leafHash(entry);
        if (!areEqual(leaf, hashes.subarray(offset * 32, offset * 32 + 32))) throw new CheckFailure("V01", "the entry differs from its leaf", leaves.length + 1);
        leaves.push(leaf);
      }
    };
    try {
      await checkLeaves(await readBundle(archive, index, width));
    } catch (error) {
      if (error instanceof TruncatedError) await checkLeaves(error.entries.slice(0, width));
      throw error;
    }
  }
  if (!areEqual(await treeHash(leaves), head.root)) throw new CheckFailure("V02", "another root than the signed one");
  let below = leaves;
  for (let level = 1; below.length >= WIDTH; level++) {
    const above = [];
    for (let first = 0; first + WIDTH <= below.length; first += WIDTH) above.push(await treeHash(below, first, first + WIDTH));
    for (let index = 0; index * WIDTH < above.length; index++) {
      const part = above.slice(index * WIDTH, index * WIDTH + WIDTH);
      const [where, hashes] = await readHashTile(archive, level, index, part.length);
      if (!areEqual(hashes, joinBytes(part))) throw new CheckFailure("V02", `${where}: does not match the tiles below`);
    }
    below = above;
  }
}

// Return the number of stored checkpoints, all of which are signed prefixes of this log.
async function checkStoredCheckpoints(archive, head, logKey, leaves) {
  const stored = [];
  for await (const [name, checkpoint] of readStoredCheckpoints(archive)) {
    const isSigned = checkpoint.origin === logKey.name && (await isNoteSignedBy(checkpoint, logKey, "V05"));
    if (!isSigned || checkpoint.size !== Number(name) || checkpoint.size > head.size) throw new CheckFailure("V05", `checkpoints/${name}: not ours`);
    stored.push({ name, size: checkpoint.size, root: checkpoint.root });
  }
  if (leaves.length !== head.size) throw new UnreadableError("the log was not read to its end");
  const roots = await rootsAtSizes(leaves, stored.map(({ size }) => size));
  for (const { name, size, root } of stored) if (!areEqual(roots.get(size), root)) throw new CheckFailure("V05", `checkpoints/${name}: another history`);
  return stored.length;
}

async function forEachEntry(archive, size, onProgress, visit) {
  for (let index = 0; index * WIDTH < size; index++) {
    let position = index * WIDTH;
    await onProgress(position, size);
    for (const raw of await readBundle(archive, index, Math.min(WIDTH, size - position))) {
      try {
        await visit(await parseEntry(++position, raw));
      } catch (error) {
        if (error instanceof CheckFailure || error instanceof UnreadableError) throw error;
        // A field is missing or has the wrong type, which the log's own writer never produces.
        throw new CheckFailure("V12", `no event: ${error.message}`, position);
      }
    }
  }
}

async function readEntry(archive, size, position) {
  const index = Math.floor((position - 1) / WIDTH);
  const bundle = await readBundle(archive, index, Math.min(WIDTH, size - index * WIDTH));
  return parseEntry(position, bundle[(position - 1) % WIDTH]);
}

// Run the checks that follow the entries in order, and return what they learnt about the log.
async function checkEntries({ archive, receipts, papers, disclosures, onProgress }, head, policy, leaves, verdicts, caveats) {
  const log = new Log(head.origin, policy.root);
  const commitments = new Commitments();
  const review = new OperatorReview(log, caveats);
  let kept = await parseReceiptFiles([]);
  const areReceiptsRead = await verdicts.attempt(["V18"], async () => (kept = await parseReceiptFiles(receipts)));
  const [causes, seen, unknown, names] = [new Causes(log), new SeenReview(), new UnknownEntry(), review.shortNames];
  const receiptReview = new ReceiptReview(kept, { log, caveats, causes, seen, names });
  const coverage = new Coverage(log, receiptReview);
  const isComplete = await verdicts.attempt([...ENTRY_CHECKS, "V11", "V18", ...(disclosures.length ? ["V19"] : [])], async () => {
    if (!policy.root) throw new UnreadableError("the policy does not name the root key");
    await forEachEntry(archive, head.size, onProgress, async (entry) => {
      if (unknown.observe(entry)) return;
      receiptReview.beforeEntry(entry);
      await log.verifyEntry(entry);
      review.observe(entry, await receiptReview.observe(entry));
      seen.observe(entry);
      coverage.observe(entry);
      if (entry.refused) return;
      commitments.observe(entry.position, entry.event);
      causes.observe(entry);
    });
  });
  const disclosed = [];
  let checkedPapers = [];
  if (isComplete) {
    review.finish();
    await seen.compare(leaves, kept.events);
    if (!receipts.length) verdicts.record("V18", "nothing", "no receipts were given");
    else if (areReceiptsRead) {
      await verdicts.attempt(["V18"], async () => {
        await receiptReview.finish((unknown.position ?? head.size + 1) - 1);
        if (!receiptReview.passed) verdicts.record("V18", "nothing", "no receipt was confirmed");
      });
    }
    await verdicts.attempt(["V11"], async () => {
      if (leaves.length !== head.size) throw new UnreadableError("the log was not read to its end");
      seen.finish(causes, caveats, names);
      checkedPapers = await checkPapers(papers, { origin: head.origin, leaves, causes }, caveats);
      if (!seen.claims.length && !papers.length) verdicts.record("V11", "nothing", "no event names a checkpoint");
    });
    if (unknown.position !== null) {
      unknown.limit(caveats);
      for (const check of [...ENTRY_CHECKS, "V11", ...(receipts.length ? ["V18"] : []), ...(disclosures.length ? ["V19"] : [])]) {
        verdicts.record(check, "not-checked", `only the entries before entry ${unknown.position} could be checked`);
      }
    }
    for (const { name, read } of unknown.position === null ? disclosures : []) {
      await verdicts.attempt(["V19"], async () => disclosed.push(...(await commitments.verifyDisclosure(log, name, await read()))));
    }
  }
  const summary = isComplete ? { ...review.summary, coverage: coverage.finish(names) } : {};
  return { ...summary, names, papers: checkedPapers, disclosed, records: log.onBehalf.length, on_behalf: log.onBehalf, sandbox: log.sandbox, confirmedReceipts: receiptReview.passed };
}

// Verify an archive and return the report. `receipts`, `papers` and `disclosures` are lists of { name, read() }.
// `unusedFiles` names the files of a folder that could not be read as receipts.
export async function verifyArchive({ archive, loadPolicy, receipts = [], unusedFiles = [], papers = [], disclosures = [], onProgress = () => {} }) {
  const verdicts = new Verdicts();
  const caveats = new Caveats();
  const details = { names: new Map(), papers: [], disclosed: [], records: 0, on_behalf: [], cosigners: [], coverage: [] };
  let policy, head;
  await verdicts.attempt(["V03"], async () => {
    policy = await loadPolicy();
    head = await readCheckpoint(archive, "checkpoint", "V03");
    const newer = await findNewerKey(archive, policy.log);
    if (newer) caveats.add(newer);
    if (head.origin !== policy.log.name || !(await isNoteSignedBy(head, policy.log, "V03"))) throw new CheckFailure("V03", `not signed by ${policy.log.name}`);
  });
  if (head) {
    const leaves = [];
    await verdicts.attempt(["V04"], async () => {
      details.cosigners = await checkWitnesses(head, policy);
      if (!details.cosigners.length) verdicts.record("V04", "nothing", "the policy requires no witness");
    });
    await verdicts.attempt(["V01", "V02"], () => checkTree(archive, head, leaves));
    await verdicts.attempt(["V05"], async () => {
      if (!(await checkStoredCheckpoints(archive, head, policy.log, leaves))) verdicts.record("V05", "nothing", "no stored checkpoints");
    });
    Object.assign(details, await checkEntries({ archive, receipts, papers, disclosures, onProgress }, head, policy, leaves, verdicts, caveats));
  } else {
    for (const check of ["V01", "V02", "V03", "V04", "V05", "V11", "V18", ...ENTRY_CHECKS, ...(disclosures.length ? ["V19"] : [])]) {
      if (!verdicts.byCheck.has(check)) verdicts.record(check, "not-checked", "no checkpoint");
    }
  }
  // Each file is named, however many there are.
  caveats.listed.push(...unusedFiles.map(unusedFileCaveat));
  const listed = caveats.sorted();
  for (const { check, severity, en, position } of listed) {
    if (severity === "failure") verdicts.record(check, "fails", en, position);
    if (severity === "inconclusive" && GOOD_VERDICTS.includes(verdicts.byCheck.get(check).verdict)) verdicts.record(check, "not-checked", en, position);
  }
  const checks = [...verdicts.byCheck.values()].sort((a, b) => (a.check < b.check ? -1 : 1));
  const { names, ...facts } = details;
  return {
    origin: head?.origin ?? null,
    size: head?.size ?? 0,
    root: head ? toHex(head.root) : "",
    holds: checks.every(({ verdict }) => GOOD_VERDICTS.includes(verdict)),
    fails: checks.some(({ verdict }) => verdict === "fails"),
    checks,
    caveats: listed,
    omitted: caveats.omitted,
    summary: await summarise(checks, listed, names, (position) => readEntry(archive, head.size, position)),
    ...facts,
  };
}
