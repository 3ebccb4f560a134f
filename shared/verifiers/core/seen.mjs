// Check V11: the log contains each checkpoint that an event names as `seen`.

import { rootsAtSizes } from "./archive.mjs";
import { toBase64url } from "./bytes.mjs";
import { signedTime } from "./log.mjs";
import { officeName } from "./summaries.mjs";

export class SeenReview {
  claims = [];
  roots = new Map();
  confirmedByKey = new Map();

  observe({ position, rxMs, jws, event, kid }) {
    if (!jws || !event.seen) return;
    const { size, root } = event.seen;
    this.claims.push({ size, root, position, rxMs, signedMs: signedTime(event), kid, office: event.source });
  }

  // Compare the checkpoints with the log's leaves. `kept` are the signed events that publishers hold.
  async compare(leaves, kept) {
    const checkpoints = [...this.claims, ...kept.flatMap(({ payload }) => payload.seen ?? [])];
    const sizes = checkpoints.map(({ size }) => size).filter((size) => Number.isInteger(size) && size <= leaves.length);
    this.roots = await rootsAtSizes(leaves, sizes);
    for (const claim of this.claims.filter((one) => this.isConfirmed(one))) {
      if (!this.confirmedByKey.has(claim.kid)) this.confirmedByKey.set(claim.kid, []);
      this.confirmedByKey.get(claim.kid).push(claim);
    }
  }

  isOfThisLog({ size, root }) {
    return this.roots.has(size) && toBase64url(this.roots.get(size)) === root;
  }

  isConfirmed(claim) {
    return claim.size < claim.position && this.isOfThisLog(claim);
  }

  // Return the last entry of this log that the key had seen in an event that `isEarlier` accepts.
  lastSeen(kid, isEarlier) {
    return (this.confirmedByKey.get(kid) ?? []).reduce((last, claim) => (isEarlier(claim) ? Math.max(last, claim.size) : last), 0);
  }

  // Report the checkpoints that the log lacks. Those that a restore may have lost are only a warning. The others fail the check if
  // several offices name one, or if a signed receipt contradicts the log too.
  finish(causes, caveats, names) {
    const others = this.claims.filter((claim) => !this.isConfirmed(claim)).sort((a, b) => a.size - b.size);
    if (!others.length) return;
    const unexplained = others.filter(({ size, position, signedMs, kid }) => {
      // A lost event can be resent after newer ones, so the key's own clock tells which came first.
      const seen = this.lastSeen(kid, (claim) => claim.position < position && claim.signedMs <= signedMs);
      return !causes.find({ position: Math.min(size, position), seen });
    });
    const offices = [...new Set(unexplained.map(({ office }) => office))].sort();
    const fails = offices.length > 1 || (offices.length === 1 && caveats.hasFailure("V18"));
    let advice = fails ? "" : " Đề nghị đơn vị kiểm tra phần mềm gửi và cung cấp biên nhận.";
    if (offices.length > 1) advice = ` Có ${offices.length} cơ quan, đơn vị đã thấy bản sổ khác.`;
    if (!offices.length) advice = " Nguyên nhân có thể là lần khôi phục đã ghi trong sổ.";
    const [{ size, position, office }] = others;
    const who = offices.map((source) => officeName(names, source)).join(", ");
    caveats.add({
      kind: "other-history",
      check: "V11",
      severity: fails ? "failure" : "warning",
      position,
      vi: `${officeName(names, office)} đã thấy một bản sổ gồm ${size} mục, khác với sổ này.${advice}`,
      en: `${office.split("/").at(-1)} saw a checkpoint of ${size} entries that is not part of this log`,
      summary: { vi: `${who} đã thấy một bản sổ có những mục mà sổ này không còn.`, en: `${who} saw a version of the log with entries that this one no longer has.` },
    });
  }
}
