/** Signing keys in this browser: stored encrypted copies, and the key that is currently unlocked. */

import { isSealed, readKeyFile, sealKeyFile } from "./pkcs8.js";
import { openKey, publicHalfOf } from "./signing.js";
import { everything, keep, kept, remove, renew } from "./store.js";

/** Return whether the page can store and use keys, which browsers allow only over HTTPS or on localhost. */
export const maySign = () => globalThis.isSecureContext === true && navigator.locks !== undefined;

/** The idle time after which an unlocked key is locked automatically. */
export const IDLE_MS = 30 * 60 * 1000;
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

// A key that is not yet registered keeps its proof, so that its registration slip can be printed again.
const publicOf = ({ kid, source, alg, spki, use, proof }) => ({ kid, source, alg, spki, use, proof });

async function currentUnlockedKey(root) {
  if (!maySign()) return null;
  await startSession();
  const open = await kept("open", root);
  if (open === undefined) return null;
  if (Date.now() - open.used > IDLE_MS || open.used > Date.now()) {
    await closeKey(root);
    return null;
  }
  sessionStorage.setItem(SESSION_MARKER, "1");
  return open;
}

/**
 * Return the unlocked key and the stored encrypted copies for the log with the root key `root`.
 *
 * The result is `{ open, kept }`: the unlocked key or null, and a list. Each key is `{ kid, source, alg, spki, use }`.
 */
export async function keyState(root) {
  const open = await currentUnlockedKey(root);
  const copies = (await everything("keys")).filter((one) => one.root === root);
  return { open: open && publicOf(open), kept: copies.map(publicOf) };
}

/**
 * Return the unlocked signing key for this log, or unlock the stored copy `kid` with its passphrase; null if there is
 * none.
 *
 * Throws a Fault with the path "passphrase" for a wrong passphrase. The returned key is not extractable.
 */
export async function openStoredKey(root, { kid, passphrase } = {}) {
  if (passphrase === undefined) {
    const open = await currentUnlockedKey(root);
    if (open === null) return null;
    // Another key may have been unlocked in the meantime.
    await renew("open", root, (now) => now.spki === open.spki && { ...now, used: Date.now() });
    return { ...publicOf(open), key: open.key };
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
  await startSession();
  const raw = await readKeyFile(pem, passphrase);
  const signer = await openKey(raw, Array.isArray(known) ? known : await known(await publicHalfOf(raw)));
  await keepCopy(root, signer, isSealed(pem) ? pem : await sealKeyFile(raw, passphrase));
  raw.fill(0);
  sessionStorage.setItem(SESSION_MARKER, "1");
  await keep("open", { root, ...publicOf(signer), key: signer.key, used: Date.now() });
  notifyChange();
  return { ...publicOf(signer), key: signer.key };
}

/** Store an encrypted key file in this browser, together with the key's public data. */
export const keepCopy = (root, key, pem) => keep("keys", { root, ...publicOf(key), pem });

/** Return the encrypted key file that this browser stores for a key. */
export const storedKeyFile = async (root, kid) => (await kept("keys", [root, kid])).pem;

/** Encrypt a key's stored copy with a new passphrase. Throws a Fault with the path "passphrase" if `current` is wrong. */
export async function changePassphrase(root, kid, current, passphrase) {
  const copy = await kept("keys", [root, kid]);
  const raw = await readKeyFile(copy.pem, current);
  await keepCopy(root, copy, await sealKeyFile(raw, passphrase));
  raw.fill(0);
}

/** Return a key unlocked in this browser, for any log, if it is listed in `known`; otherwise null. */
export async function openAmong(known) {
  for (const { root } of await everything("open")) {
    const open = await openStoredKey(root);
    const registered = open && known.find(({ kid, spki }) => kid === open.kid && spki === open.spki);
    if (registered) return { ...registered, key: open.key };
  }
  return null;
}

/** Lock the unlocked key; its encrypted copy stays stored. */
export async function closeKey(root) {
  await remove("open", root);
  notifyChange();
}

/** Lock a key and delete its copy from this browser, so that only its file can unlock it again. */
export async function forgetKey(root, kid) {
  const open = await kept("open", root);
  if (open?.kid === kid) await remove("open", root);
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
