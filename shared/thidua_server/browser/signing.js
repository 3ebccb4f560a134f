/** Signing keys, and the signing of events as compact JWS. A private key never leaves the browser. */

import { need } from "./faults.js";
import { ORDER } from "./p256.js";

const HALF_ORDER = BigInt("0x7fffffff800000007fffffffffffffffde737d56d38bcf4279dce5617e3192a8");
export const MOST_TOKEN = 64_000;
const RSA = { hash: "SHA-256" };
const ALGORITHMS = {
  ES256: { key: { name: "ECDSA", namedCurve: "P-256" }, sign: { name: "ECDSA", hash: "SHA-256" } },
  EdDSA: { key: { name: "Ed25519" }, sign: { name: "Ed25519" } },
  RS256: { key: { name: "RSASSA-PKCS1-v1_5", ...RSA }, sign: { name: "RSASSA-PKCS1-v1_5" } },
  PS256: { key: { name: "RSA-PSS", ...RSA }, sign: { name: "RSA-PSS", saltLength: 32 } },
};

/** Encode bytes as unpadded base64url. */
export function base64url(bytes) {
  let text = "";
  for (const byte of bytes) text += String.fromCharCode(byte);
  return btoa(text).replaceAll("+", "-").replaceAll("/", "_").replace(/=+$/, "");
}

/**
 * Import a PKCS #8 key as non-extractable and return it with its entry in `known`.
 *
 * Throws a Fault if the bytes are not a supported key or the key is not listed in `known`.
 */
export async function openKey(raw, known) {
  let seen = false;
  for (const [alg, how] of Object.entries(ALGORITHMS)) {
    const spki = await exportPublicKey(raw, how.key);
    seen ||= spki !== null;
    const registered = known.find((each) => each.spki === spki && each.alg === alg);
    if (registered !== undefined) {
      const key = await crypto.subtle.importKey("pkcs8", raw, how.key, false, ["sign"]);
      return { ...registered, key };
    }
  }
  need(seen, "key", "a key for P-256, Ed25519 or RSA", "another kind of key");
  return need(false, "key", "a registered key", "another key");
}

/** Generate an ES256 key, which every browser supports, and return its PKCS #8 bytes and SPKI public key. */
export async function makeKey() {
  const { privateKey, publicKey } = await crypto.subtle.generateKey(ALGORITHMS.ES256.key, true, ["sign", "verify"]);
  const [raw, spki] = await Promise.all([
    crypto.subtle.exportKey("pkcs8", privateKey),
    crypto.subtle.exportKey("spki", publicKey),
  ]);
  return { raw: new Uint8Array(raw), alg: "ES256", spki: base64url(new Uint8Array(spki)) };
}

/** Return the SPKI public key for PKCS #8 bytes, or null if the key's type cannot sign events. */
export async function publicHalfOf(raw) {
  for (const { key } of Object.values(ALGORITHMS)) {
    const spki = await exportPublicKey(raw, key);
    if (spki !== null) return spki;
  }
  return null;
}

/** Sign a text with an unlocked key and return the JWS signature; an ES256 signature uses the low s value. */
export async function signText({ alg, key }, text) {
  const how = ALGORITHMS[alg].sign;
  const signature = new Uint8Array(await crypto.subtle.sign(how, key, new TextEncoder().encode(text)));
  return base64url(alg === "ES256" ? toLowS(signature) : signature);
}

async function exportPublicKey(raw, how) {
  try {
    const whole = await crypto.subtle.importKey("pkcs8", raw, how, true, ["sign"]);
    const { kty, crv, x, y, n, e } = await crypto.subtle.exportKey("jwk", whole);
    const half = Object.fromEntries(Object.entries({ kty, crv, x, y, n, e }).filter(([, value]) => value));
    const open = await crypto.subtle.importKey("jwk", half, how, true, ["verify"]);
    return base64url(new Uint8Array(await crypto.subtle.exportKey("spki", open)));
  } catch {
    // The import fails for every algorithm but the key's own; the caller reports a key that matches none.
    return null;
  }
}

/**
 * Sign a document as a compact JWS, and return the token and its signing input.
 *
 * `typ` prevents a signature made for one purpose from being used for another.
 */
export async function signDocument(signer, typ, document) {
  const bytes = new TextEncoder();
  const header = { alg: signer.alg, kid: signer.kid, typ };
  const said = [header, document].map((part) => base64url(bytes.encode(JSON.stringify(part)))).join(".");
  return { token: `${said}.${await signText(signer, said)}`, said };
}

/** Sign the next event in the key's hash chain, and return its token and the hash that identifies its receipt. */
export async function signEvent(signer, head, event) {
  const { origin, id, type, subject, time, seen, correction, onbehalfof, document, stated, replaces, data } = event;
  const { token, said } = await signDocument(signer, "thidua-event+jws", {
    specversion: "1.0",
    id,
    source: signer.source,
    type,
    subject,
    time: new Date(time ?? Date.now()).toISOString(),
    datacontenttype: "application/json",
    aud: origin,
    seq: head.seq + 1,
    prev: head.hash,
    seen,
    correction: correction ?? undefined,
    onbehalfof: onbehalfof ?? undefined,
    document: document ?? undefined,
    stated: stated ?? undefined,
    replaces: replaces ?? undefined,
    data,
  });
  need(token.length <= MOST_TOKEN, "event", `at most ${MOST_TOKEN} bytes when signed`, "more");
  const hash = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(said));
  return { token, hash: base64url(new Uint8Array(hash)) };
}

/** Normalise an ECDSA signature to the low s value, the only form that the door accepts. */
function toLowS(signature) {
  const hex = Array.from(signature.slice(32), (byte) => byte.toString(16).padStart(2, "0")).join("");
  const large = BigInt(`0x${hex}`);
  if (large <= HALF_ORDER) return signature;
  const small = (ORDER - large).toString(16).padStart(64, "0");
  return new Uint8Array([...signature.slice(0, 32), ...small.match(/../g).map((pair) => parseInt(pair, 16))]);
}
