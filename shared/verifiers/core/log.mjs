// The checks of each entry in order: V06 signatures, V07 keys, V08 chains, V09 ids, V10 arrival, V12 format, V20 judge.

import { fromBase64url, fromText, toText } from "./bytes.mjs";
import { CheckFailure } from "./errors.mjs";
import { hashOf, isJwsSignedBy, isValidSignature, parseJws, parseStrict, publicKey } from "./jws.mjs";

// The SHA-256 of no bytes.
const EMPTY_CHAIN_HASH = "47DEQpj8HBSa-_TImW-5JCeuQeRkm5NMpJWZG3hSuFU";
export const WEEK = 7 * 86400000;
const ENTRY = /^\{"v":1,"rx":"[0-9TZ:.-]{24}","by":"[a-z]{2,20}\/[0-9]{1,4}",("jws":"[\w.-]+"|"refused":\{"code":[^\n\r]+("jws":"[\w.-]+"|"said":\{[^\n\r]+\}))\}$/;
const JUDGES = ["units", "ballots", "pledges"];
// The genesis entries, in order; service keys follow, sorted by name. No other entry is exempt from being judged.
const GENESIS_TYPES = ["log-opened", "authority-established", ...JUDGES.map(() => "judge-activated")];
const KEY_TYPES = /^thidua\.units\.(log-opened\.v1|key-registered\.v[12]|key-rotated\.v1|key-revoked\.v1|invitation-(issued|accepted|revoked)\.v1)$/;
// The only type that a prepare-only key, or an invitation's one-time key, may sign.
const ONLY_TYPE = { prepare: "thidua.units.key-rotated.v1", accept: "thidua.units.invitation-accepted.v1" };
export const DAY = 86_400_000;
export const signedTime = (event) => Date.parse(String(event.time).toUpperCase());
// Return whether the key is meant for events of this type.
export const isKeyFor = (key, type) => key.use === "sign" || type === ONLY_TYPE[key.use];
// Return whether the key may sign an event of this type that arrives at `rx`.
const maySign = (key, type, rx) => key?.endedAt === Infinity && Date.parse(rx) < key.expires && isKeyFor(key, type);

// Parse an entry. For a schema refusal, `event` is the operator's summary of the event and `jws` is null.
export async function parseEntry(position, raw) {
  const text = toText(raw);
  let fields, jws;
  try {
    fields = parseStrict(text);
    if (!ENTRY.test(text)) throw new Error("other fields or bytes");
    jws = fields.said ? null : parseJws(String(fields.jws));
  } catch (error) {
    throw new CheckFailure("V12", `no entry: ${error.message}`, position);
  }
  const { rx, by, refused, said } = fields;
  const service = by.startsWith("genesis/") ? "units" : by.split("/")[0];
  const signed = jws ? { event: jws.payload, kid: jws.header.kid, hash: await hashOf(jws.input) } : { event: said, kid: said.kid, hash: said.hash };
  return { position, raw, rx, rxMs: Date.parse(rx), by, service, refused, jws, ...signed };
}

export class Log {
  constructor(origin, rootSpki) {
    Object.assign(this, { origin, rootSpki, keys: new Map(), heads: new Map(), ids: new Set(), arrivals: new Map() });
    Object.assign(this, { judges: new Map(), last: new Map(), genesisCount: 0, onBehalf: [] });
    this.sandbox = origin.startsWith("sandbox/");
    this.corrected = { right: 0, wrong: 0 };
  }

  async verifyEntry(entry) {
    const { position, rx, service, jws, event, kid, hash } = entry;
    if (jws) await this.checkSignature(entry);
    else if (!maySign(this.keys.get(kid), event.type, rx)) throw new CheckFailure("V07", `${kid} is not an active signing key here`, position);
    this.advanceChain(position, service, { kid, seq: event.seq, prev: event.prev }, hash, rx, event.subject);
    await this.checkJudge(position, entry, event, kid);
    if (!entry.refused) this.apply(entry);
  }

  // Start checking the signature of an entry that is still to come, because a browser checks many at once much faster.
  // A key id never gets another key, and `verifyEntry` still checks that the key is valid there.
  withChecksStarted(entry) {
    const key = this.keys.get(entry.kid);
    return entry.jws && key ? { ...entry, isSigned: isJwsSignedBy(entry.jws, key).catch(() => false) } : entry;
  }

  async checkSignature({ position, rx, jws, event, kid, isSigned }) {
    if (Object.keys(jws.header).sort().join() !== "alg,kid,typ" || jws.header.typ !== "thidua-event+jws") {
      throw new CheckFailure("V12", "another header than alg, kid, typ", position);
    }
    if (event.aud !== this.origin) throw new CheckFailure("V12", `for ${event.aud}`, position);
    if (position === 1) {
      if (event.type !== "thidua.units.log-opened.v1") throw new CheckFailure("V07", "does not open a log", 1);
      if (event.data.root_spki !== this.rootSpki) throw new CheckFailure("V07", "another root key", 1);
      this.register(event.data.root_kid, event.source, event.data.root_alg, event.data.root_spki);
    }
    const key = this.keys.get(kid);
    if (!maySign(key, event.type, rx) || key.owner !== event.source) throw new CheckFailure("V07", `${kid} is not an active signing key here`, position);
    if (!(await (isSigned ?? isJwsSignedBy(jws, key)))) throw new CheckFailure("V06", `the signature of ${kid} is invalid`, position);
  }

  apply({ position, rx, rxMs, event, kid }) {
    const id = `${event.source}\0${event.id}`;
    if (this.ids.has(id)) throw new CheckFailure("V09", `id ${event.id} twice`, position);
    this.ids.add(id);
    if (event.type === ONLY_TYPE.accept && (this.keys.get(kid).use !== "accept" || event.data.invitation !== kid)) {
      throw new CheckFailure("V07", `${kid} is not the invitation's key`, position);
    }
    if (event.onbehalfof) {
      const [type, recorder] = [String(event.type).split(".")[2], String(event.source).split("/").pop()];
      const [subject, unit, stated, document] = [event.subject, event.onbehalfof, event.stated, event.document].map((value) => String(value ?? ""));
      this.onBehalf.push({ position, subject, type, unit, recorder, stated, document });
    }
    if (KEY_TYPES.test(event.type)) this.applyKeyEvent(event, kid, rx, position);
    if (event.type.startsWith("thidua.units.judge-activated.") && event.subject === this.root.subject) {
      const { service, version, at_once: binding = false } = event.data;
      this.judges.set(service, { version, binding });
    }
    if (event.type === "thidua.units.clock-corrected.v1" && event.subject === this.root.subject && !this.sandbox) {
      this.corrected = { right: Date.parse(event.time), wrong: rxMs };
    }
  }

  // Check the "by" field: genesis entries follow a fixed rule; others name their type's service and its active version.
  async checkJudge(position, { by, rx, refused }, { type, subject, source, data }, kid) {
    const failure = (what) => new CheckFailure("V20", `${by}: ${what}`, position);
    const [service, number] = by.split("/");
    if (service === "genesis") {
      if (position === 1) this.root = { subject, source: `/authorities/${subject}`, kid, rx, lastService: "" };
      const { root } = this;
      const isRoots = subject === root.subject && source === root.source && kid === root.kid && rx === root.rx;
      if (refused || by !== "genesis/1" || position !== ++this.genesisCount || !isRoots) throw failure("not a valid genesis entry");
      const name = GENESIS_TYPES[position - 1] ?? "key-registered";
      if (!new RegExp(`^thidua\\.units\\.${name}\\.v[0-9]+$`).test(type)) throw failure(`${type} is not the expected genesis event`);
      if (position === 1 && data.sandbox !== this.sandbox) throw failure("the sandbox flag does not match the origin");
      if (name === "authority-established" && data.authority !== subject) throw failure("another authority");
      if (name === "judge-activated" && data.service !== JUDGES[position - 3]) throw failure("another judge is next");
      if (name === "key-registered") {
        const owner = String(data.owner).replace("/services/", "");
        if (data.owner !== `/services/${owner}` || data.kid !== `services/${owner}` || owner <= root.lastService) throw failure("expected service keys, sorted by name");
        root.lastService = owner;
        const { alg, spki, proof } = data;
        const message = `thidua-key-possession\n${this.origin}\n${data.kid}\n${spki}`;
        if (!(await isValidSignature(publicKey(alg, spki), fromText(message), fromBase64url(proof)))) throw failure(`${data.kid}: its proof is invalid`);
      }
      return;
    }
    if (type.split(".")[1] !== service) throw failure(`does not judge ${type}`);
    const version = Number(number);
    const { version: active, binding } = this.judges.get(service) ?? { version: 1, binding: false };
    const before = this.last.get(service) ?? 1;
    if (binding ? version !== active : version < before || version > active) throw failure(`in force is ${service}/${active}`);
    this.last.set(service, version);
  }

  chainHead(service, kid) {
    return this.heads.get(`${service} ${kid}`) ?? { seq: 0, hash: EMPTY_CHAIN_HASH };
  }

  advanceChain(position, judge, { kid, seq, prev }, hash, rx, subject) {
    const before = this.chainHead(judge, kid);
    if (seq !== before.seq + 1 || prev !== before.hash) {
      throw new CheckFailure("V08", `${kid} has number ${seq} after ${before.seq}`, position);
    }
    this.heads.set(`${judge} ${kid}`, { seq, hash });
    this.checkArrival(position, this.sandbox ? `${judge} ${subject}` : judge, Date.parse(rx));
  }

  // Arrival times never decrease, except once per service after the authority corrects a clock that ran far ahead.
  checkArrival(position, within, rx) {
    this.opened ??= rx;
    const known = this.arrivals.get(within) ?? { last: this.opened, gaps: [], back: null };
    const { last, gaps, back } = known;
    if (rx < last) {
      const { right, wrong } = this.corrected;
      const gap = gaps.find(([before, after]) => before < right + WEEK && right + WEEK <= after);
      const may = back !== this.corrected && Math.abs(last - wrong) <= WEEK && gap && rx >= Math.max(gap[0], right);
      if (!may) throw new CheckFailure("V10", "arrived before the one before it", position);
      Object.assign(known, { back: this.corrected, gaps: gaps.filter(([, after]) => after <= rx) });
    } else if (rx - last >= WEEK) gaps.push([last, rx]);
    this.arrivals.set(within, Object.assign(known, { last: rx }));
  }

  register(kid, owner, alg, spki, use = "sign") {
    if (this.keys.has(kid)) return;
    this.keys.set(kid, { ...publicKey(alg, spki), owner, use, endedAt: Infinity, expires: Infinity });
  }

  applyKeyEvent({ type, source, subject, data }, signedWith, rx, position) {
    const end = (key) => (key.endedAt = Math.min(key.endedAt, position));
    const old = this.keys.get(data.kid);
    if (type.includes("key-registered")) this.register(data.kid, data.owner, data.alg, data.spki, data.use);
    if (type.includes("key-rotated")) {
      this.register(data.new_kid, old.owner, data.alg, data.spki, old.use);
      end(old);
    }
    if (type.includes("key-revoked")) {
      end(old);
      old.revoked = true;
      for (const key of this.keys.values()) if (key.issuedWith === data.kid && key.subject === subject) end(key);
    }
    if (type.includes("invitation-issued")) {
      this.register(data.kid, data.owner, data.alg, data.spki, "accept");
      Object.assign(this.keys.get(data.kid), { issuedWith: signedWith, subject, expires: Date.parse(rx) + (data.days ?? 7) * DAY });
    }
    if (type.includes("invitation-accepted") && !data.pending) this.register(data.kid, source, data.alg, data.spki, data.use);
    if (data.invitation !== undefined) end(this.keys.get(data.invitation));
  }
}
