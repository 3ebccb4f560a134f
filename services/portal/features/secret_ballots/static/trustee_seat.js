/**
 * One trustee's seat on this device: her secrets, and the journal that limits what she does with them.
 *
 * It is the twin of thidua.custody.trustee and key_ceremony. Whatever a later step relies on is stored before that step, so a reload
 * repeats the same text. A step throws Overtaken, before it sends anything new, if another tab has changed the seat.
 */

import { unwrapSecret, wrapSecret } from "./device_secrets.js";
import { need } from "./faults.js";
import { hexHash } from "./group.js";
import { checkFixed, ROUNDS } from "./key_checks.js";
import { drawParty, keyConfirmation, partialDecryption, passedDrill, publicTexts, receiveShares, sealedShares } from "./key_messages.js";
import { powerOfG } from "./proofs.js";
import { recount } from "./recount.js";
import { recordId, replaceRecord, WITHOUT_SECRETS } from "./seat_records.js";
import { matchesFingerprint } from "./spoken_code.js";

const ROUND_EVENTS = ["trustee-committed", "trustee-published", "trustee-shares-sealed", "trustee-key-confirmed"];

export class Seat {
  #record;
  #site;

  /**
   * Return the seat with the number `owner`; throws a Fault if the log does not continue the one that it saw before.
   *
   * `site` is `{ root, log, ballots, records, storeLog, send, onProgress }`, where `send(name, data, id)` resolves
   * once the event is recorded.
   */
  static async open(site, ballot, owner) {
    const seat = new Seat();
    seat.#site = site;
    seat.ballot = ballot;
    seat.place = ballot.places[owner - 1];
    const id = recordId(site.root, ballot.subject, ballot.keys.draft.uuid, owner);
    seat.#record = site.records.find((record) => record.id === id) ?? { id };
    const { drafted, seen } = seat.#record;
    if (seen === undefined || seat.isDestroyed) return seat;
    need(await site.log.continues(seen), "history", `the log of ${seen.size} entries that this device saw`, "another");
    need(drafted === ballot.keys.drafted, "draft", "the one that these keys were made for", "another");
    return seat;
  }

  get isDestroyed() {
    return this.#record.isDestroyed === true;
  }

  /** Take every step that needs no decision, and return `{ stage, ... }` for the page. */
  async advance() {
    const { ballot } = this;
    const { owner } = this.place;
    await this.#site.storeLog();
    if (this.isDestroyed) return this.#reportDestruction();
    if (!this.#record.party) return { stage: this.#stageWithoutSecrets() };
    if (ballot.isFinished && this.#site.ballots.unfinishedWith(ballot.keys).length > 0) return { stage: "reused" };
    if (ballot.isFinished) return { stage: "finished" };
    if (this.#trustedKey !== this.#site.log.key.vkey) return { stage: "new-key" };
    const round = await this.#generateKey();
    if (round) return { stage: "keys", ...round };
    if (ballot.fixed === null) return { stage: "keys", done: ROUNDS.length, awaited: [] };
    const election = await checkFixed(ballot);
    const share = await this.#share();
    if (this.#part.fingerprint === undefined) return { stage: "confirm", election };
    this.#requireConfirmed(election);
    if (!ballot.drilled.has(owner)) {
      if (!this.#part.drill) await this.#storePart({ drill: await passedDrill(share, election, ballot.fixed.trustees) });
      await this.#send("trustee-drill-passed", ballot, this.#part.drill);
    }
    if (ballot.opened === null) return { stage: "ready", election, awaited: this.#missingFrom(ballot.drilled) };
    if (ballot.tally === null) return { stage: "voting" };
    const box = { voters: [...new Set(ballot.votes.map(({ unit }) => unit))], hash: await hexHash(ballot.tally.tally) };
    if (this.#part.sum === undefined) return { stage: "decrypt", box };
    this.#requireFirstSum(box.hash);
    if (!this.#part.decryption) await this.decrypt();
    if (ballot.decryptions.has(owner)) this.#requireOwn(ballot.decryptions.get(owner).decryption, this.#part.decryption);
    else await this.#send("partially-decrypted", ballot, { decryption: this.#part.decryption });
    return { stage: "decrypted", box, awaited: this.#awaitedDecryptions() };
  }

  /** Draw and store the secrets. `advance` then sends the rounds' messages. */
  async agree() {
    if (this.#record.seen || this.#stageWithoutSecrets() !== "agree") return;
    const party = await drawParty(this.place);
    const published = await publicTexts(party, this.place);
    const committed = { certificate: await hexHash(published.certificate), coefexps: await hexHash(published.coefexps) };
    const { drafted } = this.ballot.keys;
    const logKey = this.#site.log.key.vkey;
    await this.#store({ party: await wrapSecret(party), committed, published, drafted, logKey, parts: {} });
  }

  /** Trust the log's new key if it has the fingerprint that she typed from the minutes, and return whether it has. */
  async trustKey(typed) {
    const { log } = this.#site;
    if (!(await log.hasKeyFingerprint(typed))) return false;
    await this.#store({ logKey: log.key.vkey });
    return true;
  }

  /** Confirm the election if its code is what another trustee read out, and return whether it is. */
  async confirm(heard) {
    const election = await checkFixed(this.ballot);
    if (!matchesFingerprint(heard, election.fingerprint)) return false;
    if (this.#part.fingerprint === undefined) await this.#storePart({ fingerprint: election.fingerprint });
    this.#requireConfirmed(election);
    return true;
  }

  /** Count the votes again, and store her part of the decryption of their sum, which `advance` sends. */
  async decrypt() {
    const { ballot } = this;
    if (ballot.result !== null) return;
    need(!ballot.wasInterrupted, "restore", "a new ballot in place of this one, which the chair voids", "one that a restore interrupted");
    const { election, sum, hash } = await recount(ballot, this.#site.onProgress);
    this.#requireConfirmed(election);
    const share = await this.#share();
    if (this.#part.sum === undefined) await this.#storePart({ sum: hash });
    this.#requireFirstSum(hash);
    if (!this.#part.decryption) await this.#storePart({ decryption: await partialDecryption(share, election, sum) });
  }

  /** Delete the secrets. `advance` records `statement` afterwards, so the log never says so of a share that is still here. */
  async destroy(statement) {
    const needed = this.#site.ballots.unfinishedWith(this.ballot.keys);
    need(needed.length === 0, "share", "no unfinished ballot", needed.join(", "));
    await this.#store({ ...WITHOUT_SECRETS, statement });
  }

  async #reportDestruction() {
    const { keys } = this.ballot;
    const { statement, confirmed } = this.#record;
    // The log takes no statement about a key that was never completed.
    const isOwed = confirmed && keys.confirmed.has(this.place.owner) && !keys.destroyed.has(this.place.owner);
    if (isOwed && !statement) return { stage: "abandoned" };
    if (isOwed) await this.#send("key-share-destroyed", keys, { statement });
    return { stage: "destroyed" };
  }

  #stageWithoutSecrets() {
    if (this.ballot.isFinished) return "nothing";
    if (this.ballot.keys.committed.has(this.place.owner)) return "elsewhere";
    return "agree";
  }

  /** Send her next message of the key's rounds. Return the progress, or null if all rounds are complete. */
  async #generateKey() {
    const { keys } = this.ballot;
    for (const [done, round] of ROUNDS.entries()) {
      const logged = keys[round].get(this.place.owner);
      if (logged === undefined) {
        if (!this.#record[round]) await this.#prepare(round);
        await this.#send(ROUND_EVENTS[done], keys, this.#record[round]);
      } else {
        this.#requireOwn(logged, this.#eventData(keys, this.#record[round]));
      }
      if (keys[round].size < keys.places.length) return { done, awaited: this.#missingFrom(keys[round]) };
    }
    return null;
  }

  async #prepare(round) {
    const party = await unwrapSecret(this.#record.party);
    if (round === "sealed") {
      await this.#store({ sealed: await sealedShares(party, this.place, this.ballot.keys) });
      return;
    }
    const share = await receiveShares(party, this.place, this.ballot.keys);
    await this.#store({ share: await wrapSecret(`${share}`), confirmed: await keyConfirmation(party, share) });
  }

  async #share() {
    need(Boolean(this.#record.share), "share", "a share on this device", "none");
    const share = BigInt(await unwrapSecret(this.#record.share));
    this.#requireOwn(this.ballot.keys.confirmed.get(this.place.owner).public_key, `${powerOfG(share)}`);
    return share;
  }

  #requireOwn(logged, own) {
    need(JSON.stringify(logged) === JSON.stringify(own), "own message", "the one that this device made", "another");
  }

  /** The difference between two decrypted sums can be a single vote. */
  #requireFirstSum(hash) {
    need(this.#part.sum === hash, "second sum", "the sum that this device decrypted", "another");
  }

  #requireConfirmed({ fingerprint }) {
    need(this.#part.fingerprint === fingerprint, "confirmed fingerprint", this.#part.fingerprint, fingerprint);
  }

  #missingFrom(messages) {
    return this.ballot.places.filter(({ owner }) => owner !== this.place.owner && !messages.has(owner));
  }

  #awaitedDecryptions() {
    const missing = this.#missingFrom(this.ballot.decryptions);
    return missing.filter(({ peers, size, threshold }) => size - missing.filter(({ owner }) => peers.includes(owner)).length < threshold);
  }

  #eventData({ draft }, message) {
    return { ballot: draft.ballot, owner: this.place.owner, ...message };
  }

  #send(name, ballot, message) {
    return this.#site.send(name, this.#eventData(ballot, message), `${name}:${ballot.drafted.slice(0, 32)}:${this.place.owner}`);
  }

  /** The log's key when she took the share, or when she last typed its fingerprint. Release 0.13.0 stored none. */
  get #trustedKey() {
    return this.#record.logKey ?? this.#site.log.oldestKey.vkey;
  }

  /** Her progress in this election; several elections can use one key. */
  get #part() {
    return this.#record.parts?.[`election ${this.ballot.draft.uuid}`] ?? {};
  }

  #storePart(change) {
    return this.#store({ parts: { ...this.#record.parts, [`election ${this.ballot.draft.uuid}`]: { ...this.#part, ...change } } });
  }

  async #store(change) {
    const record = { ...this.#record, ...change, seen: this.#site.log.seen };
    await replaceRecord(this.#record, record);
    this.#record = record;
  }
}
