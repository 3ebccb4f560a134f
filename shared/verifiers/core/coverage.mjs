// How many of each office's events in the log have a receipt that the office kept.
//
// The server signs a receipt for any entry on request, so one that is fetched during an audit says nothing about what was dropped.
// It comes without the signed event, whereas outboxes and browsers save both. A receipt therefore counts only together with its event.

import { officeName } from "./summaries.mjs";

export class Coverage {
  offices = new Map();

  constructor(log, receiptReview) {
    Object.assign(this, { log, receiptReview });
  }

  // Count the next entry for the office that signed it, unless it founded the log: those never pass the door.
  observe({ by, jws, event, kid, hash }) {
    const source = jws ? event.source : this.log.keys.get(kid).owner;
    if (by.startsWith("genesis/") || !/^\/(units|authorities)\//.test(source)) return;
    if (!this.offices.has(source)) this.offices.set(source, { events: 0, hashes: new Set() });
    const office = this.offices.get(source);
    office.events += 1;
    if (this.receiptReview.received.has(hash)) office.hashes.add(hash);
  }

  // Return each office's coverage. `uncounted` is the number of entries whose receipt came without the signed event.
  finish(names) {
    return [...this.offices.keys()].sort().map((source) => {
      const { events, hashes } = this.offices.get(source);
      const confirmed = [...hashes].filter((hash) => this.receiptReview.confirmed.has(hash));
      const kept = confirmed.filter((hash) => this.receiptReview.events.has(hash));
      return { source, name: officeName(names, source), events, with_receipt: kept.length, uncounted: confirmed.length - kept.length };
    });
  }
}
