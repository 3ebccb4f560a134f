/**
 * The public point of a P-256 private scalar (NIST SP 800-186, 3.2.1.3).
 *
 * Web Crypto has no operation for this, and Safari imports a private key only together with its point. Signing stays with
 * Web Crypto. Every scalar takes the same steps, but BigInt arithmetic itself does not run in constant time.
 */

export const ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
const PRIME = 0xffffffff00000001000000000000000000000000ffffffffffffffffffffffffn;
const A = -3n;
const B = 0x5ac635d8aa3a93e7b3ebbd55769886bc651d06b0cc53b0f63bce3c3e27d2604bn;
const GENERATOR = {
  x: 0x6b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296n,
  y: 0x4fe342e2fe1a7f9b8ee7eb4a7c0f9e162bce33576b315ececbb6406837bf51f5n,
  z: 1n,
};
const IDENTITY = { x: 0n, y: 1n, z: 0n };

const reduce = (number) => ((number % PRIME) + PRIME) % PRIME;

/** Add projective points by the complete formulas of Renes, Costello and Batina (2016), which have no special cases. */
function add(p, q) {
  const xx = p.x * q.x;
  const yy = p.y * q.y;
  const zz = p.z * q.z;
  const xy = p.x * q.y + q.x * p.y;
  const xz = p.x * q.z + q.x * p.z;
  const yz = p.y * q.z + q.y * p.z;
  const u = reduce(A * xz + 3n * B * zz);
  const v = reduce(A * xx + 3n * B * xz - A * A * zz);
  const w = 3n * xx + A * zz;
  return { x: reduce(xy * (yy - u) - yz * v), y: reduce(w * v + (yy + u) * (yy - u)), z: reduce(yz * (yy + u) + xy * w) };
}

/** Invert a field element by Fermat's little theorem. */
function invert(number) {
  let result = 1n;
  for (const bit of (PRIME - 2n).toString(2)) result = reduce(result * result * (bit === "1" ? number : 1n));
  return result;
}

/** Return `{ x, y }` for a scalar from 1 to ORDER - 1, by a Montgomery ladder. */
export function publicPoint(scalar) {
  const ladder = [IDENTITY, GENERATOR];
  for (let position = 255n; position >= 0n; position -= 1n) {
    const bit = Number((scalar >> position) & 1n);
    ladder[1 - bit] = add(ladder[0], ladder[1]);
    ladder[bit] = add(ladder[bit], ladder[bit]);
  }
  const [{ x, y, z }] = ladder;
  const scale = invert(z);
  return { x: reduce(x * scale), y: reduce(y * scale) };
}
