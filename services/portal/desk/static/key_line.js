/** The line in which somebody asks for a new key to be registered, and its check code; as `thidua.client.key_request` has them. */

import { need, shown } from "./faults.js";
import { signText } from "./signing.js";

const MARK = "thidua-key-1";
/** Without I and O, which look like figures. */
const LETTERS = "ABCDEFGHJKLMNPQRSTUVWXYZ";
const MEMBERS = ["origin", "owner", "kid", "use", "alg", "spki", "proof"];
const KID = /^[A-Za-z0-9._/-]{1,64}$/;

/** What a new key signs to show that its owner holds it; `key` is `{ kid, spki, alg, key }`. */
export const possession = (origin, key) => signText(key, `thidua-key-possession\n${origin}\n${key.kid}\n${key.spki}`);

/** The line for a new key `{ origin, owner, kid, use, alg, spki, proof }`. */
export const lineOf = (asked) => [MARK, ...MEMBERS.map((name) => asked[name])].join(" ");

/** The key that a line asks for; throws the fault at "line" for another text or another log. */
export function readLine(text, origin) {
  const [mark, ...told] = text.trim().split(/\s+/);
  need(mark === MARK && told.length === MEMBERS.length, "line", `${MARK} …`, shown(text.trim()));
  const asked = Object.fromEntries(MEMBERS.map((name, at) => [name, told[at]]));
  need(asked.origin === origin, "line", origin, shown(asked.origin));
  need(KID.test(asked.kid) && ["sign", "prepare"].includes(asked.use), "line", "a key's name and use", shown(asked.kid));
  return asked;
}

/** Twelve letters for two people to compare by telephone. */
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
