/** The voter's secret code and the credential derived from it in the browser (Belenios specification 4.8). */

import { BASE58 } from "./election.js";
import { need } from "./faults.js";
import { modQ, numberOf } from "./group.js";
import { powerOfG, proveKnowledge } from "./proofs.js";

const DIGITS = 14;
const CHECKSUM_MODULUS = 53n;
const PBKDF2_ITERATIONS = 1000;

/** Generate a voting code in the form `XXX-XXX-XXX-XXX-XXX`, with 82 random bits and a check digit. */
export async function drawCode(chance) {
  let digits = "";
  while (digits.length < DIGITS) digits += BASE58[Number(await chance(58n))];
  return insertDashes(digits + checkDigit(digits));
}

/** Derive the credential for an election from a voting code; throws a Fault, without revealing the code, if it is mistyped. */
export async function openCode(uuid, code) {
  const bare = code.replaceAll("-", "");
  const right =
    bare.length === DIGITS + 1 &&
    [...bare].every((letter) => BASE58.includes(letter)) &&
    bare[DIGITS] === checkDigit(bare.slice(0, DIGITS)) &&
    code === insertDashes(bare);
  need(right, "credential", "XXX-XXX-XXX-XXX-XXX with its check digit", "another text");
  const bytes = new TextEncoder();
  const typed = await crypto.subtle.importKey("raw", bytes.encode(code), "PBKDF2", false, ["deriveBits"]);
  const how = { name: "PBKDF2", hash: "SHA-256", salt: bytes.encode(uuid), iterations: PBKDF2_ITERATIONS };
  const secret = modQ(numberOf(new Uint8Array(await crypto.subtle.deriveBits(how, typed, 256))));
  return { secret, public: powerOfG(secret) };
}

/** Prove that a member knows the secret of the credential that it registers, and so has not copied another's. */
export async function proveRegistration(uuid, member, credential, chance) {
  return proveKnowledge(registrationPrefix(uuid, member, credential.public), credential.secret, chance);
}

/** Return the text that binds a registration's proof to its election and member. */
export const registrationPrefix = (uuid, member, credential) => `register|${uuid}|${JSON.stringify(member)}|${credential}|`;

function insertDashes(bare) {
  return bare.match(/.{1,3}/g).join("-");
}

function checkDigit(digits) {
  const number = [...digits].reduce((found, digit) => found * 58n + BigInt(BASE58.indexOf(digit)), 0n);
  return BASE58[Number(CHECKSUM_MODULUS - (number % CHECKSUM_MODULUS))];
}
