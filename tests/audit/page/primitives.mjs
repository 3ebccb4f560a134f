// Compare the page's own Ed25519 and DEFLATE with those of Node.js.

import assert from "node:assert/strict";
import { createHash, createPrivateKey, createPublicKey, sign, webcrypto } from "node:crypto";
import { constants, deflateRawSync, gzipSync } from "node:zlib";

import { TruncatedError } from "../../../shared/verifiers/core/errors.mjs";
import { ed25519Verifier } from "../../../shared/verifiers/page/ed25519.mjs";
import { gunzip, inflate } from "../../../shared/verifiers/page/inflate.mjs";

globalThis.crypto ??= webcrypto;
const noise = (seed, length) => createHash("shake256", { outputLength: length }).update(String(seed)).digest();
const flipped = (bytes, index) => Uint8Array.from(bytes, (byte, offset) => (offset === index ? byte ^ 1 : byte));
const ORDER = 2n ** 252n + 27742317777372353535851937790883648493n;

for (let seed = 0; seed < 16; seed++) {
  const key = createPrivateKey({ key: Buffer.concat([Buffer.from("302e020100300506032b657004220420", "hex"), noise(seed, 32)]), format: "der", type: "pkcs8" });
  const publicKey = createPublicKey(key).export({ format: "der", type: "spki" }).subarray(-32);
  const message = noise(seed, 1 + seed * 20);
  const signature = sign(null, message, key);
  const verify = ed25519Verifier(publicKey);
  assert.equal(await verify(message, signature), true);
  assert.equal(await verify(flipped(message, 0), signature), false);
  assert.equal(await verify(message, flipped(signature, seed * 4)), false);
  assert.equal(await ed25519Verifier(flipped(publicKey, seed))(message, signature), false);
  const largeS = BigInt(`0x${Buffer.from(signature.subarray(32)).reverse().toString("hex")}`) + ORDER;
  const respelled = Buffer.concat([signature.subarray(0, 32), Buffer.from(largeS.toString(16).padStart(64, "0"), "hex").reverse()]);
  assert.equal(await verify(message, respelled), false);
}

const far = noise("far", 30_000);
const repeats = Buffer.concat(Array.from({ length: 260 }, (_, length) => Buffer.concat([far.subarray(0, length), noise(length, 3)])));
for (const data of [Buffer.alloc(0), Buffer.alloc(70_000, 7), Buffer.concat([far, far, far]), repeats, Buffer.from(far.toString("base64"))]) {
  for (const options of [{ level: 0 }, { level: 1 }, { level: 9 }, { strategy: constants.Z_FIXED }]) {
    assert.ok(data.equals(inflate(deflateRawSync(data, options), data.length, "file").bytes));
  }
}
const packed = gzipSync(repeats);
assert.ok(repeats.equals(gunzip(packed, repeats.length, "pack")));
assert.throws(() => gunzip(packed, repeats.length - 1, "pack"), /more bytes/);
assert.throws(() => gunzip(packed.subarray(0, -20), repeats.length, "pack"), TruncatedError);
assert.throws(() => gunzip(flipped(packed, packed.length - 6), repeats.length, "pack"), /checksum/);
