/** A year's secret ballots, rebuilt from verified log entries. It is the twin of thidua.custody.election_state. */

import { need, shown } from "./faults.js";
import { integer, items, oneOf, string } from "./reading.js";

const SERVICE = "/services/ballots";
const UNIT_PREFIX = "/units/";
const TRUSTEE_MESSAGES = new Map([
  ["trustee-committed", "committed"],
  ["trustee-published", "published"],
  ["trustee-shares-sealed", "sealed"],
  ["trustee-key-confirmed", "confirmed"],
  ["trustee-drill-passed", "drilled"],
  ["partially-decrypted", "decryptions"],
  ["key-share-destroyed", "destroyed"],
]);
const SERVICE_EVENTS = new Map([
  ["election-fixed", "fixed"],
  ["election-opened", "opened"],
  ["ballot-closed", "closed"],
  ["tally-encrypted", "tally"],
  ["result-published", "result"],
]);

function sendingUnit({ source, type }) {
  need(source.startsWith(UNIT_PREFIX), type, "a unit", shown(source));
  return source.slice(UNIT_PREFIX.length);
}

/** Return each trustee's place, in the order of their numbers. */
function readPlaces(groups) {
  const places = [];
  integer(items(groups, "draft/trustees").length, "draft/trustees", 1, 10);
  for (const { holders, threshold } of groups) {
    const size = integer(items(holders, "draft/holders").length, "draft/holders", 1, 100);
    integer(threshold, "draft/threshold", 1, size);
    const peers = holders.map((_, at) => places.length + at + 1);
    for (const [at, { source }] of holders.entries()) {
      need(/^\/(units|authorities)\//.test(string(source, "draft/source")), "draft/source", "an office", shown(source));
      places.push({ owner: peers[at], index: at + 1, size, threshold, source, peers });
    }
  }
  return places;
}

/** The events of one secret ballot, without cross-checks between them. */
class BallotEvents {
  registered = new Map();
  votes = [];
  late = 0;
  isVoid = false;
  /** Whether a restore came after the keys were fixed and before any decryption, so that another sum may have been decrypted. */
  wasInterrupted = false;

  constructor(event, hash) {
    const draft = event.data;
    // The log's verifier checks no schemas, so the limits that protect secrecy are checked here.
    this.drafter = sendingUnit(event);
    integer(draft.min_ballots, "draft/min_ballots", 3, 1000);
    oneOf(draft.form, "draft/form", ["each", "list"]);
    need(/^[1-9A-HJ-NP-Za-km-z]{14}$/.test(string(draft.uuid, "draft/uuid")), "draft/uuid", "14 characters of Base58", shown(draft.uuid));
    Object.assign(this, { subject: event.subject, draft, drafted: hash, places: readPlaces(draft.trustees) });
    for (const name of TRUSTEE_MESSAGES.values()) this[name] = new Map();
    for (const name of SERVICE_EVENTS.values()) this[name] = null;
  }

  get isFinished() {
    return this.result !== null || this.isVoid;
  }

  apply(name, event) {
    const { source, data } = event;
    if (TRUSTEE_MESSAGES.has(name)) {
      const messages = this[TRUSTEE_MESSAGES.get(name)];
      const owner = integer(data.owner, `${name}/owner`, 1, this.places.length);
      need(this.places[owner - 1].source === source, `trustee ${owner}/${name}`, "the source that the draft names", shown(source));
      need(!messages.has(owner), `trustee ${owner}/${name}`, "one message", "a second one");
      messages.set(owner, data);
    } else if (SERVICE_EVENTS.has(name)) {
      need(source === SERVICE, name, SERVICE, shown(source));
      need(this[SERVICE_EVENTS.get(name)] === null, name, "one event", "a second one");
      this[SERVICE_EVENTS.get(name)] = data;
    } else if (name === "credential-registered" && this.opened === null) {
      this.registered.set(sendingUnit(event), data);
    } else if (name === "secret-vote-cast") {
      if (this.closed !== null) this.late += 1;
      this.votes.push({ ...data, unit: sendingUnit(event) });
    } else if (name === "ballot-voided") {
      this.isVoid = true;
    }
  }
}

export class SecretBallots {
  #subject;
  #ballots = new Map();

  constructor(subject) {
    this.#subject = subject;
  }

  /**
   * Apply a recorded entry, and return whether it concerns one of these ballots.
   *
   * Throws a Fault for an entry that an honest service would not have recorded.
   */
  apply({ event, hash }) {
    if (event.type === "thidua.units.log-restored.v1") {
      for (const one of this.#ballots.values()) one.wasInterrupted ||= one.fixed !== null && one.decryptions.size === 0;
      return true;
    }
    const name = /^thidua\.ballots\.([a-z-]+)\.v1$/.exec(event.type)?.[1];
    if (event.subject !== this.#subject || name === undefined) return false;
    const { ballot, keys_of: reused } = event.data;
    if (name !== "election-drafted") {
      this.#ballots.get(ballot)?.apply(name, event);
      return this.#ballots.has(ballot);
    }
    need(!this.#ballots.has(ballot), name, "one event", "a second one");
    const events = new BallotEvents(event, hash);
    // `keys` is the ballot for which the keys were generated.
    events.keys = events;
    if (reused) {
      need(this.#ballots.has(reused), "draft/keys_of", "an earlier ballot", shown(reused));
      events.keys = this.#ballots.get(reused).keys;
      events.destroyed = events.keys.destroyed;
      need(JSON.stringify(events.places) === JSON.stringify(events.keys.places), "draft/trustees", "those of the reused keys", "others");
    }
    this.#ballots.set(ballot, events);
    return true;
  }

  named(ballot) {
    need(this.#ballots.has(ballot), "ballot", "a secret ballot of the log", shown(ballot));
    return this.#ballots.get(ballot);
  }

  /** Return the names of the unfinished ballots that use the keys of the ballot `keys`. */
  unfinishedWith(keys) {
    return [...this.#ballots].filter(([, events]) => events.keys === keys && !events.isFinished).map(([name]) => name);
  }
}
