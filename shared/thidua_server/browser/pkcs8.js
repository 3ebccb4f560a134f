/** OpenSSL-compatible private key files: PKCS #8 in PEM, unencrypted or passphrase-encrypted (RFC 8018, PBES2). */

import { need } from "./faults.js";

const FILE = "a private key, PKCS #8 in PEM";
export const PBKDF2_ITERATIONS = 600_000;
const MAX_ITERATIONS = 10_000_000;
const PBES2 = "2a864886f70d01050d";
const PBKDF2 = "2a864886f70d01050c";
const HASHES = {
  "2a864886f70d0207": "SHA-1",
  "2a864886f70d0209": "SHA-256",
  "2a864886f70d020a": "SHA-384",
  "2a864886f70d020b": "SHA-512",
};
const CIPHERS = { "60864801650304012a": 256, "608648016503040102": 128 };
const [INTEGER, OCTETS, NULL_TAG, OID, SEQUENCE] = [0x02, 0x04, 0x05, 0x06, 0x30];

const hex = (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
const unhex = (text) => Uint8Array.from(text.match(/../g), (pair) => parseInt(pair, 16));

/** Return whether a PEM file contains a passphrase-encrypted key. */
export const isSealed = (text) => /^-----BEGIN ENCRYPTED PRIVATE KEY-----/m.test(text);

/**
 * Return the PKCS #8 bytes of a PEM file, decrypting them if necessary.
 *
 * Throws a Fault with the path "key" for an invalid file, or "passphrase" for a wrong passphrase.
 */
export async function readKeyFile(text, passphrase = "") {
  const found = /^-----BEGIN (ENCRYPTED )?PRIVATE KEY-----\s([A-Za-z0-9+/=\s]+)-----END \1PRIVATE KEY-----\s*$/m.exec(text);
  need(found !== null, "key", FILE, "another file");
  let raw;
  try {
    raw = Uint8Array.from(atob(found[2].replace(/\s/g, "")), (letter) => letter.charCodeAt(0));
  } catch {
    need(false, "key", FILE, "a damaged file");
  }
  return found[1] === undefined ? raw : unseal(raw, passphrase);
}

/** Encrypt PKCS #8 bytes with a passphrase and return the PEM text. */
export async function sealKeyFile(raw, passphrase) {
  const [salt, iv] = [16, 16].map((length) => crypto.getRandomValues(new Uint8Array(length)));
  const key = await deriveEncryptionKey(passphrase, { salt, rounds: PBKDF2_ITERATIONS, hash: "SHA-256", bits: 256 }, "encrypt");
  const sealed = new Uint8Array(await crypto.subtle.encrypt({ name: "AES-CBC", iv }, key, raw));
  const rounds = unhex(PBKDF2_ITERATIONS.toString(16).padStart(6, "0"));
  const kdf = sequence(
    element(OID, unhex(PBKDF2)),
    sequence(
      element(OCTETS, salt),
      element(INTEGER, rounds),
      sequence(element(OID, unhex("2a864886f70d0209")), element(NULL_TAG, [])),
    ),
  );
  const cipher = sequence(element(OID, unhex("60864801650304012a")), element(OCTETS, iv));
  const der = sequence(sequence(element(OID, unhex(PBES2)), sequence(kdf, cipher)), element(OCTETS, sealed));
  const lines = btoa(String.fromCharCode(...der)).match(/.{1,64}/g).join("\n");
  return `-----BEGIN ENCRYPTED PRIVATE KEY-----\n${lines}\n-----END ENCRYPTED PRIVATE KEY-----\n`;
}

async function unseal(der, passphrase) {
  const [whole, after] = readDerElement(der, SEQUENCE);
  need(after.length === 0, "key", FILE, "a damaged file");
  const [how, sealed] = readDerElement(whole, SEQUENCE);
  const [scheme, schemeRest] = readDerElement(how, OID);
  need(hex(scheme) === PBES2, "key", "a key under PBES2 (openssl pkcs8 -topk8)", "an older way to encrypt");
  const [kdf, cipher] = readDerElement(readDerElement(schemeRest, SEQUENCE)[0], SEQUENCE);
  const [kdfName, kdfRest] = readDerElement(kdf, OID);
  need(hex(kdfName) === PBKDF2, "key", "a passphrase hashed with PBKDF2", "another way");
  const [salt, afterSalt] = readDerElement(readDerElement(kdfRest, SEQUENCE)[0], OCTETS);
  const [count, afterCount] = readDerElement(afterSalt, INTEGER);
  const rounds = count.length <= 4 ? parseInt(hex(count), 16) : Infinity;
  need(rounds >= 1 && rounds <= MAX_ITERATIONS, "key", `at most ${MAX_ITERATIONS} rounds`, "more");
  // An optional key length precedes the hash algorithm, which defaults to SHA-1.
  const hashing = afterCount[0] === INTEGER ? readDerElement(afterCount, INTEGER)[1] : afterCount;
  const hash = hashing.length === 0 ? "SHA-1" : HASHES[hex(readDerElement(readDerElement(hashing, SEQUENCE)[0], OID)[0])];
  const [cipherName, ivRest] = readDerElement(readDerElement(cipher, SEQUENCE)[0], OID);
  const bits = CIPHERS[hex(cipherName)];
  need(hash !== undefined && bits !== undefined, "key", "AES-128 or AES-256 in CBC mode, PBKDF2 with SHA", "another cipher");
  const iv = readDerElement(ivRest, OCTETS)[0];
  const key = await deriveEncryptionKey(passphrase, { salt, rounds, hash, bits }, "decrypt");
  let raw = new Uint8Array();
  try {
    raw = new Uint8Array(await crypto.subtle.decrypt({ name: "AES-CBC", iv }, key, readDerElement(sealed, OCTETS)[0]));
  } catch {
    // A wrong passphrase nearly always causes a padding error; otherwise the check below rejects the result.
  }
  need(raw[0] === SEQUENCE && raw.length > 40, "passphrase", "the passphrase of this file", "another one");
  return raw;
}

/** Derive the key that a passphrase stands for, with PBKDF2. */
export async function deriveEncryptionKey(passphrase, { salt, rounds, hash, bits, cipher = "AES-CBC" }, use) {
  const typed = new TextEncoder().encode(passphrase.normalize("NFC"));
  const from = await crypto.subtle.importKey("raw", typed, "PBKDF2", false, ["deriveKey"]);
  const how = { name: "PBKDF2", salt, iterations: rounds, hash };
  return crypto.subtle.deriveKey(how, from, { name: cipher, length: bits }, false, [use]);
}

/** Check the tag of the first DER element, and return its content and the remaining bytes. */
function readDerElement(der, kind) {
  const long = der[1] > 0x80 ? der[1] - 0x80 : 0;
  const from = 2 + long;
  const length = long === 0 ? der[1] : parseInt(hex(der.slice(2, from)), 16);
  need(der[0] === kind && long <= 2 && from + length <= der.length, "key", FILE, "a damaged file");
  return [der.slice(from, from + length), der.slice(from + length)];
}

function element(kind, content) {
  const size = content.length;
  const head = size < 0x80 ? [size] : size < 0x100 ? [0x81, size] : [0x82, size >> 8, size & 0xff];
  return Uint8Array.from([kind, ...head, ...content]);
}

const sequence = (...parts) => element(SEQUENCE, parts.flatMap((part) => [...part]));
