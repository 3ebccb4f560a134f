/** Sign-in codes and the keys that derive from them. README.md defines the format, which never changes. */

import { need } from "./faults.js";
import { ORDER, publicPoint } from "./p256.js";
import { base64url } from "./signing.js";

const GROUPS = 8;
const GROUP_DIGITS = 6;
const CHECK_MODULUS = 13;
const KEYS_PER_CODE = 16;
const DERIVED_BITS = 384;
const P256 = { name: "ECDSA", namedCurve: "P-256" };

/** A field may drop line breaks, so the file's date can touch the first group. */
const SAVED_CODE = /\d{6}(?:[ -]\d{6}){7}(?!\d)/;

/** Return the code in the text of its saved file or printed sheet. Any other text is returned as it is. */
export function codeIn(text) {
  if (!/\p{L}/u.test(text)) return text;
  return SAVED_CODE.exec(text)?.[0] ?? text;
}

const digitsOf = (text) => codeIn(text).normalize("NFKC").replace(/[\s\p{Pd}\p{Cf}.,]/gu, "");

/** Return whether a text is meant as a code, even a mistyped one, rather than as a passphrase. */
export const looksLikeCode = (text) => /^\d{36,}$/.test(digitsOf(text));

/** Return the code for a secret of 16 bytes. */
export function formatCode(secret) {
  const groups = Array.from({ length: GROUPS }, (_, index) => (secret[2 * index] * 256 + secret[2 * index + 1]) * CHECK_MODULUS + index);
  return groups.map((group) => String(group).padStart(GROUP_DIGITS, "0")).join("-");
}

/** Return a new random code. */
export const newCode = () => formatCode(crypto.getRandomValues(new Uint8Array(2 * GROUPS)));

/**
 * Return the secret of a typed code.
 *
 * Throws a Fault with the path "code", or with "code-group" and the number of the first wrong group as `given`.
 */
export function parseCode(text) {
  const digits = digitsOf(text);
  need(/^\d+$/.test(digits) && digits.length === GROUPS * GROUP_DIGITS, "code", "48 digits", "another text");
  const secret = new DataView(new ArrayBuffer(2 * GROUPS));
  for (let index = 0; index < GROUPS; index += 1) {
    const group = Number(digits.slice(index * GROUP_DIGITS, (index + 1) * GROUP_DIGITS));
    const value = Math.floor(group / CHECK_MODULUS);
    need(group % CHECK_MODULUS === index && value <= 0xffff, "code-group", "a group that passes its check", index + 1);
    secret.setUint16(2 * index, value);
  }
  return new Uint8Array(secret.buffer);
}

/**
 * Return all keys of a code in the order of their numbers, each as `{ alg, spki, key }`; `key` is not extractable.
 *
 * `root` is `root_spki` of the log's first entry. Throws a Fault as `parseCode` does.
 */
export async function deriveKeys(code, root) {
  need(typeof root === "string" && root !== "", "root", "the log's first public key", "nothing");
  const secret = await crypto.subtle.importKey("raw", parseCode(code), "HKDF", false, ["deriveBits"]);
  return Promise.all(Array.from({ length: KEYS_PER_CODE }, (_, number) => deriveKey(secret, root, number)));
}

async function deriveKey(secret, root, number) {
  const text = new TextEncoder();
  const hkdf = { name: "HKDF", hash: "SHA-256", salt: text.encode(root), info: text.encode(`thidua-sign-in-1 ES256 ${number}`) };
  const bytes = new Uint8Array(await crypto.subtle.deriveBits(hkdf, secret, DERIVED_BITS));
  // FIPS 186-5, A.2.1 and A.4.1: the extra bits make the bias of this reduction negligible.
  const scalar = (bytes.reduce((sum, byte) => sum * 256n + BigInt(byte), 0n) % (ORDER - 1n)) + 1n;
  const { x, y } = publicPoint(scalar);
  const jwk = { kty: "EC", crv: "P-256", x: jwkNumber(x), y: jwkNumber(y) };
  const spki = await crypto.subtle.exportKey("spki", await crypto.subtle.importKey("jwk", jwk, P256, true, ["verify"]));
  const key = await crypto.subtle.importKey("jwk", { ...jwk, d: jwkNumber(scalar) }, P256, false, ["sign"]);
  return { alg: "ES256", spki: base64url(new Uint8Array(spki)), key };
}

/** Encode a number as 32 bytes, with its leading zeros (RFC 7518, 6.2). */
const jwkNumber = (number) => base64url(number.toString(16).padStart(64, "0").match(/../g).map((pair) => parseInt(pair, 16)));
