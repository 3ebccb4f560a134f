/** Encryption of the shares that trustees send to each other. It is the twin of thidua.voting.sealing. */

import { chacha20poly1305 } from "./chacha.js";
import { drawn } from "./chance.js";
import { Fault } from "./faults.js";
import { element, NAME, numberOf, power, Q } from "./group.js";
import { powerOfG } from "./proofs.js";

const SHARE_BYTES = 32;
const ELEMENT_BYTES = 256;
const NONCE_BYTES = 12;

const bytesOf = (number, length) => Uint8Array.from(number.toString(16).padStart(2 * length, "0").match(/../g), (pair) => parseInt(pair, 16));

async function cipherFor({ uuid, from, to }, ephemeral, shared) {
  const info = new TextEncoder().encode(`thidua share|${NAME}|${uuid}|${from}|${to}|${ephemeral}`);
  const material = await crypto.subtle.importKey("raw", bytesOf(shared, ELEMENT_BYTES), "HKDF", false, ["deriveBits"]);
  const key = await crypto.subtle.deriveBits({ name: "HKDF", hash: "SHA-256", salt: new Uint8Array(32), info }, material, 256);
  // A fixed nonce is safe, because each key encrypts only one share.
  return chacha20poly1305(new Uint8Array(key), new Uint8Array(NONCE_BYTES));
}

/** Encrypt a share for the holder of `readingKey`. It opens only on the same `route`, which is `{ uuid, from, to }`. */
export async function sealShare(route, readingKey, share) {
  const secret = await drawn(Q);
  const ephemeral = powerOfG(secret);
  const cipher = await cipherFor(route, ephemeral, power(readingKey, secret));
  return { ephemeral: `${ephemeral}`, box: btoa(String.fromCharCode(...cipher.encrypt(bytesOf(share, SHARE_BYTES)))) };
}

/** Decrypt a share; throws a Fault if it was changed, or sealed for another route or key. */
export async function openShare(route, readingSecret, sealed) {
  const path = `shares/${route.from}`;
  const ephemeral = element(sealed.ephemeral, path);
  const cipher = await cipherFor(route, ephemeral, power(ephemeral, readingSecret));
  try {
    return numberOf(cipher.decrypt(Uint8Array.from(atob(sealed.box), (letter) => letter.charCodeAt(0))));
  } catch {
    throw new Fault(path, "a box sealed for this trustee", "another value");
  }
}
