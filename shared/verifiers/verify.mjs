#!/usr/bin/env node
// An independent archive verifier that shares no code with `thidua verify`. It needs only Node.js and works offline.
//
//   node verify.mjs FOLDER POLICY [--json] [--disclosure FILE]...
//
// It runs these checks, numbered as in `thidua verify`: V01 entries and leaves, V02 tiles and root, V03 the log's
// signature, V04 witnesses, V05 stored checkpoints, V06 publishers' signatures, V07 keys by position, V08 chains,
// V09 ids, V10 arrival, V12 format, V20 deciding service and version, and V19 disclosed personal data, if any is given.
// It does not replay decisions (V13, V14) or rebuild the published figures (V15).
// Exit 0: all checks passed. 4: a check failed. 9: something could not be checked.

import { createHash, createHmac, createPublicKey, verify as verifySignature } from "node:crypto";
import { closeSync, constants, existsSync, fstatSync, lstatSync, openSync, readSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { join, resolve, sep } from "node:path";
import { gunzipSync } from "node:zlib";

const WIDTH = 256;
const WEEK = 7 * 86400000;
const MAX_ENTRY_BYTES = 65535;
const MAX_PACK_BYTES = 1024 * (512 + 65536) + 1024;
const ENTRY = /^\{"v":1,"rx":"[0-9TZ:.-]{24}","by":"[a-z]{2,20}\/[0-9]{1,4}",("jws":"[\w.-]+"|"refused":\{"code":.+("jws":"[\w.-]+"|"said":\{.+\}))\}$/;
const PERSONAL_DATA_TYPES = /^thidua\.(units\.(delegate-appointed|personal-data-erased)|ballots\.counting-board-elected)\.v1$/;
const JUDGES = ["units", "ballots", "pledges"];
// The genesis entries, in order; service keys follow, sorted by name. No other entry is exempt from being judged.
const GENESIS_TYPES = ["log-opened", "authority-established", ...JUDGES.map(() => "judge-activated")];
const KEY_TYPES = /^thidua\.units\.(log-opened\.v1|key-registered\.v[12]|key-rotated\.v1|key-revoked\.v1|invitation-(issued|accepted|revoked)\.v1)$/;
// The only type that a prepare-only key, or an invitation's one-time key, may sign.
const ONLY_TYPE = { prepare: "thidua.units.key-rotated.v1", accept: "thidua.units.invitation-accepted.v1" };
const DAY = 86_400_000;
// Return whether the key may sign an event of this type that arrives at `rx`.
const maySign = (key, type, rx) => Boolean(key?.active) && Date.parse(rx) < key.expires && (key.use === "sign" || type === ONLY_TYPE[key.use]);

class CheckFailure extends Error {
  constructor(check, what, position = null) {
    super(what);
    this.check = check;
    this.position = position;
  }
}
class UnreadableError extends Error {}
// A truncated file. Verification is inconclusive unless the content before the truncation is wrong.
class TruncatedError extends UnreadableError {
  constructor(where, entries = []) {
    super(`${where}: is cut`);
    this.entries = entries;
  }
}

const sha256 = (...parts) => parts.reduce((hash, part) => hash.update(part), createHash("sha256")).digest();
const leafHash = (entry) => sha256(Buffer.from([0]), entry);
const nodeHash = (left, right) => sha256(Buffer.from([1]), left, right);

// Return the Merkle tree hash, following RFC 6962 section 2.1 literally.
function treeHash(leaves, from = 0, to = leaves.length) {
  if (to === from) return sha256(Buffer.alloc(0));
  if (to - from === 1) return leaves[from];
  let middle = 1;
  while (middle * 2 < to - from) middle *= 2;
  return nodeHash(treeHash(leaves, from, from + middle), treeHash(leaves, from + middle, to));
}

// Read a regular file inside the folder. A genuine archive contains no links, pipes or endless files.
function readInside(folder, relative, most, check) {
  const root = realpathSync(folder);
  const path = join(root, relative);
  let file;
  try {
    if (realpathSync(path) !== path || !path.startsWith(root + sep)) throw new CheckFailure(check, `${relative}: is a link`);
    file = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    const stats = fstatSync(file);
    if (!stats.isFile()) throw new CheckFailure(check, `${relative}: no plain file`);
    if (stats.size > most) throw new CheckFailure(check, `${relative}: ${stats.size} bytes, at most ${most}`);
    const bytes = Buffer.alloc(stats.size);
    let at = 0;
    while (at < bytes.length) {
      const got = readSync(file, bytes, at, bytes.length - at, null);
      if (got === 0) throw new TruncatedError(relative);
      at += got;
    }
    return bytes;
  } catch (error) {
    if (error instanceof CheckFailure || error instanceof UnreadableError) throw error;
    throw new UnreadableError(`${relative}: ${error.code ?? error.message}`);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

function indexPath(index) {
  let path = String(index % 1000).padStart(3, "0");
  for (let rest = Math.floor(index / 1000); rest > 0; rest = Math.floor(rest / 1000)) {
    path = `x${String(rest % 1000).padStart(3, "0")}/${path}`;
  }
  return path;
}

// Read the full tile if it exists, or else the partial one of this width. Return its path, content and item count.
function readTile(folder, kind, index, width, most) {
  const full = `tile/${kind}/${indexPath(index)}`;
  const isFull = width === WIDTH || lstatSync(join(folder, full), { throwIfNoEntry: false }) !== undefined;
  const relative = isFull ? full : `${full}.p/${width}`;
  return [relative, readInside(folder, relative, most, kind === "entries" ? "V01" : "V02"), isFull ? WIDTH : width];
}

function readHashTile(folder, level, index, width) {
  const [where, bytes, holds] = readTile(folder, level, index, width, WIDTH * 32);
  if (bytes.length < holds * 32) throw new TruncatedError(where);
  if (bytes.length > holds * 32) throw new CheckFailure("V02", `${where}: more than ${holds} hashes`);
  return [where, bytes.subarray(0, width * 32)];
}

function readBundle(folder, index, width) {
  const [where, bytes, holds] = readTile(folder, "entries", index, width, WIDTH * (2 + MAX_ENTRY_BYTES));
  const entries = [];
  let at = 0;
  while (entries.length < holds) {
    const end = at + 2 > bytes.length ? Infinity : at + 2 + bytes.readUInt16BE(at);
    if (end > bytes.length) throw new TruncatedError(where, entries);
    entries.push(bytes.subarray(at + 2, end));
    at = end;
  }
  if (at !== bytes.length) throw new CheckFailure("V01", `${where}: more than ${holds} entries`);
  return entries.slice(0, width);
}

const base64 = (text, check) => {
  const bytes = Buffer.from(text, "base64");
  if (bytes.toString("base64") !== text) throw new CheckFailure(check, `not base64: ${text.slice(0, 40)}`);
  return bytes;
};
const base64url = (text) => {
  const bytes = Buffer.from(text, "base64url");
  if (bytes.toString("base64url") !== text) throw new Error("not base64url");
  return bytes;
};

const ed25519 = (raw) =>
  createPublicKey({ key: Buffer.concat([Buffer.from("302a300506032b6570032100", "hex"), raw]), format: "der", type: "spki" });

function parseNoteKey(vkey) {
  const match = /^([!-*,-~]{1,200})\+([0-9a-f]{8})\+(.+)$/.exec(vkey);
  if (!match) throw new CheckFailure("V03", `no vkey: ${vkey.slice(0, 60)}`);
  const body = base64(match[3], "V03");
  const id = sha256(Buffer.from(match[1]), Buffer.from("\n"), body).subarray(0, 4);
  if (body.length !== 33 || id.toString("hex") !== match[2]) throw new CheckFailure("V03", `vkey of ${match[1]}: wrong id`);
  return { name: match[1], id, kind: body[0], key: ed25519(body.subarray(1)) };
}

function readNote(bytes, check) {
  const text = bytes.toString("utf8");
  const end = text.lastIndexOf("\n\n");
  if (end < 0 || !text.endsWith("\n") || !Buffer.from(text).equals(bytes)) throw new CheckFailure(check, "no signed note");
  const signatures = text.slice(end + 2, -1).split("\n").map((line) => {
    const match = /^— (\S+) (\S+)$/.exec(line);
    if (!match) throw new CheckFailure(check, "no signature line");
    const blob = base64(match[2], check);
    if (blob.length <= 4) throw new CheckFailure(check, "a signature without its bytes");
    return { name: match[1], id: blob.subarray(0, 4), payload: blob.subarray(4) };
  });
  return { text: text.slice(0, end + 1), signatures };
}

// Return whether the key signed the note. Throw if a signature line names the key but is invalid.
function signedBy(note, key, check) {
  let found = false;
  for (const { name, id, payload } of note.signatures) {
    if (name !== key.name || !id.equals(key.id)) continue;
    let message = Buffer.from(note.text);
    let signature = payload;
    if (key.kind === 4) {
      if (payload.length <= 8) throw new CheckFailure(check, `${key.name}: a short cosignature`);
      message = Buffer.from(`cosignature/v1\ntime ${payload.readBigUInt64BE(0)}\n${note.text}`);
      signature = payload.subarray(8);
    }
    if (!verifySignature(null, message, key.key, signature)) throw new CheckFailure(check, `${key.name}: its signature is invalid`);
    found = true;
  }
  return found;
}

function readCheckpoint(folder, relative, check) {
  return parseCheckpoint(readInside(folder, relative, 65536, check), relative, check);
}

function parseCheckpoint(bytes, relative, check) {
  if (bytes.at(-1) !== 10) throw new TruncatedError(relative);
  const note = readNote(bytes, check);
  const lines = note.text.slice(0, -1).split("\n");
  if (lines.length < 3 || lines.some((line) => line === "") || !/^(0|[1-9][0-9]{0,15})$/.test(lines[1])) {
    throw new CheckFailure(check, "origin, size and root expected");
  }
  const root = base64(lines[2], check);
  if (root.length !== 32) throw new CheckFailure(check, "a root of 32 bytes expected");
  return { ...note, origin: lines[0], size: Number(lines[1]), root };
}

// Read a pack: a .tar.gz of older checkpoints under their original file names.
function readPack(folder, relative, check) {
  let tar;
  try {
    tar = gunzipSync(readInside(folder, relative, MAX_PACK_BYTES, check), { maxOutputLength: MAX_PACK_BYTES });
  } catch (error) {
    if (error instanceof CheckFailure || error instanceof UnreadableError) throw error;
    if (error.code === "Z_BUF_ERROR") throw new TruncatedError(relative);
    throw new CheckFailure(check, `${relative}: no gzip`);
  }
  const found = [];
  for (let at = 0; tar[at]; ) {
    const [name, size] = [tar.toString("latin1", at, at + 12), parseInt(tar.toString("latin1", at + 124, at + 135), 8)];
    if (!/^[0-9]{12}$/.test(name) || !(size >= 0) || tar[at + 12] !== 0 || at + 512 + size > tar.length) {
      throw new CheckFailure(check, `${relative}: no pack of checkpoints`);
    }
    found.push([name, tar.subarray(at + 512, at + 512 + size)]);
    at += 512 + Math.ceil(size / 512) * 512;
  }
  return found;
}

function readPolicy(path) {
  const policy = { witnesses: new Map(), groups: new Map(), quorum: "none", log: null, root: null };
  for (const line of readFileSync(path, "utf8").split("\n")) {
    if (line.startsWith("#root ")) policy.root = line.slice(6).trim();
    const words = line.split("#")[0].trim().split(/\s+/);
    if (words[0] === "log") policy.log = parseNoteKey(words[1]);
    else if (words[0] === "witness") policy.witnesses.set(words[1], parseNoteKey(words[2]));
    else if (words[0] === "group") {
      const members = words.slice(3);
      policy.groups.set(words[1], { least: { any: 1, all: members.length }[words[2]] ?? Number(words[2]), members });
    } else if (words[0] === "quorum") policy.quorum = words[1];
    else if (words[0] !== "") throw new CheckFailure("V03", `policy: ${line}`);
  }
  if (!policy.log) throw new CheckFailure("V03", "the policy names no log");
  return policy;
}

// Parse JSON and reject duplicate keys, which JSON.parse accepts but entries and payloads must not have.
function parseStrict(text) {
  const value = JSON.parse(text);
  let at = 0;
  const skip = () => {
    while (" \t\n\r".includes(text[at]) && at < text.length) at++;
  };
  const string = () => {
    const from = at++;
    while (text[at] !== '"') at += text[at] === "\\" ? 2 : 1;
    return JSON.parse(text.slice(from, ++at));
  };
  const walk = () => {
    skip();
    if (text[at] === "{") {
      const names = new Set();
      at++;
      for (skip(); text[at] !== "}"; skip()) {
        if (text[at] === ",") at++;
        skip();
        const name = string();
        if (names.has(name)) throw new Error(`member ${name} twice`);
        names.add(name);
        skip();
        at++;
        walk();
      }
      at++;
    } else if (text[at] === "[") {
      at++;
      for (skip(); text[at] !== "]"; skip()) {
        if (text[at] === ",") at++;
        walk();
      }
      at++;
    } else if (text[at] === '"') string();
    else while (at < text.length && !",]} \t\n\r".includes(text[at])) at++;
  };
  walk();
  return value;
}

const HALF_ORDER = BigInt("0x7fffffff800000007fffffffffffffffde737d56d38bcf4279dce5617e3192a8");

function checkJws({ alg, key }, input, signature) {
  const message = Buffer.from(input);
  switch (alg) {
    case "ES256":
      if (signature.length !== 64 || BigInt(`0x${signature.subarray(32).toString("hex")}`) > HALF_ORDER) return false;
      return verifySignature("sha256", message, { key, dsaEncoding: "ieee-p1363" }, signature);
    case "EdDSA":
      return verifySignature(null, message, key, signature);
    case "RS256":
      return verifySignature("sha256", message, key, signature);
    case "PS256":
      return verifySignature("sha256", message, { key, padding: 6, saltLength: 32 }, signature);
    default:
      return false;
  }
}

const EMPTY_CHAIN_HASH = sha256(Buffer.alloc(0)).toString("base64url");

class Log {
  constructor(origin, rootSpki) {
    Object.assign(this, { origin, rootSpki, keys: new Map(), heads: new Map(), ids: new Set(), arrivals: new Map() });
    Object.assign(this, { committed: new Map(), erased: new Map(), judges: new Map(), last: new Map(), founded: 0, records: 0 });
    this.sandbox = origin.startsWith("sandbox/");
    this.corrected = { right: 0, wrong: 0 };
  }

  verifyEntry(position, raw) {
    let entry;
    try {
      entry = parseStrict(raw.toString("utf8"));
    } catch (error) {
      throw new CheckFailure("V12", `no entry: ${error.message}`, position);
    }
    if (!ENTRY.test(raw.toString("latin1"))) throw new CheckFailure("V12", "no entry: other members or bytes", position);
    const [service] = String(entry.by).split("/");
    const judge = service === "genesis" ? "units" : service;
    if (entry.said) {
      if (!maySign(this.keys.get(entry.said.kid), entry.said.type, entry.rx)) throw new CheckFailure("V07", `${entry.said.kid} is not an active signing key here`, position);
      this.advanceChain(position, judge, entry.said, entry.said.hash, entry.rx, entry.said.subject);
      return this.checkJudge(position, entry, entry.said);
    }
    const [header, payload, signature] = String(entry.jws).split(".");
    let head, event, bytes;
    try {
      head = parseStrict(base64url(header).toString("utf8"));
      event = parseStrict(base64url(payload).toString("utf8"));
      bytes = base64url(signature);
    } catch (error) {
      throw new CheckFailure("V12", `no signed event: ${error.message}`, position);
    }
    if (Object.keys(head).sort().join() !== "alg,kid,typ" || head.typ !== "thidua-event+jws") {
      throw new CheckFailure("V12", "another header than alg, kid, typ", position);
    }
    if (event.aud !== this.origin) throw new CheckFailure("V12", `for ${event.aud}`, position);
    if (position === 1) {
      if (event.type !== "thidua.units.log-opened.v1") throw new CheckFailure("V07", "does not open a log", 1);
      if (this.rootSpki && event.data.root_spki !== this.rootSpki) throw new CheckFailure("V07", "another root key", 1);
      this.register(event.data.root_kid, event.source, event.data.root_alg, event.data.root_spki);
    }
    const key = this.keys.get(head.kid);
    if (!maySign(key, event.type, entry.rx) || key.owner !== event.source) throw new CheckFailure("V07", `${head.kid} is not an active signing key here`, position);
    if (head.alg !== key.alg || !checkJws(key, `${header}.${payload}`, bytes)) {
      throw new CheckFailure("V06", `the signature of ${head.kid} is invalid`, position);
    }
    const hash = sha256(Buffer.from(`${header}.${payload}`)).toString("base64url");
    this.advanceChain(position, judge, { kid: head.kid, seq: event.seq, prev: event.prev }, hash, entry.rx, event.subject);
    this.checkJudge(position, entry, event, head.kid);
    if (entry.refused) return;
    const id = `${event.source}\0${event.id}`;
    if (this.ids.has(id)) throw new CheckFailure("V09", `id ${event.id} twice`, position);
    this.ids.add(id);
    if (event.type === ONLY_TYPE.accept && (key.use !== "accept" || event.data.invitation !== head.kid)) {
      throw new CheckFailure("V07", `${head.kid} is not the invitation's key`, position);
    }
    if (event.onbehalfof) this.records += 1;
    if (KEY_TYPES.test(event.type)) this.applyKeyEvent(event, head.kid, entry.rx);
    if (event.type.startsWith("thidua.units.judge-activated.") && event.subject === this.root.subject) {
      const { service, version, at_once: binding = false } = event.data;
      this.judges.set(service, { version, binding });
    }
    if (event.type === "thidua.units.clock-corrected.v1" && event.subject === this.root.subject && !this.sandbox) {
      this.corrected = { right: Date.parse(event.time), wrong: Date.parse(entry.rx) };
    }
    if (PERSONAL_DATA_TYPES.test(event.type)) this.recordCommitments(position, event);
  }

  // Check the "by" field: genesis entries follow a fixed rule; others name their type's service and its active version.
  checkJudge(position, { by, rx, refused }, { type, subject, source, data }, kid) {
    const failure = (what) => new CheckFailure("V20", `${by}: ${what}`, position);
    const [service, number] = by.split("/");
    if (service === "genesis") {
      if (position === 1) this.root = { subject, source: `/authorities/${subject}`, kid, rx, speaker: "" };
      const { root } = this;
      const isRoots = subject === root.subject && source === root.source && kid === root.kid && rx === root.rx;
      if (refused || by !== "genesis/1" || position !== ++this.founded || !isRoots) throw failure("not a valid genesis entry");
      const name = GENESIS_TYPES[position - 1] ?? "key-registered";
      if (!new RegExp(`^thidua\\.units\\.${name}\\.v[0-9]+$`).test(type)) throw failure(`${type} is not the expected genesis event`);
      if (position === 1 && data.sandbox !== this.sandbox) throw failure("the sandbox flag does not match the origin");
      if (name === "authority-established" && data.authority !== subject) throw failure("another authority");
      if (name === "judge-activated" && data.service !== JUDGES[position - 3]) throw failure("another judge is next");
      if (name === "key-registered") {
        const owner = String(data.owner).replace("/services/", "");
        if (data.owner !== `/services/${owner}` || data.kid !== `services/${owner}` || owner <= root.speaker) throw failure("expected service keys, sorted by name");
        root.speaker = owner;
        const { alg, spki, proof } = data;
        const key = { alg, key: createPublicKey({ key: base64url(spki), format: "der", type: "spki" }) };
        const message = `thidua-key-possession\n${this.origin}\n${data.kid}\n${spki}`;
        if (!checkJws(key, message, base64url(proof))) throw failure(`${data.kid}: its proof is invalid`);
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

  // Record the positions of personal-data commitments and their erasures, by subject and unit.
  recordCommitments(position, { type, subject, data }) {
    const note = (map, ...of) => map.has(of.join("\0")) || map.set(of.join("\0"), position);
    if (type.includes("delegate-appointed")) note(this.committed, subject, data.unit, data.commitment);
    if (type.includes("personal-data-erased")) note(this.erased, data.cycle ?? subject, data.unit, data.commitment);
    for (const one of type.includes("counting-board-elected") ? data.members : []) {
      if (one.commitment) note(this.committed, subject, one.unit, one.commitment);
    }
  }

  // Verify a signed disclosure and return its rows. Throw if the signature or any row is invalid.
  verifyDisclosure(name, bytes) {
    const failure = (what) => new CheckFailure("V19", `${name}: ${what}`);
    let head, disclosure, signature, input;
    try {
      const parts = bytes.toString("latin1").trim().split(".");
      [head, disclosure] = parts.slice(0, 2).map((part) => parseStrict(base64url(part).toString("utf8")));
      [signature, input] = [base64url(parts[2]), parts.slice(0, 2).join(".")];
      if (parts.length !== 3 || head.typ !== "thidua-disclosure+jws" || disclosure.rows.length === 0) throw new Error("another kind of file");
    } catch (error) {
      throw new UnreadableError(`${name}: no disclosure: ${error.message}`);
    }
    if (disclosure.aud !== this.origin) throw failure(`for another log: ${disclosure.aud}`);
    const key = this.keys.get(head.kid);
    if (!key || key.owner !== disclosure.by || key.revoked || key.use !== "sign") throw failure(`${head.kid} is not a valid key of ${disclosure.by}`);
    if (head.alg !== key.alg || !checkJws(key, input, signature)) throw failure(`the signature of ${head.kid} is invalid`);
    return disclosure.rows.map(({ ref, unit, subject, field, salt, value, commitment }) => {
      const of = [subject, unit, commitment].join("\0");
      if (![`/units/${unit}`, `/authorities/${subject.split("/")[0]}`].includes(disclosure.by)) throw failure(`${ref}: ${disclosure.by} does not disclose for ${unit}`);
      const opened = createHmac("sha256", base64url(salt)).update(`pd/v1\0${ref}\0${value}`).digest("hex");
      if (base64url(salt).length !== 32 || opened !== commitment) throw failure(`${ref}: does not open its commitment: edited`);
      if (!this.committed.has(of)) throw failure(`${ref}: no such commitment in the log`);
      return { ref, unit, field, position: this.committed.get(of), erased: this.erased.get(of) ?? null };
    });
  }

  advanceChain(position, judge, { kid, seq, prev }, hash, rx, subject) {
    const before = this.heads.get(`${judge} ${kid}`) ?? { seq: 0, hash: EMPTY_CHAIN_HASH };
    if (seq !== before.seq + 1 || prev !== before.hash) {
      throw new CheckFailure("V08", `${kid} says ${seq} after ${before.seq}`, position);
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
    const key = createPublicKey({ key: base64url(spki), format: "der", type: "spki" });
    this.keys.set(kid, { owner, alg, key, use, active: true, expires: Infinity });
  }

  applyKeyEvent({ type, source, subject, data }, signedWith, rx) {
    const old = this.keys.get(data.kid);
    if (type.includes("key-registered")) this.register(data.kid, data.owner, data.alg, data.spki, data.use);
    if (type.includes("key-rotated")) {
      this.register(data.new_kid, old.owner, data.alg, data.spki, old.use);
      old.active = false;
    }
    if (type.includes("key-revoked")) {
      Object.assign(old, { active: false, revoked: true });
      for (const key of this.keys.values()) if (key.issuedWith === data.kid && key.subject === subject) key.active = false;
    }
    if (type.includes("invitation-issued")) {
      this.register(data.kid, data.owner, data.alg, data.spki, "accept");
      Object.assign(this.keys.get(data.kid), { issuedWith: signedWith, subject, expires: Date.parse(rx) + (data.days ?? 7) * DAY });
    }
    if (type.includes("invitation-accepted") && !data.pending) this.register(data.kid, source, data.alg, data.spki, data.use);
    if (data.invitation !== undefined) this.keys.get(data.invitation).active = false;
  }
}

function main([folder, policyPath, ...options]) {
  const results = new Map();
  const record = (check, verdict, what = "", position = null) => {
    if (results.get(check)?.verdict !== "fails") results.set(check, { check, verdict, what, position });
  };
  const attempt = (checks, work) => {
    try {
      work();
      for (const check of checks) if (!results.has(check)) record(check, "holds");
    } catch (error) {
      for (const check of checks) record(check, "not-checked", error.message);
      if (error instanceof CheckFailure) results.set(error.check, { check: error.check, verdict: "fails", what: error.message, position: error.position });
      else if (!(error instanceof UnreadableError)) record(checks[0], "not-checked", `${error.name}: ${error.message}`);
    }
  };
  let policy, head;
  attempt(["V03"], () => {
    if (resolve(policyPath).startsWith(resolve(folder) + sep)) throw new UnreadableError("the policy file is inside the archive folder");
    policy = readPolicy(policyPath);
    head = readCheckpoint(folder, "checkpoint", "V03");
    if (head.origin !== policy.log.name || !signedBy(head, policy.log, "V03")) throw new CheckFailure("V03", `not signed by ${policy.log.name}`);
  });
  const disclosureFiles = options.flatMap((one, at) => (options[at - 1] === "--disclosure" ? [one] : []));
  const disclosed = [];
  let log = null;
  const rest = ["V01", "V02", "V04", "V05", "V06", "V07", "V08", "V09", "V10", "V12", "V20", ...(disclosureFiles.length ? ["V19"] : [])];
  if (!head || !policy) for (const check of rest) record(check, "not-checked", "no checkpoint");
  else {
    attempt(["V04"], () => {
      const signed = new Set([...policy.witnesses].filter(([, key]) => signedBy(head, key, "V04")).map(([name]) => name));
      const holds = (name) => {
        const group = policy.groups.get(name);
        return group ? group.members.filter(holds).length >= group.least : signed.has(name);
      };
      if (policy.quorum !== "none" && !holds(policy.quorum)) throw new CheckFailure("V04", `only ${[...signed].join(", ") || "nobody"} cosigned`);
    });
    const leaves = [];
    log = new Log(head.origin, policy.root);
    if (head.size === 0) record("V01", "fails", "an empty log");
    attempt(["V01", "V02"], () => {
      for (let index = 0; index * WIDTH < head.size; index++) {
        const width = Math.min(WIDTH, head.size - index * WIDTH);
        const [, hashes] = readHashTile(folder, 0, index, width);
        const checkLeaf = (entry, at) => {
          const leaf = leafHash(entry);
          if (!leaf.equals(hashes.subarray(at * 32, at * 32 + 32))) {
            throw new CheckFailure("V01", "the entry differs from its leaf", index * WIDTH + at + 1);
          }
          leaves.push(leaf);
        };
        try {
          readBundle(folder, index, width).forEach(checkLeaf);
        } catch (error) {
          if (error instanceof TruncatedError) error.entries.slice(0, width).forEach(checkLeaf);
          throw error;
        }
      }
      if (!treeHash(leaves).equals(head.root)) throw new CheckFailure("V02", "another root than the signed one");
      let below = leaves;
      for (let level = 1; below.length >= WIDTH; level++) {
        const above = [];
        for (let at = 0; at + WIDTH <= below.length; at += WIDTH) above.push(treeHash(below.slice(at, at + WIDTH)));
        for (let index = 0; index * WIDTH < above.length; index++) {
          const part = above.slice(index * WIDTH, index * WIDTH + WIDTH);
          const [where, hashes] = readHashTile(folder, level, index, part.length);
          if (!hashes.equals(Buffer.concat(part))) throw new CheckFailure("V02", `${where}: does not match the tiles below`);
        }
        below = above;
      }
    });
    attempt(["V05"], () => {
      const kept = existsSync(join(folder, "checkpoints")) ? readdirSync(join(folder, "checkpoints")) : [];
      const notes = kept.filter((one) => /^[0-9]+$/.test(one)).map((name) => [name, readCheckpoint(folder, `checkpoints/${name}`, "V05")]);
      for (const pack of kept.filter((one) => /^[0-9]+\.tar\.gz$/.test(one))) {
        for (const [name, bytes] of readPack(folder, `checkpoints/${pack}`, "V05")) notes.push([name, parseCheckpoint(bytes, `${pack} ${name}`, "V05")]);
      }
      // Sorting by size lets each leaf be hashed once. `trees` holds the complete subtrees, largest first, as [width, root].
      const trees = [];
      let taken = 0;
      for (const [name, one] of notes.sort((a, b) => a[1].size - b[1].size)) {
        const ours = one.origin === policy.log.name && signedBy(one, policy.log, "V05");
        if (!ours || one.size !== Number(name) || one.size > head.size) throw new CheckFailure("V05", `checkpoints/${name}: not ours`);
        if (leaves.length !== head.size) continue;
        for (; taken < one.size; taken++) {
          let tree = [1, leaves[taken]];
          while (trees.at(-1)?.[0] === tree[0]) tree = [tree[0] * 2, nodeHash(trees.pop()[1], tree[1])];
          trees.push(tree);
        }
        const root = trees.length ? trees.map((tree) => tree[1]).reduceRight((right, left) => nodeHash(left, right)) : treeHash([]);
        if (!root.equals(one.root)) {
          throw new CheckFailure("V05", `checkpoints/${name}: another history`);
        }
      }
    });
    attempt(["V06", "V07", "V08", "V09", "V10", "V12", "V20"], () => {
      if (!policy.root) throw new UnreadableError("the policy does not name the root key");
      for (let index = 0; index * WIDTH < head.size; index++) {
        readBundle(folder, index, Math.min(WIDTH, head.size - index * WIDTH)).forEach((entry, at) => {
          try {
            log.verifyEntry(index * WIDTH + at + 1, entry);
          } catch (error) {
            // A field is missing or has the wrong type, which the log's own writer never produces.
            throw error instanceof CheckFailure ? error : new CheckFailure("V12", `no event: ${error.message}`, index * WIDTH + at + 1);
          }
        });
      }
    });
    if (disclosureFiles.length) attempt(["V19"], () => {
      if (results.get("V12").verdict !== "holds") throw new UnreadableError("the log was not read to its end");
      for (const name of disclosureFiles) disclosed.push(...log.verifyDisclosure(name, readFileSync(name)));
    });
  }
  const list = [...results.values()].sort((a, b) => (a.check < b.check ? -1 : 1));
  const fails = list.some((one) => one.verdict === "fails");
  const holds = !fails && list.every((one) => one.verdict === "holds");
  if (options.includes("--json")) {
    console.log(JSON.stringify({ origin: head?.origin ?? null, size: head?.size ?? 0, root: head?.root.toString("hex") ?? "", holds, fails, checks: list, disclosed, records: log?.records ?? 0 }, null, 1));
  } else {
    for (const { check, verdict, what, position } of list) {
      console.log(`${check} ${verdict}${position === null ? "" : ` at position ${position}`}${what ? `: ${what}` : ""}`);
    }
    for (const { ref, unit, field, position, erased } of disclosed) {
      console.log(`V19 ${ref} ${unit} ${field}: opens entry ${position}${erased === null ? "" : `; erased by entry ${erased}`}`);
    }
    if (log?.records) {
      console.log(`${log.records} events were recorded on a unit's behalf. The log proves what the recorder entered, not that the units sent it.`);
    }
    console.log(fails ? "Verification failed." : holds ? `Verified: ${head.size} entries.` : "Not everything could be checked.");
  }
  return fails ? 4 : holds ? 0 : 9;
}

if (process.argv.length < 4) {
  console.error("usage: node verify.mjs FOLDER POLICY [--json] [--disclosure FILE]...");
  process.exitCode = 2;
} else process.exitCode = main(process.argv.slice(2));
