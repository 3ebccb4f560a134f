// Cryptography and decompression in Node.js. The HTML page replaces this module with page/platform.mjs.

import { createHash, createHmac, createPublicKey, verify } from "node:crypto";
import { gunzipSync } from "node:zlib";

import { TruncatedError } from "./errors.mjs";

const OPTIONS = { ES256: { dsaEncoding: "ieee-p1363" }, EdDSA: {}, RS256: {}, PS256: { padding: 6, saltLength: 32 } };

export const sha256 = (...parts) => parts.reduce((hash, part) => hash.update(part), createHash("sha256")).digest();
export const hmacSha256 = (key, message) => createHmac("sha256", key).update(message).digest();

// Return a function that verifies a message's signature with the given JWS algorithm and SPKI public key.
export function signatureVerifier(alg, spki) {
  const key = createPublicKey({ key: spki, format: "der", type: "spki" });
  return (message, signature) => Object.hasOwn(OPTIONS, alg) && verify(alg === "EdDSA" ? null : "sha256", message, { key, ...OPTIONS[alg] }, signature);
}

export function gunzip(bytes, maxLength, where) {
  try {
    return gunzipSync(bytes, { maxOutputLength: maxLength });
  } catch (error) {
    throw error.code === "Z_BUF_ERROR" ? new TruncatedError(where) : error;
  }
}
