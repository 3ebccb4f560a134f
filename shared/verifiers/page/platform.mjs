// Cryptography and decompression in a browser. The build puts this module in the place of core/platform.mjs.

import { areEqual, fromBase64, joinBytes } from "../core/bytes.mjs";
import { ed25519Verifier } from "./ed25519.mjs";
import { gunzip } from "./inflate.mjs";

export { gunzip };

const WEB_ALGORITHMS = new Map([
  ["ES256", { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" }],
  ["EdDSA", { name: "Ed25519" }],
  ["RS256", { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256" }],
  ["PS256", { name: "RSA-PSS", hash: "SHA-256", saltLength: 32 }],
]);
const ED25519_HEADER = fromBase64("MCowBQYDK2VwAyEA");

export const sha256 = async (...parts) => new Uint8Array(await crypto.subtle.digest("SHA-256", joinBytes(parts)));

export async function hmacSha256(secret, message) {
  const key = await crypto.subtle.importKey("raw", secret, { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  return new Uint8Array(await crypto.subtle.sign("HMAC", key, message));
}

async function importVerifier(alg, spki) {
  const algorithm = WEB_ALGORITHMS.get(alg);
  try {
    const key = await crypto.subtle.importKey("spki", spki, algorithm, false, ["verify"]);
    return (message, signature) => crypto.subtle.verify(algorithm, key, signature, message);
  } catch {
    // Older browsers lack Ed25519. Any other key that cannot be imported has signed nothing.
    const isEd25519 = alg === "EdDSA" && areEqual(spki.subarray(0, -32), ED25519_HEADER);
    return isEd25519 ? ed25519Verifier(spki.subarray(-32)) : () => false;
  }
}

// Return a function that verifies a message's signature with the given JWS algorithm and SPKI public key.
export function signatureVerifier(alg, spki) {
  let verifier;
  return async (message, signature) => (await (verifier ??= importVerifier(alg, spki)))(message, signature);
}
