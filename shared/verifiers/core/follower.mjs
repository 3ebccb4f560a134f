// The verification of a log while it grows, for a trustee's page: V01 to V03, and the checks of each entry.

import { leafHash, readBundle, readCheckpoint, treeHash, WIDTH } from "./archive.mjs";
import { areEqual, toBase64url, toText } from "./bytes.mjs";
import { CheckFailure, UnreadableError } from "./errors.mjs";
import { Log, parseEntry } from "./log.mjs";
import { isNoteSignedBy, MAX_NOTE_BYTES, parseNoteKey } from "./notes.mjs";
import { LOG_KEY } from "./policy.mjs";

// Nothing here judges the rules again, so a key that the server gave itself in an office's name must be refused explicitly.
function checkKeyIssuer({ position, kid, event: { type, source, data } }, knownKeys) {
  if (type.includes("invitation-issued") && knownKeys.has(data.kid)) throw new CheckFailure("V07", `${data.kid} is not a new key`, position);
  if (/key-registered|invitation-issued/.test(type) && !source.startsWith("/authorities/") && source !== data.owner) {
    throw new CheckFailure("V07", `${source} may not give ${data.owner} a key`, position);
  }
  if (type.includes("key-rotated") && kid !== data.kid) throw new CheckFailure("V07", `${kid} may not replace ${data.kid}`, position);
}

export class LogFollower {
  leaves = [];
  // The size and root of the log as far as it is verified.
  seen = null;
  failure = null;

  // `onRecorded` receives each recorded entry once, after it was verified.
  constructor({ archive, origin, root, onRecorded, onProgress }) {
    Object.assign(this, { archive, onRecorded, onProgress, log: new Log(origin, root) });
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
    return size < this.seen.size && toBase64url(await treeHash(this.leaves, 0, size)) === root;
  }

  async readNewEntries() {
    const { archive, log } = this;
    this.key ??= await parseNoteKey(toText(await archive.read(LOG_KEY, MAX_NOTE_BYTES, "V03")).trim());
    const head = await readCheckpoint(archive, "checkpoint", "V03");
    if (head.origin !== log.origin || !(await isNoteSignedBy(head, this.key, "V03"))) throw new CheckFailure("V03", `not signed by ${log.origin}`);
    const seen = { size: head.size, root: toBase64url(head.root) };
    if (seen.root === this.seen?.root) return;
    const known = this.leaves.length;
    if (head.size < known) throw new CheckFailure("V05", `the log went back from ${known} to ${head.size} entries`);
    const entries = [];
    while (known + entries.length < head.size) {
      const next = known + entries.length;
      const index = Math.floor(next / WIDTH);
      const bundle = await readBundle(archive, index, Math.min(WIDTH, head.size - index * WIDTH));
      entries.push(...bundle.slice(next % WIDTH));
    }
    const leaves = this.leaves.concat(await Promise.all(entries.map(leafHash)));
    if (!areEqual(await treeHash(leaves), head.root)) throw new CheckFailure("V02", "another root than the signed one");
    for (const [offset, raw] of entries.entries()) {
      if (offset % WIDTH === WIDTH - 1) await this.onProgress(offset, entries.length);
      const entry = await parseEntry(known + offset + 1, raw);
      if (!entry.refused) checkKeyIssuer(entry, log.keys);
      await log.verifyEntry(entry);
      if (entry.refused) continue;
      this.onRecorded(entry);
    }
    this.leaves = leaves;
    this.seen = seen;
  }
}
