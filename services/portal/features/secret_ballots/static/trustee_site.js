/** A trustee's connection to the site: the log, which this device verifies, and the door. */

import { SecretBallots } from "./ballot_events.js";
import { officeOf, openStoredKey } from "./keys.js";
import { LogFollower, UnreadableError } from "./log_follower.js";
import { signAndSend } from "./sending.js";
import { office, origin, root, signInAgain } from "./signed_in.js";
import { abandonSeat, Seat } from "./trustee_seat.js";

const LOCK = "thidua/trustee";
const TIMEOUT_MS = 60_000;

/** Nobody who may sign for this office is signed in. As after any UnreadableError, the work can be tried again. */
export class SignedOut extends UnreadableError {}

const archive = {
  // The server still answers for a partial tile after it has become full.
  has: () => false,
  async read(path) {
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), TIMEOUT_MS);
    try {
      const response = await fetch(`/archive/${path}`, { signal: timeout.signal, cache: "no-store" });
      if (response.status === 401 && !(await signInAgain())) throw new SignedOut();
      if (response.ok) return new Uint8Array(await response.arrayBuffer());
    } catch (error) {
      // A lost connection is handled like an error status.
      if (error instanceof SignedOut) throw error;
    } finally {
      clearTimeout(timer);
    }
    throw new UnreadableError(path);
  },
};

export async function requireSigner() {
  const signer = await openStoredKey(root);
  if (signer === null || officeOf(signer) !== office || signer.use === "prepare") throw new SignedOut();
  return signer;
}

export const abandon = (subject, uuid, owner) => navigator.locks.request(LOCK, () => abandonSeat(root, subject, uuid, owner));

/** Return a function that runs `work` on a seat of the ballot, with the newest verified log and no other tab at work. */
export function connect({ subject, ballot, onProgress }) {
  const ballots = new SecretBallots(subject);
  let latest = "";
  const onRecorded = (entry) => {
    ballots.apply(entry);
    if (entry.rx > latest) latest = entry.rx;
  };
  const log = new LogFollower({ archive, origin, root, onRecorded, onProgress });

  async function send(name, data, id) {
    const event = { id, type: `thidua.ballots.${name}.v1`, subject, seen: log.seen, data };
    // A sandbox takes its time from the events.
    if (origin.startsWith("sandbox/")) event.time = latest;
    await signAndSend({ door: "", origin, event }, await requireSigner());
  }

  return (owner, work) => navigator.locks.request(LOCK, async () => {
    await log.update();
    return work(await Seat.open({ root, log, ballots, send, onProgress }, ballots.named(ballot), owner));
  });
}
