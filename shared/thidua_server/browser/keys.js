/** Signing keys in this browser: stored encrypted copies, and the keys of the person who is signed in. */

import { isSealed, readKeyFile, sealKeyFile } from "./pkcs8.js";
import { openKey, publicHalfOf } from "./signing.js";
import { everything, keep, kept, remove, renew } from "./store.js";

/** Return whether the page can store and use keys, which browsers allow only over HTTPS or on localhost. */
export const maySign = () => globalThis.isSecureContext === true && navigator.locks !== undefined;

/** The idle time after which an unlocked key is locked automatically. */
export const IDLE_MS = 30 * 60 * 1000;
/** The idle time after which a delegate's key is locked although she is watching a conference. */
const ATTENDING_IDLE_MS = 2 * 60 * 60 * 1000;
/** How long the conference may be out of sight, as during a phone call, before the usual idle time applies again. */
const LOOKING_AWAY_MS = 5 * 60 * 1000;
const POLL_INTERVAL_MS = 15_000;
const SESSION_MARKER = "thidua/present";
const CHANGE_CHANNEL = "thidua/keys";

let begun = null;

/**
 * Lock any keys left unlocked by an earlier session; runs once per page.
 *
 * A session lasts while any page of this site is open. This tab tracks it in sessionStorage, and other tabs are detected
 * by the shared lock that each page holds.
 */
function startSession() {
  begun ??= (async () => {
    const { held } = await navigator.locks.query();
    const known = sessionStorage.getItem(SESSION_MARKER) !== null || held.some(({ name }) => name === SESSION_MARKER);
    // The lock is held until the page unloads.
    navigator.locks.request(SESSION_MARKER, { mode: "shared" }, () => new Promise(() => {}));
    if (!known) for (const { root } of await everything("open")) await remove("open", root);
  })();
  return begun;
}

const PUBLIC_FIELDS = ["kid", "source", "alg", "spki", "use", "proof", "status", "authority", "names", "offers", "codeId", "spkis", "shown"];
// A key that is not yet registered keeps its proof, so that its registration slip can be printed again.
const publicOf = (key) => Object.fromEntries(PUBLIC_FIELDS.map((name) => [name, key[name]]));

/** Return the code of the unit or authority that owns a key. */
export const officeOf = ({ source }) => source.split("/")[2];
/** Return whether a key may be used, as far as this browser knows. */
export const isActive = ({ status = "active" }) => status === "active";
/** Return the keys in a record of the store "open". Up to 0.6.0, the record was itself the only key. */
const keysIn = (record) => record.keys ?? [{ ...publicOf(record), key: record.key }];
const deskOffice = () => document.querySelector("meta[name=thidua-log]")?.dataset.office;

/** Return the active key of `office`, or else another one. A signing key comes first, then an authority's, then the newest. */
function chooseKey(keys, office) {
  const preferences = [(key) => officeOf(key) === office, (key) => key.use !== "prepare", (key) => key.source.startsWith("/authorities/")];
  let candidates = keys.filter(isActive);
  for (const isPreferred of preferences) {
    if (candidates.some(isPreferred)) candidates = candidates.filter(isPreferred);
  }
  return candidates.at(-1) ?? null;
}

/** Return whether `time` lies in the last `span` milliseconds. A clock that was set back extends nothing. */
const isWithin = (span, time) => time <= Date.now() && Date.now() - time <= span;

/** Return the keys of a record whose idle time has not run out. */
function unexpiredKeys(record) {
  if (isWithin(IDLE_MS, record.used)) return keysIn(record);
  return keysIn(record).filter(({ attending }) => {
    if (attending === undefined) return false;
    const acted = Math.max(record.used, attending.acted);
    if (isWithin(LOOKING_AWAY_MS, attending.seen)) return isWithin(ATTENDING_IDLE_MS, acted);
    return isWithin(IDLE_MS, acted);
  });
}

const withoutExpiredKeys = (record) => ({ root: record.root, used: record.used, keys: unexpiredKeys(record) });

/** Return the signed-in person's keys, whatever their status. */
async function unlockedKeys(root) {
  if (!maySign()) return [];
  await startSession();
  const open = await kept("open", root);
  if (open === undefined) return [];
  const keys = unexpiredKeys(open);
  if (keys.length === 0) {
    await closeKey(root);
    return [];
  }
  if (keys.length < keysIn(open).length) {
    await renew("open", root, withoutExpiredKeys);
    notifyChange();
  }
  sessionStorage.setItem(SESSION_MARKER, "1");
  return keys;
}

function resetIdleTimer(root) {
  return renew("open", root, (record) => {
    // Pages ask for the remaining key by themselves when the others lock, which is no action of the delegate.
    if (!isWithin(IDLE_MS, record.used) && navigator.userActivation?.isActive === false) return null;
    return { ...withoutExpiredKeys(record), used: Date.now() };
  });
}

/**
 * Note that the delegate of the unit `source` is watching its conference, and whether she has just acted there.
 *
 * Repeated calls keep that unit's keys unlocked for up to two hours after her last action. They unlock nothing.
 */
export async function noteAttending(root, source, { hasActed = false } = {}) {
  if (!(await unlockedKeys(root)).some((key) => key.source === source)) return;
  await renew("open", root, (record) => {
    const renewed = withoutExpiredKeys(record);
    for (const key of renewed.keys.filter((one) => one.source === source)) {
      key.attending = { acted: record.used, ...key.attending, seen: Date.now() };
      if (hasActed) key.attending.acted = Date.now();
    }
    return renewed;
  });
}

/**
 * Return the unlocked key and the stored encrypted copies for the log with the root key `root`.
 *
 * The result is `{ open, held, kept }`: the key that this page uses or null, all keys of the signed-in person, and the copies.
 * Each key has at least `{ kid, source, alg, spki, use }`.
 */
export async function keyState(root) {
  const held = (await unlockedKeys(root)).map(publicOf);
  const copies = (await everything("keys")).filter((one) => one.root === root);
  return { open: chooseKey(held, deskOffice()), held, kept: copies.map(publicOf) };
}

/**
 * Return the signed-in person's key for `office`, or unlock the stored key file `kid` with its passphrase; null if there is none.
 *
 * `office` defaults to the one whose desk is open. A person without its key gets another of hers, so check `source`.
 *
 * Throws a Fault with the path "passphrase" for a wrong passphrase. The returned key is not extractable.
 */
export async function openStoredKey(root, { kid, passphrase, office = deskOffice() } = {}) {
  if (passphrase === undefined) {
    const open = chooseKey(await unlockedKeys(root), office);
    if (open !== null) await resetIdleTimer(root);
    return open;
  }
  const copy = await kept("keys", [root, kid]);
  return copy === undefined ? null : openKeyFile(root, copy.pem, passphrase, [copy]);
}

/** The minimum passphrase length, because anybody who obtains the key file can guess passphrases offline. */
export const SHORTEST = 12;

/**
 * Unlock the key in a PEM file if it is listed in `known`, and store an encrypted copy.
 *
 * `known` lists keys as `{ kid, source, alg, spki, use }`, or is a function that looks them up by public key. If the
 * file is not encrypted, the stored copy is encrypted with `passphrase`.
 * Throws a Fault with the path "key" or "passphrase".
 */
export async function openKeyFile(root, pem, passphrase, known) {
  const raw = await readKeyFile(pem, passphrase);
  const signer = await openKey(raw, Array.isArray(known) ? known : await known(await publicHalfOf(raw)));
  await keepCopy(root, signer, isSealed(pem) ? pem : await sealKeyFile(raw, passphrase));
  raw.fill(0);
  await holdKeys(root, [signer]);
  return { ...publicOf(signer), key: signer.key };
}

/** Sign a person in with her keys. They replace the keys that were unlocked, unless she is the same person. */
export async function holdKeys(root, signers, { isSamePerson = false } = {}) {
  const others = (await unlockedKeys(root)).filter((key) => isSamePerson && !signers.some(({ spki }) => spki === key.spki));
  const keys = [...others, ...signers.map((signer) => ({ ...publicOf(signer), key: signer.key }))];
  sessionStorage.setItem(SESSION_MARKER, "1");
  await keep("open", { root, keys, used: Date.now() });
  notifyChange();
}

/** Return whether a registration can sign, now or once it is confirmed. */
export const isAlive = (key) => isActive(key) || key.status === "pending";

/**
 * Bring the unlocked keys and the stored copies up to date with the log; `lookUp` returns a public key's registrations.
 *
 * A copy gets the registration that stands for it as `shown`. No copy is deleted, because a restore can undo a revocation.
 */
export async function refreshKeys(root, lookUp) {
  const { held, kept: copies } = await keyState(root);
  const registrations = (await Promise.all(held.map(({ spki }) => lookUp(spki)))).flat();
  const updated = (key) => ({ ...key, ...registrations.find(({ kid, spki }) => kid === key.kid && spki === key.spki) });
  if (held.length > 0) await renew("open", root, (record) => ({ root, used: record.used, keys: keysIn(record).map(updated) }));
  for (const copy of copies) {
    const found = [];
    for (const spki of copy.spkis ?? [copy.spki]) {
      found.push(...(await lookUp(spki)));
      if (found.some(isAlive)) break;
    }
    const shown = found.find(isAlive) ?? found[0] ?? copy.shown;
    if (JSON.stringify(shown) !== JSON.stringify(copy.shown)) await renew("keys", [root, copy.kid], (record) => ({ ...record, shown }));
  }
  notifyChange();
}

/** Store an encrypted key file in this browser, together with the key's public data. */
export const keepCopy = (root, key, pem) => keep("keys", { root, ...publicOf(key), status: undefined, pem });

/** Return the encrypted key file that this browser stores for a key. */
export const storedKeyFile = async (root, kid) => (await kept("keys", [root, kid]))?.pem;

/** Encrypt a key's stored copy with a new passphrase. Throws a Fault with the path "passphrase" if `current` is wrong. */
export async function changePassphrase(root, kid, current, passphrase) {
  const copy = await kept("keys", [root, kid]);
  const raw = await readKeyFile(copy.pem, current);
  await keepCopy(root, copy, await sealKeyFile(raw, passphrase));
  raw.fill(0);
}

/** Return the keys unlocked in this browser, for any log, that are listed in `known`. */
export async function allOpenAmong(known) {
  const found = [];
  for (const { root } of await everything("open")) {
    found.push(...listedKeys(await unlockedKeys(root), known));
    await resetIdleTimer(root);
  }
  return found;
}

/** Return the first result of `allOpenAmong`, or null. */
export const openAmong = async (known) => (await allOpenAmong(known))[0] ?? null;

/** Return the entries of `known` whose private keys are among `keys`, each with that private key. */
export const listedKeys = (keys, known) =>
  keys.flatMap(({ spki, key }) => known.filter((entry) => entry.spki === spki).map((entry) => ({ ...entry, key })));

/** Return whether a key is still unlocked in this browser, for any log. Asking does not extend its idle time. */
export async function isUnlocked(signer) {
  const keys = (await everything("open")).flatMap(unexpiredKeys);
  return keys.some(({ spki }) => spki === signer.spki);
}

/** Lock all unlocked keys; their encrypted copies stay stored. */
export async function closeKey(root) {
  await remove("open", root);
  notifyChange();
}

/** Delete the stored copy of a key file or a code, and lock its keys. */
export async function forgetKey(root, kid) {
  const isKept = (key) => (key.codeId ?? key.kid) !== kid;
  await renew("open", root, (record) => ({ root, used: record.used, keys: keysIn(record).filter(isKept) }));
  await remove("keys", [root, kid]);
  notifyChange();
}

/** Call `changed` with the key state now and whenever it changes in this tab, in another tab or by timeout. */
export function watchKey(root, changed) {
  let last = null;
  const look = async () => {
    const state = await keyState(root);
    const text = JSON.stringify(state);
    if (text !== last) changed(state);
    last = text;
  };
  new BroadcastChannel(CHANGE_CHANNEL).addEventListener("message", look);
  addEventListener(CHANGE_CHANNEL, look);
  addEventListener("focus", look);
  setInterval(look, POLL_INTERVAL_MS);
  return look();
}

function notifyChange() {
  const news = new BroadcastChannel(CHANGE_CHANNEL);
  news.postMessage("changed");
  news.close();
  dispatchEvent(new Event(CHANGE_CHANNEL));
}
