// Ed25519 verification (RFC 8032 section 5.1.7) for browsers whose WebCrypto lacks it. It handles no secrets.

import { areEqual, joinBytes, toHex } from "../core/bytes.mjs";

const PRIME = 2n ** 255n - 19n;
const GROUP_ORDER = 2n ** 252n + 27742317777372353535851937790883648493n;
const reduce = (value) => ((value % PRIME) + PRIME) % PRIME;
const littleEndian = (bytes) => BigInt(`0x${toHex(Array.from(bytes).reverse())}`);

function power(base, exponent) {
  let result = 1n;
  for (const bit of exponent.toString(2)) result = (result * result * (bit === "1" ? base : 1n)) % PRIME;
  return reduce(result);
}

const invert = (value) => power(value, PRIME - 2n);
const CURVE_D = reduce(-121665n * invert(121666n));
const SQRT_MINUS_ONE = power(2n, (PRIME - 1n) / 4n);

// Return the point with this y and this parity of x in extended coordinates [X, Y, Z, T], or null if there is none.
function recoverPoint(y, parity) {
  if (y >= PRIME) return null;
  const square = reduce((y * y - 1n) * invert(reduce(CURVE_D * y * y + 1n)));
  let x = power(square, (PRIME + 3n) / 8n);
  if (reduce(x * x) !== square) x = reduce(x * SQRT_MINUS_ONE);
  if (reduce(x * x) !== square || (x === 0n && parity === 1n)) return null;
  if ((x & 1n) !== parity) x = PRIME - x;
  return [x, y, 1n, reduce(x * y)];
}

// The formula is complete, so it also doubles. Coordinates may be negative until they are encoded.
function addPoints([x1, y1, z1, t1], [x2, y2, z2, t2]) {
  const a = ((y1 - x1) * (y2 - x2)) % PRIME;
  const b = ((y1 + x1) * (y2 + x2)) % PRIME;
  const c = (2n * t1 * t2 * CURVE_D) % PRIME;
  const d = (2n * z1 * z2) % PRIME;
  const [e, f, g, h] = [b - a, d - c, d + c, b + a];
  return [(e * f) % PRIME, (g * h) % PRIME, (f * g) % PRIME, (e * h) % PRIME];
}

function encodePoint([x, y, z]) {
  const scale = invert(z);
  const number = reduce(y * scale) | ((reduce(x * scale) & 1n) << 255n);
  return Uint8Array.from({ length: 32 }, (_, index) => Number((number >> BigInt(8 * index)) & 255n));
}

const BASE_POINT = recoverPoint(reduce(4n * invert(5n)), 0n);

// Return a function that verifies signatures of the 32-byte public key, by testing whether [S]B - [k]A encodes to R.
export function ed25519Verifier(key) {
  const number = littleEndian(key);
  const point = key.length === 32 ? recoverPoint(number & (2n ** 255n - 1n), number >> 255n) : null;
  if (point === null) return async () => false;
  const negated = [-point[0], point[1], point[2], -point[3]];
  const summands = [null, BASE_POINT, negated, addPoints(BASE_POINT, negated)];
  return async (message, signature) => {
    if (signature.length !== 64) return false;
    const [r, s] = [signature.subarray(0, 32), littleEndian(signature.subarray(32))];
    if (s >= GROUP_ORDER) return false;
    const k = littleEndian(new Uint8Array(await crypto.subtle.digest("SHA-512", joinBytes([r, key, message])))) % GROUP_ORDER;
    let sum = [0n, 1n, 1n, 0n];
    for (let bit = 252n; bit >= 0n; bit--) {
      sum = addPoints(sum, sum);
      const summand = summands[Number((s >> bit) & 1n) + 2 * Number((k >> bit) & 1n)];
      if (summand) sum = addPoints(sum, summand);
    }
    return areEqual(encodePoint(sum), r);
  };
}
