// Caveats: what rests on the operator's word, or on which a publisher's receipt and the log disagree.

// The difference up to which two times count as equal, as in `thidua verify`.
export const CLOCK_TOLERANCE_MS = 120_000;
const MAX_LISTED = 25;
const SEVERITIES = ["failure", "inconclusive", "warning"];
export const VIETNAM_OFFSET_MS = 7 * 3_600_000;

// Format a time in Vietnam's time zone, as official documents write it.
export function formatTime(ms) {
  const match = /^(\d+)-(\d+)-(\d+)T(\d+):(\d+)/.exec(new Date(ms + VIETNAM_OFFSET_MS).toJSON());
  return match ? `${match[4]} giờ ${match[5]} ngày ${match[3]}/${match[2]}/${match[1]}` : "(không rõ)";
}

export const isoTime = (ms) => new Date(ms).toJSON();

export class Caveats {
  listed = [];
  counts = new Map();
  omitted = 0;

  // Add { kind, check, severity, position, subject, vi, en, summary }, or only count it if enough of its kind are listed.
  add(caveat) {
    const complete = { severity: "warning", position: null, subject: null, ...caveat };
    const group = `${complete.kind} ${complete.severity}`;
    this.counts.set(group, (this.counts.get(group) ?? 0) + 1);
    if (this.counts.get(group) <= MAX_LISTED) this.listed.push(complete);
    else this.omitted += 1;
  }

  hasFailure(check) {
    return this.listed.some((caveat) => caveat.check === check && caveat.severity === "failure");
  }

  // Return the caveats, the most severe first.
  sorted() {
    return [...this.listed].sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity) || a.position - b.position);
  }
}
