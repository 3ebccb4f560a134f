// The rule that decides which administrative event could have caused a difference between the log and what a publisher holds.
// Takedowns and activations neither remove nor move an entry, so they are never a cause.
//
// A loss has `position`, the first entry that would differ without it, and `seen`, the last entry that the publisher's key had seen.
// An event's loss also has `receivedMs`, `receiptKey` and, if the event is in the log, `resentMs`. A queued event's has `overtakenMs`,
// the later arrival that its service decided at `position`, and the `neededKeys` without which that service turns it away.

import { CLOCK_TOLERANCE_MS } from "./caveats.mjs";
import { signedTime, WEEK } from "./log.mjs";

function couldRestoreCause(restore, { position, seen, receivedMs, resentMs }) {
  if (restore.kept >= Math.min(position, restore.position) || seen >= restore.position) return false;
  if (receivedMs === undefined || receivedMs <= restore.rxMs) return true;
  // A restore with pending events keeps the log's old time, so its signed time counts too. That time could be post-dated, so it
  // does not explain an event that was resent before it.
  return receivedMs <= restore.signedMs && (resentMs === undefined || resentMs === receivedMs || resentMs >= restore.signedMs);
}

// Return whether the arrival that seems to have overtaken the event may carry a time of the wrong clock.
function couldCorrectionCause(correction, { position, receivedMs, overtakenMs }) {
  const isOfWrongClock = position <= correction.position || Math.abs(overtakenMs - correction.wrongMs) <= WEEK;
  return receivedMs >= correction.rightMs - CLOCK_TOLERANCE_MS && overtakenMs >= correction.rightMs + WEEK && isOfWrongClock;
}

export class Causes {
  restores = [];
  corrections = [];

  constructor(log) {
    this.log = log;
  }

  // Note the next recorded event.
  observe({ position, rxMs, event }) {
    if (event.type.startsWith("thidua.units.log-restored.")) this.restores.push({ position, rxMs, signedMs: signedTime(event), kept: event.data.position });
    if (event.type.startsWith("thidua.units.clock-corrected.")) this.corrections.push({ position, wrongMs: rxMs, rightMs: signedTime(event) });
  }

  // Return a recorded event that could have caused the loss, or null. Only a restore can move an event and leave its effect.
  find(loss) {
    const restore = this.restores.filter((one) => couldRestoreCause(one, loss)).at(-1);
    if (restore) {
      const words = { vi: `lần khôi phục ở mục số ${restore.position}`, en: `the restore at entry ${restore.position}` };
      return { ...words, isRestore: true };
    }
    const kid = loss.neededKeys?.find((one) => this.log.keys.get(one)?.endedAt < loss.position || this.log.keys.get(one)?.expires <= loss.overtakenMs);
    if (kid) return { vi: `việc khóa ${kid} hết hiệu lực`, en: `the end of the key ${kid}` };
    const correction = this.corrections.find((one) => couldCorrectionCause(one, loss));
    if (correction) return { vi: `lần chỉnh đồng hồ ở mục số ${correction.position}`, en: `the clock correction at entry ${correction.position}` };
    // A revoked key may have been stolen, and a thief can sign a receipt with any date.
    if (!this.log.keys.get(loss.receiptKey)?.revoked) return null;
    return { vi: "việc lạm dụng khóa ký biên nhận (đã bị thu hồi)", en: "a misuse of the door's key, which has been revoked," };
  }
}
