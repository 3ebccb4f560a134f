// Strict JSON, and compact JSON Web Signatures.

import { fromBase64url, fromText, toBase64url, toHex, toText } from "./bytes.mjs";
import { sha256, signatureVerifier } from "./platform.mjs";

const HALF_ORDER = BigInt("0x7fffffff800000007fffffffffffffffde737d56d38bcf4279dce5617e3192a8");

// Parse JSON and reject duplicate keys, which JSON.parse accepts but entries and payloads must not have.
export function parseStrict(text) {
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
        if (names.has(name)) throw new Error(`field ${name} twice`);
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

export function parseJws(token) {
  const parts = token.split(".");
  if (parts.length !== 3) throw new Error("three parts expected");
  const [header, payload] = parts.slice(0, 2).map((part) => parseStrict(toText(fromBase64url(part))));
  return { header, payload, input: fromText(`${parts[0]}.${parts[1]}`), signature: fromBase64url(parts[2]) };
}

export const hashOf = async (bytes) => toBase64url(await sha256(bytes));
export const publicKey = (alg, spki) => ({ alg, verify: signatureVerifier(alg, fromBase64url(spki)) });

// Verify a signature. For ES256 only the low value of s counts, so that an event has one spelling.
export async function isValidSignature({ alg, verify }, message, signature) {
  if (alg === "ES256" && (signature.length !== 64 || BigInt(`0x${toHex(signature.subarray(32))}`) > HALF_ORDER)) return false;
  return verify(message, signature);
}

export const isJwsSignedBy = async ({ header, input, signature }, key) => header.alg === key?.alg && isValidSignature(key, input, signature);
