/** The cryptographic group BELENIOS-2048 (Belenios specification 2.0, section 5), implemented with BigInt. */

import { need } from "./faults.js";
import { decimal } from "./reading.js";

export const NAME = "BELENIOS-2048";
/** The prime modulus of the group. */
export const P = BigInt(
  "2069478569142254640101364365750500806492298929575110409710088478705737421924271740192223" +
    "7254497684338129066633138078958404960054389636289796393038773905722803605973749427671376" +
    "7776188985898727358650490811670993105358677809800307904916540637771737641986785272734744" +
    "7634183560003569830519314428456170191100078673730733356412397173289791324047457883446826" +
    "0652327974647951137672658693582180046317922073668860052627186363386088796882120769432366" +
    "1494910029234443463732221458841005864210502421203654335612013204811188524087310770141516" +
    "6620016231317716937218924807850771182784231749807327659882882516918310312568016207288071" +
    "9",
);
/** The prime order of the subgroup; exponents are reduced modulo this number. */
export const Q = BigInt("78571733251071885079927659812671450121821421258408794611510081919805623223441");
/** The subgroup's generator. */
export const G = BigInt(
  "2402352677501852209227687703532399932712287657378364916510075318787663274146353219320285" +
    "6761552696787996946682987493890950838965734256019006010684771644917354741372831046104586" +
    "8131451178164675540052740288984613986453266121505579709716201616827031288643245666383486" +
    "3635782106154918419982534315189740658186868651151358576410138882215396016043228843603930" +
    "9893336627728484065931384060102316750957637779826651036068224066350766977640253462537730" +
    "8513317349519424896775405257365904949247763147599157519877517771148149092045660020547812" +
    "7054728238140972518639858334115700568353695553423781475582491896050296680037745308460627",
);

const WINDOW = 6n;
const ROWS = 43;
const DIGIT_MASK = (1n << WINDOW) - 1n;
const TEXT_ENCODER = new TextEncoder();

/** Reduce an integer, which may be negative, to the range 0 to q - 1. */
export function modQ(number) {
  const rest = number % Q;
  return rest < 0n ? rest + Q : rest;
}

/** Raise a base to a non-negative exponent modulo p, using a four-bit window. */
export function power(base, exponent) {
  const powers = [1n];
  for (let at = 1; at < 16; at += 1) powers.push((powers[at - 1] * base) % P);
  let found = 1n;
  for (const digit of exponent.toString(16)) {
    for (let at = 0; at < 4; at += 1) found = (found * found) % P;
    found = (found * powers[parseInt(digit, 16)]) % P;
  }
  return found;
}

/** Precomputed powers of one base, about ten times faster for repeated use. The code does not branch on the exponent. */
export class Table {
  #rows = [];

  constructor(base) {
    let step = base;
    for (let at = 0; at < ROWS; at += 1) {
      const row = [1n];
      for (let digit = 1n; digit <= DIGIT_MASK; digit += 1n) row.push((row.at(-1) * step) % P);
      step = (row.at(-1) * step) % P;
      this.#rows.push(row);
    }
  }

  /** Raise the base to an exponent, which is reduced modulo q. */
  power(exponent) {
    let rest = modQ(exponent);
    let found = 1n;
    for (const row of this.#rows) {
      found = (found * row[Number(rest & DIGIT_MASK)]) % P;
      rest >>= WINDOW;
    }
    return found;
  }
}

/** Return the product of the elements modulo p, or 1 if there are none. */
export function product(elements) {
  return elements.reduce((found, element) => (found * element) % P, 1n);
}

/** Return whether a number is an element of the subgroup, not merely an integer modulo p. */
export function contains(number) {
  return number > 0n && number < P && power(number, Q) === 1n;
}

/** Parse a decimal string as a group element, or throw a Fault. */
export function element(value, path) {
  const number = decimal(value, path);
  need(contains(number), path, `an element of ${NAME}`, "another number");
  return number;
}

/** Return the SHA-256 hash of a string or of bytes. */
export async function sha256(text) {
  const bytes = typeof text === "string" ? TEXT_ENCODER.encode(text) : text;
  return new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));
}

/** Return the SHA-256 hash as 43 characters of unpadded base64, the format of fingerprints and trackers. */
export async function shortHash(text) {
  return btoa(String.fromCharCode(...(await sha256(text)))).replace(/=+$/, "");
}

/** Return the SHA-256 hash as 64 hexadecimal digits. */
export const hexHash = async (text) => numberOf(await sha256(text)).toString(16).padStart(64, "0");

/** Convert big-endian bytes to a BigInt. */
export function numberOf(bytes) {
  return BigInt(`0x${Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("")}`);
}

/** Return SHA-256 of the prefix and the comma-separated elements, modulo q (Belenios specification 4.2). */
export async function challenge(prefix, elements) {
  return modQ(numberOf(await sha256(prefix + elements.join(","))));
}

