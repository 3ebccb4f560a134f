/** Invitation links and their one-time keys, as in `thidua.client.invitation_link`. A link's fragment is a P-256 private scalar. */

import { base64url } from "./signing.js";

const P256 = { name: "ECDSA", namedCurve: "P-256" };
const SECRET = /^[A-Za-z0-9_-]{43}/;

/** Return the secret in a link's fragment, or null; text that a chat program appended is ignored. */
export const secretOf = (fragment) => SECRET.exec(fragment.slice(1))?.[0] ?? null;

/** Return the public value by which the holder of `secret` finds its invitation. */
export async function referenceOf(secret) {
  const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(`thidua-invitation\n${secret}`));
  return Array.from(new Uint8Array(digest, 0, 8), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** Generate a one-time key for the owner with this code, and return it with its link. */
export async function newOneTimeKey(code) {
  const { privateKey, publicKey } = await crypto.subtle.generateKey(P256, true, ["sign", "verify"]);
  const { d: secret } = await crypto.subtle.exportKey("jwk", privateKey);
  const spki = base64url(new Uint8Array(await crypto.subtle.exportKey("spki", publicKey)));
  const kid = `${code}/moi-${await referenceOf(secret)}`;
  return { kid, alg: "ES256", spki, key: privateKey, link: `${location.origin}/tham-gia#${secret}` };
}

/** Return the signer for an invitation, from the link's secret and the public key in the log. */
export async function oneTimeSigner(secret, { kid, owner, alg, spki }) {
  const bytes = Uint8Array.from(atob(spki.replaceAll("-", "+").replaceAll("_", "/")), (letter) => letter.charCodeAt(0));
  const { kty, crv, x, y } = await crypto.subtle.exportKey("jwk", await crypto.subtle.importKey("spki", bytes, P256, true, ["verify"]));
  const key = await crypto.subtle.importKey("jwk", { kty, crv, x, y, d: secret }, P256, false, ["sign"]);
  return { kid, source: owner, alg, spki, key };
}
