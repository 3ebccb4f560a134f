/** Random number sources: functions that return an integer below a bound, from the browser or from a seed. */

import { numberOf, sha256 } from "./group.js";

export const SEED_BYTES = 32;
const EXTRA_RANDOM_BYTES = 16;

/** Return a uniformly random integer below `bound` from the browser's cryptographic generator. */
export async function drawn(bound) {
  const bits = (bound - 1n).toString(2).length;
  const raw = new Uint8Array(Math.ceil(bits / 8));
  for (;;) {
    const number = numberOf(crypto.getRandomValues(raw)) & ((1n << BigInt(bits)) - 1n);
    if (number < bound) return number;
  }
}

/** Return a random seed for encrypting a vote's answers, which lets a challenge reproduce them. */
export function drawSeed() {
  return crypto.getRandomValues(new Uint8Array(SEED_BYTES));
}

/** Return a deterministic random number function based on SHA-256 of the seed and a counter. */
export function seeded(seed) {
  let counter = 0n;
  return async (bound) => {
    const wanted = Math.ceil(bound.toString(2).length / 8) + EXTRA_RANDOM_BYTES;
    const raw = [];
    while (raw.length < wanted) {
      const block = new Uint8Array(seed.length + 8);
      block.set(seed);
      new DataView(block.buffer).setBigUint64(seed.length, counter);
      raw.push(...(await sha256(block)));
      counter += 1n;
    }
    return numberOf(raw) % bound;
  };
}
