// Whether a resent event is still on the same side of every result that followed the backup.
// The verifier does not ask which events a result depends on: any event of its year, or of the registry, could.

import { CLOCK_TOLERANCE_MS } from "./caveats.mjs";
import { RECORDED_AFTER_CLOSING, RESULT_TYPES, VOTE_TYPES } from "./known.mjs";

const MAX_CAUSES = 1000;

// Describe an event that an office signed. Events of one chain can only be recorded in the order of their signing.
export function actOf({ hash, kid, by, rxMs, event }, mayBeReentry) {
  const kind = event.type.split(".")[2];
  const chain = `${kid} ${by.split("/")[0]}`;
  return { hash, kind, chain, rxMs, signedMs: Date.parse(event.time), mayBeReentry };
}

export const isChained = (own, other) => own.chain === other.chain && !own.mayBeReentry && !other.mayBeReentry;

// Return the time by which an act is known to have first arrived.
export const latestArrival = (act, timesOf) => Math.min(act.rxMs, ...timesOf(act.hash));

// Return the time before which an act cannot have arrived. Without its first receipt, only its signing shows that.
export function earliestArrival(act, timesOf) {
  const latest = latestArrival(act, timesOf);
  if (latest < act.rxMs) return latest;
  if (timesOf(act.hash).length) return Math.min(latest, act.signedMs);
  return Math.min(latest, act.signedMs - CLOCK_TOLERANCE_MS);
}

export class ResultOrder {
  // The results by year, and by authority. Each came about at a deadline, or else once all its acts had arrived.
  results = new Map();
  ballots = new Map();
  // The acts behind each of the latest entries. A result follows its cause closely.
  causes = new Map();

  // `timesOf` gives the times at which the door signed for an event or its original.
  constructor(timesOf) {
    this.timesOf = timesOf;
  }

  // Note the next recorded event.
  observe(entry, mayBeReentry) {
    const { subject, source, cause, data } = entry.event;
    const act = actOf(entry, mayBeReentry);
    const name = `${subject} ${data.ballot}`;
    const ballot = this.ballots.get(name) ?? { closesMs: null, acts: [] };
    if (data.ballot) this.ballots.set(name, ballot);
    if (data.closes) ballot.closesMs = Date.parse(data.closes);
    let origin = { acts: this.causes.get(cause) ?? [], deadlineMs: null };
    if (!source.startsWith("/services/")) {
      origin.acts = [act];
      ballot.acts.push(act);
    } else if (["ballot-closed", "ballot-voided"].includes(act.kind)) {
      origin = this.endOf(ballot, entry.rxMs, origin.acts);
      this.ballots.delete(name);
    }
    this.causes.set(entry.hash, origin.acts);
    if (this.causes.size > MAX_CAUSES) this.causes.delete(this.causes.keys().next().value);
    if (!RESULT_TYPES.includes(act.kind)) return;
    const result = { ...origin, position: entry.position, ballot: data.ballot, rxMs: entry.rxMs };
    for (const scope of [subject, subject.split("/")[0]]) {
      if (!this.results.has(scope)) this.results.set(scope, []);
      this.results.get(scope).push(result);
    }
  }

  // Return the acts, or the deadline, by which the service ended a ballot.
  endOf({ closesMs, acts }, rxMs, named) {
    if (closesMs !== null && closesMs <= rxMs) return { acts: [], deadlineMs: closesMs };
    const causes = named.filter((act) => act.rxMs === rxMs);
    // Each vote or signature was needed, whichever of them came last this time.
    const alike = acts.filter((act) => causes.some(({ kind }) => kind === act.kind));
    return { acts: [...causes, ...alike], deadlineMs: null };
  }

  // Return whether an event, first received at `receivedMs`, is known to have kept its side of each result after `kept`.
  isUnchanged(entry, receivedMs, kept, isReentered) {
    const own = { ...actOf(entry, isReentered), rxMs: receivedMs };
    const { subject, data } = entry.event;
    return (this.results.get(subject) ?? []).every((result) => {
      if (result.position <= kept || result.acts.some(({ hash }) => hash === own.hash)) return true;
      if (VOTE_TYPES.includes(own.kind) && result.ballot !== data.ballot) return true;
      if (entry.position < result.position) return this.firstPreceded(own, result);
      return this.firstFollowed(own, result);
    });
  }

  firstPreceded(own, { deadlineMs, acts }) {
    if (deadlineMs !== null) return own.rxMs < deadlineMs;
    return acts.some((act) => own.rxMs < earliestArrival(act, this.timesOf) || isChained(own, act));
  }

  firstFollowed(own, { deadlineMs, acts, rxMs }) {
    // The lost entries may have extended the ballot.
    if (deadlineMs !== null) return deadlineMs < own.rxMs && !RECORDED_AFTER_CLOSING.includes(own.kind);
    if (!acts.length) return rxMs < own.rxMs;
    return acts.every((act) => latestArrival(act, this.timesOf) < own.rxMs || isChained(own, act));
  }
}
