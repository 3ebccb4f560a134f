/** A trustee's connection to the site: the log, which this device verifies, and the door. */

import { fetchInTime } from "./deadline.js";
import { officeOf, openStoredKey } from "./keys.js";
import { UnreadableError } from "./log_follower.js";
import { abandonSeat, areSame, Overtaken, seatRecords } from "./seat_records.js";
import { signAndSend } from "./sending.js";
import { office, origin, root, signInAgain } from "./signed_in.js";
import { Seat } from "./trustee_seat.js";
import { VerifiedYear } from "./verified_year.js";

const TIMEOUT_SECONDS = 60;

/** Nobody who may sign for this office is signed in. As after any UnreadableError, the work can be tried again. */
export class SignedOut extends UnreadableError {}

/** The server answered, but with an error. */
export class ErrorAnswer extends UnreadableError {}

const archive = {
  // The server still answers for a partial tile after it has become full.
  has: () => false,
  async read(path) {
    try {
      const response = await fetchInTime(`/archive/${path}`, {}, TIMEOUT_SECONDS);
      if (response.status === 401 && !(await signInAgain())) throw new SignedOut();
      if (response.ok) return new Uint8Array(await response.arrayBuffer());
      throw new ErrorAnswer(path);
    } catch (error) {
      if (error instanceof UnreadableError) throw error;
    }
    throw new UnreadableError(path);
  },
};

export async function requireSigner() {
  const signer = await openStoredKey(root);
  if (signer === null || officeOf(signer) !== office || signer.use === "prepare") throw new SignedOut();
  return signer;
}

/** Return `{ withSeat, abandon }`. `withSeat(owner, work)` runs `work` on a seat, with the newest verified log. */
export function connect({ subject, ballot, onProgress }) {
  const year = new VerifiedYear({ archive, origin, root, subject, onProgress });
  let queue = Promise.resolve();

  async function send(name, data, id) {
    const event = { id, type: `thidua.ballots.${name}.v1`, subject, seen: year.log.seen, data };
    // A sandbox takes its time from the events.
    if (origin.startsWith("sandbox/")) event.time = year.log.latestArrival;
    await signAndSend({ door: "", origin, event }, await requireSigner());
  }

  async function openSeat(owner) {
    const records = await seatRecords(root, subject);
    await year.update();
    // A journal that changed meanwhile may be ahead of this log or behind it, and either would look like a forgery.
    if (!areSame(records, await seatRecords(root, subject))) throw new Overtaken();
    const { log, ballots } = year;
    const storeLog = () => year.store();
    return Seat.open({ root, log, ballots, records, storeLog, send, onProgress }, ballots.named(ballot), owner);
  }

  async function workOn(owner, work) {
    try {
      await work(await openSeat(owner));
    } catch (error) {
      if (!(error instanceof Overtaken)) throw error;
      await workOn(owner, work);
    }
  }

  /** The seats of this page share one log, so they take turns. */
  function withSeat(owner, work) {
    const turn = queue.then(() => workOn(owner, work));
    // The caller handles the error.
    queue = turn.catch(() => {});
    return turn;
  }

  async function abandon(uuid, owner) {
    await abandonSeat(root, subject, uuid, owner);
    await year.forget();
  }

  return { withSeat, abandon };
}
