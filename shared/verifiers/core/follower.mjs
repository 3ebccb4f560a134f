// The verification of a log while it grows, for a trustee's page: V01 to V03, and the checks of each entry.

import { readBundle, readCheckpoint, WIDTH } from "./archive.mjs";
import { toBase64url, toText } from "./bytes.mjs";
import { CheckFailure, UnreadableError } from "./errors.mjs";
import { GrowingTree } from "./growing_tree.mjs";
import { parseEntry } from "./log.mjs";
import { isNoteSignedBy, MAX_NOTE_BYTES, parseNoteKey } from "./notes.mjs";
import { hasFingerprint, LOG_KEY, LOG_KEYS, parseKeyFingerprint } from "./policy.mjs";
import { ResumableLog } from "./resumable_log.mjs";

// Raise this when a check or the stored state changes, so that devices verify the log again.
const SNAPSHOT_VERSION = 1;

// Nothing here judges the rules again, so a key that the server gave itself in an office's name must be refused explicitly.
function checkKeyIssuer({ position, kid, event: { type, source, data } }, knownKeys) {
  if (type.includes("invitation-issued") && knownKeys.has(data.kid)) throw new CheckFailure("V07", `${data.kid} is not a new key`, position);
  if (/key-registered|invitation-issued/.test(type) && !source.startsWith("/authorities/") && source !== data.owner) {
    throw new CheckFailure("V07", `${source} may not give ${data.owner} a key`, position);
  }
  if (type.includes("key-rotated") && kid !== data.kid) throw new CheckFailure("V07", `${kid} may not replace ${data.kid}`, position);
}

export class LogFollower {
  // The size and root of the log as far as it is verified.
  seen = null;
  latestArrival = "";
  failure = null;
  #tree = new GrowingTree();
  #keptEntries = [];
  // The entries after `seen` that are not verified yet. They outlast a dropped request.
  #downloaded = [];
  // The ids of the log's own keys on the last checkpoint.
  #signers = null;

  // `onRecorded` receives each recorded entry once, after it was verified, and returns whether a snapshot needs it.
  constructor({ archive, origin, root, onRecorded, onProgress }) {
    Object.assign(this, { archive, root, onRecorded, onProgress, log: new ResumableLog(origin, root) });
  }

  // Return what `resume` needs. Call this only after a successful update.
  snapshot() {
    const { leaves, bundleRoots } = this.#tree;
    return {
      version: SNAPSHOT_VERSION,
      leaves,
      bundleRoots,
      entries: this.#keptEntries,
      checks: this.log.snapshot(),
      latestArrival: this.latestArrival,
    };
  }

  // Start from a snapshot. Rely on it only after an update, which compares its hashes with a signed checkpoint.
  async resume({ version, leaves, bundleRoots, entries, checks, latestArrival }) {
    if (version !== SNAPSHOT_VERSION) throw new Error("a snapshot of another version");
    const tree = new GrowingTree(leaves, bundleRoots);
    if (!(await tree.includes(entries))) throw new CheckFailure("V02", "a stored entry is not the log's");
    this.log.resume(checks);
    this.latestArrival = latestArrival;
    for (const { position, raw } of entries) this.#deliver(await parseEntry(position, raw));
    this.#tree = tree;
    this.seen = { size: tree.size, root: await tree.rootAt(tree.size) };
  }

  // Verify the entries that are new. After an UnreadableError this can be called again; any other error is final.
  async update() {
    if (this.failure) throw this.failure;
    try {
      await this.readNewEntries();
    } catch (error) {
      if (!(error instanceof UnreadableError)) this.failure = error;
      throw error;
    }
  }

  // Return whether the verified log starts with one that was seen earlier.
  async continues({ size, root }) {
    if (size === this.seen.size) return root === this.seen.root;
    return size < this.seen.size && (await this.#tree.rootAt(size)) === root;
  }

  // Return whether a typed key fingerprint is that of the key which signed the verified log.
  async hasKeyFingerprint(text) {
    const typed = await parseKeyFingerprint(text);
    return typed !== null && hasFingerprint({ log: this.key, root: this.root }, typed);
  }

  // Set `key` to the log's newest key, and `oldestKey` to the oldest one that still signs.
  async #readKeys(head) {
    const signers = head.signatures.filter(({ name }) => name === head.origin).map(({ id }) => toBase64url(id));
    if (signers.join() === this.#signers) return;
    const readLast = async (path) => {
      const text = toText(await this.archive.read(path, MAX_NOTE_BYTES, "V03"));
      return parseNoteKey(text.trim().split(/\s+/).at(-1));
    };
    this.oldestKey = await readLast(LOG_KEY);
    // The list exists only after a replacement.
    this.key = signers.length > 1 ? await readLast(LOG_KEYS) : this.oldestKey;
    this.#signers = signers.join();
  }

  async readNewEntries() {
    const { archive, log } = this;
    const head = await readCheckpoint(archive, "checkpoint", "V03");
    await this.#readKeys(head);
    if (head.origin !== log.origin || !(await isNoteSignedBy(head, this.key, "V03"))) throw new CheckFailure("V03", `not signed by ${log.origin}`);
    const seen = { size: head.size, root: toBase64url(head.root) };
    if (seen.root === this.seen?.root) return;
    const known = this.#tree.size;
    if (head.size < known) throw new CheckFailure("V05", `the log went back from ${known} to ${head.size} entries`);
    const entries = await this.#download(known, head.size);
    const tree = await this.#tree.extendedBy(entries);
    if ((await tree.rootAt(head.size)) !== seen.root) throw new CheckFailure("V02", "another root than the signed one");
    for (let offset = 0; offset < entries.length; offset += WIDTH) {
      if (offset > 0) await this.onProgress(entries.length + offset, 2 * entries.length);
      await this.#verifyBatch(known + offset + 1, entries.slice(offset, offset + WIDTH));
    }
    this.#tree = tree;
    this.seen = seen;
  }

  async #verifyBatch(first, batch) {
    const parsed = await Promise.all(batch.map((raw, index) => parseEntry(first + index, raw)));
    for (const entry of parsed.map((one) => this.log.withChecksStarted(one))) {
      if (!entry.refused) checkKeyIssuer(entry, this.log.keys);
      await this.log.verifyEntry(entry);
      if (!entry.refused) this.#deliver(entry);
    }
  }

  // Return the entries after the first `known`, up to `size`. This is the first half of the progress.
  async #download(known, size) {
    const entries = this.#downloaded;
    const count = size - known;
    while (entries.length < count) {
      if (count > WIDTH) await this.onProgress(entries.length, 2 * count);
      const next = known + entries.length;
      const index = Math.floor(next / WIDTH);
      const bundle = await readBundle(this.archive, index, Math.min(WIDTH, size - index * WIDTH));
      entries.push(...bundle.slice(next % WIDTH));
    }
    this.#downloaded = [];
    return entries.slice(0, count);
  }

  #deliver(entry) {
    if (entry.rx > this.latestArrival) this.latestArrival = entry.rx;
    const isNeeded = this.onRecorded(entry);
    // The bytes are copied, because storing a view would store its whole bundle.
    if (isNeeded) this.#keptEntries.push({ position: entry.position, raw: new Uint8Array(entry.raw) });
  }
}
