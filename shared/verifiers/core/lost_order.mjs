// Whether the events that a restore lost came back in their first order.
// Any two events of a year or registry could affect each other, so only the pairs in COMMUTING may change places.

import { CLOCK_TOLERANCE_MS } from "./caveats.mjs";
import { COMMUTING, OWN_ACTS } from "./known.mjs";
import { actOf, earliestArrival, isChained, latestArrival } from "./result_order.mjs";

// Return whose item an event states, or an empty string for a common one, such as the rulebook.
export function ownerOf(kind, fields, { onbehalfof, source }) {
  const named = fields.member || fields.unit || fields.nominee || fields.owner;
  if (named) return String(named);
  if (OWN_ACTS.includes(kind)) return onbehalfof ?? source.replace("/units/", "");
  return "";
}

function cameBefore(one, other) {
  if (one.lostPosition === null || other.lostPosition === null) return one.latestMs < other.earliestMs;
  // Times alone miss a service that was behind, and positions alone could be of two lost histories.
  return one.lostPosition < other.lostPosition && one.latestMs <= other.latestMs;
}

function commute(one, other) {
  return one.owner !== other.owner && COMMUTING.some((group) => group.includes(one.kind) && group.includes(other.kind));
}

const mayPrecede = (first, second) => cameBefore(first, second) || isChained(first, second) || commute(first, second);

export class LostOrder {
  sent = new Map();

  // For an event or its original, `timesOf` gives the times at which the door signed for it, and `lostPositionOf`
  // the position on its first receipt that the log contradicts.
  constructor(timesOf, lostPositionOf) {
    this.timesOf = timesOf;
    this.lostPositionOf = lostPositionOf;
  }

  // Note the next recorded event.
  observe(entry, mayBeReentry) {
    const { subject, source, type, data } = entry.event;
    const act = actOf(entry, mayBeReentry);
    if (source.startsWith("/services/") || act.kind === "log-restored") return;
    if (!this.sent.has(subject)) this.sent.set(subject, []);
    const year = this.sent.get(subject);
    year.push({ ...act, position: entry.position, type, source, owner: ownerOf(act.kind, data, entry.event) });
    // Memory must not grow with the years that no receipt puts in question.
    if (act.kind === "cycle-closed" && !year.some((one) => one.mayBeReentry || this.hasMoved(one))) {
      this.sent.delete(subject);
    }
  }

  // Pair each lost event of a subject with the nearest one that has, or may have, got ahead of it.
  doubtfulPairs(subject, { kept, restoredMs }) {
    const lost = (this.sent.get(subject) ?? [])
      .filter((act) => act.position > kept && (this.hasMoved(act) || act.signedMs < restoredMs))
      .map((act) => this.asLost(act, restoredMs));
    return lost.flatMap((second, index) => {
      // It first arrived where the log has it, and so after all that precede it.
      if (second.earliestMs === second.rxMs && second.lostPosition === null) return [];
      const first = lost
        .slice(0, index)
        .reverse()
        .find((one) => !mayPrecede(one, second));
      if (!first) return [];
      return [{ first, second, isReversed: cameBefore(second, first) }];
    });
  }

  hasMoved(act) {
    return latestArrival(act, this.timesOf) < act.rxMs || this.lostPositionOf(act.hash) !== null;
  }

  asLost(act, restoredMs) {
    const latestMs = latestArrival(act, this.timesOf);
    let earliestMs = earliestArrival(act, this.timesOf);
    // The log still has its prompt arrival from before the restore, as for an event that waited in the backup.
    if (act.rxMs < Math.min(restoredMs, act.signedMs + CLOCK_TOLERANCE_MS)) earliestMs = latestMs;
    return { ...act, earliestMs, latestMs, lostPosition: this.lostPositionOf(act.hash) };
  }
}
