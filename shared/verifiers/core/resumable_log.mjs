// The checks of each entry, with a state that a browser can store. That state has no text of the offices' events.

import { fromText } from "./bytes.mjs";
import { CheckFailure } from "./errors.mjs";
import { hashOf, publicKey } from "./jws.mjs";
import { Log } from "./log.mjs";

const hashId = ({ source, id }) => hashOf(fromText(`${source}\0${id}`));

export class ResumableLog extends Log {
  // Publishers choose their ids freely, so only hashes of them are stored.
  idHashes = new Set();

  withChecksStarted(entry) {
    return { ...super.withChecksStarted(entry), hashing: hashId(entry.event) };
  }

  async verifyEntry(entry) {
    const { position, refused, event } = entry;
    const [idHash] = await Promise.all([entry.hashing ?? hashId(event), super.verifyEntry(entry)]);
    if (refused) return;
    if (this.idHashes.has(idHash)) throw new CheckFailure("V09", `id ${event.id} twice`, position);
    this.idHashes.add(idHash);
  }

  register(kid, owner, alg, spki, use) {
    super.register(kid, owner, alg, spki, use);
    this.keys.get(kid).spki ??= spki;
  }

  snapshot() {
    const { heads, idHashes, arrivals, opened, corrected, judges, last, genesisCount, root } = this;
    const keys = new Map([...this.keys].map(([kid, key]) => [kid, { ...key, verify: null }]));
    return { keys, heads, idHashes, arrivals, opened, corrected, judges, last, genesisCount, root };
  }

  resume(snapshot) {
    Object.assign(this, snapshot);
    for (const key of this.keys.values()) Object.assign(key, publicKey(key.alg, key.spki));
  }
}
