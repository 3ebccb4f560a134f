/** A year's secret ballots as this device has verified them. It stores that work for as long as it has a share. */

import { SecretBallots } from "./ballot_events.js";
import { Refused } from "./faults.js";
import { LogFollower, UnreadableError } from "./log_follower.js";
import { hasSecrets, seatRecords } from "./seat_records.js";
import { keep, kept, remove } from "./store.js";

export class VerifiedYear {
  #options;
  #id;
  #isStarted = false;
  /** Whether the state came from storage, and no checkpoint has confirmed it yet. */
  #isUnconfirmed = false;
  /** The root of the stored state, or null if nothing is stored. */
  #storedRoot = null;

  /** `options` is `{ archive, origin, root, subject, onProgress }`. */
  constructor(options) {
    this.#options = options;
    this.#id = `${options.root} ${options.origin} ${options.subject}`;
    this.#reset();
  }

  /** Bring `log` and `ballots` up to the newest checkpoint. */
  async update() {
    try {
      if (!this.#isStarted) await this.#resume();
      await this.log.update();
      this.#isUnconfirmed = false;
    } catch (error) {
      if (!this.#isUnconfirmed || error instanceof UnreadableError) throw error;
      // The log may have been restored. Each seat's journal decides whether that lost anything that it acted on.
      this.#reset();
      await this.forget();
      await this.log.update();
    }
  }

  /** Store the verified state if this device has a share in the year, and delete it otherwise. */
  async store() {
    const { root } = this.log.seen;
    if (root !== this.#storedRoot && (await this.#hasShare())) {
      this.#storedRoot = root;
      try {
        await keep("logs", { id: this.#id, snapshot: this.log.snapshot() });
      } catch (error) {
        // A full disk only makes the next visit slower.
        if (!(error instanceof Refused)) throw error;
      }
    }
    // This comes last, because another tab may have destroyed the share meanwhile.
    if (this.#storedRoot !== null && !(await this.#hasShare())) await this.forget();
  }

  async forget() {
    await remove("logs", this.#id);
    this.#storedRoot = null;
  }

  async #hasShare() {
    const { root, subject } = this.#options;
    return (await seatRecords(root, subject)).some(hasSecrets);
  }

  #reset() {
    this.#isUnconfirmed = false;
    this.ballots = new SecretBallots(this.#options.subject);
    this.log = new LogFollower({ ...this.#options, onRecorded: (entry) => this.ballots.apply(entry) });
  }

  async #resume() {
    const stored = await kept("logs", this.#id);
    this.#isStarted = true;
    if (stored === undefined) return;
    this.#isUnconfirmed = true;
    await this.log.resume(stored.snapshot);
    this.#storedRoot = this.log.seen.root;
  }
}
