// The recorded events with which an office entered again what a restore had lost.

const CONTENT_FIELDS = ["source", "type", "subject", "data", "correction", "onbehalfof", "document", "stated"];

function withSortedKeys(_, value) {
  if (value === null || typeof value !== "object" || Array.isArray(value)) return value;
  return Object.fromEntries(Object.keys(value).sort().map((key) => [key, value[key]]));
}

const contentOf = (event) => JSON.stringify(CONTENT_FIELDS.map((name) => event[name]), withSortedKeys);

export class Reentries {
  byContent = new Map();
  candidates = new Map();
  matches = new Map();
  originals = new Map();

  // `received` has the times on each event's receipts.
  constructor(keptEvents, received, causes) {
    Object.assign(this, { received, causes });
    for (const [hash, { payload }] of keptEvents) {
      const content = contentOf(payload);
      if (received.has(hash)) this.byContent.set(content, [...(this.byContent.get(content) ?? []), hash]);
    }
  }

  // Return the originals for which the next recorded event could stand.
  observe({ hash, position, rxMs, kid, event }) {
    // An event that was itself resent stands for no other.
    if (this.timesOf(hash).some((ms) => ms < rxMs) || !this.causes.restores.length) return [];
    const originals = (this.byContent.get(contentOf(event)) ?? []).filter((other) => other !== hash);
    for (const original of originals) this.candidates.set(original, [...(this.candidates.get(original) ?? []), { hash, position, rxMs, kid }]);
    return originals;
  }

  // Give each original that the log lacks the first event that can stand for it, and for no other.
  match(logged, addedKeys) {
    const firstMs = (hash) => Math.min(...this.received.get(hash));
    const lost = [...this.candidates.keys()].filter((hash) => !logged.has(hash));
    for (const hash of lost.sort((a, b) => firstMs(a) - firstMs(b))) {
      const free = this.candidates.get(hash).filter((one) => !this.originals.has(one.hash) && !addedKeys.has(one.kid));
      const reentry = free.find((one) => this.followsRestore(one, { position: one.position, seen: 0, receivedMs: firstMs(hash) }));
      if (!reentry) continue;
      this.matches.set(hash, reentry);
      this.originals.set(reentry.hash, hash);
    }
  }

  // Return the event that stands for an original, if it follows a restore that explains the loss.
  find(hash, loss) {
    const reentry = this.matches.get(hash);
    return reentry && this.followsRestore(reentry, loss) ? reentry : null;
  }

  // Return the times on the receipts of an event, or of the original for which it stands.
  timesOf(hash) {
    return this.received.get(this.original(hash)) ?? [];
  }

  // Return the hash of the original for which an event stands, or else its own.
  original(hash) {
    return this.originals.get(hash) ?? hash;
  }

  followsRestore({ position, rxMs }, loss) {
    return this.causes.hasRestoreBefore(position, { ...loss, resentMs: rxMs });
  }
}
