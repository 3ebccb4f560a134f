/** The one-line key registration request and its check code, as defined in `thidua.client.key_request`. */

import { need, shown } from "./faults.js";
import { signText } from "./signing.js";

const MARK = "thidua-key-1";
/** The check code's alphabet, without I and O, which look like digits. */
const LETTERS = "ABCDEFGHJKLMNPQRSTUVWXYZ";
const MEMBERS = ["origin", "owner", "kid", "use", "alg", "spki", "proof"];
const KID = /^[A-Za-z0-9._/-]{1,64}$/;

/** Sign the proof of possession for a new key; `key` is `{ kid, spki, alg, key }`. */
export const possession = (origin, key) => signText(key, `thidua-key-possession\n${origin}\n${key.kid}\n${key.spki}`);

/** Format the request line for a new key `{ origin, owner, kid, use, alg, spki, proof }`. */
export const lineOf = (asked) => [MARK, ...MEMBERS.map((name) => asked[name])].join(" ");

/** Parse a request line or the output of `thidua keygen`; throw an error on the "line" field if it is malformed or for another log. */
export function readLine(text, origin) {
  const line = /"line":\s*"([^"]*)"/.exec(text)?.[1] ?? text;
  const [mark, ...told] = line.trim().split(/\s+/);
  need(mark === MARK && told.length === MEMBERS.length, "line", `${MARK} …`, shown(text.trim()));
  const asked = Object.fromEntries(MEMBERS.map((name, at) => [name, told[at]]));
  need(asked.origin === origin, "line", origin, shown(asked.origin));
  need(KID.test(asked.kid) && ["sign", "prepare"].includes(asked.use), "line", "a key's name and use", shown(asked.kid));
  return asked;
}

/** Return the twelve-letter check code that two people compare by telephone. */
export async function checkCode(asked) {
  const told = [MARK, ...MEMBERS.slice(0, -1).map((name) => asked[name])].join("\n");
  const hash = new Uint8Array(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(told)));
  let number = hash.reduce((sum, byte) => sum * 256n + BigInt(byte), 0n);
  let letters = "";
  for (let at = 0; at < 12; at += 1) {
    letters += LETTERS[Number(number % 24n)];
    number /= 24n;
  }
  return letters.match(/.{4}/g).join("-");
}
