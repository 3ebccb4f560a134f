/** The optional copy of a sign-in code on one device, encrypted with a passphrase. */

import { Fault } from "./faults.js";
import { deriveEncryptionKey, PBKDF2_ITERATIONS } from "./pkcs8.js";
import { keep, kept } from "./store.js";

const cipher = "AES-GCM";
const random = (length) => crypto.getRandomValues(new Uint8Array(length));

/** Store a code under `codeId`, with the public halves of its `keys` and the registration `shown` that stands for it. */
export async function keepCode(root, { code, codeId, keys, shown }, passphrase) {
  const how = { cipher, salt: random(16), rounds: PBKDF2_ITERATIONS, hash: "SHA-256", bits: 256 };
  const iv = random(12);
  const key = await deriveEncryptionKey(passphrase, how, "encrypt");
  const sealed = await crypto.subtle.encrypt({ name: cipher, iv }, key, new TextEncoder().encode(code));
  await keep("keys", { root, kid: codeId, codeId, spkis: keys.map(({ spki }) => spki), shown, how, iv, sealed });
}

/** Return the first of the stored codes `codeIds` that a passphrase opens, or throw a Fault with the path "passphrase". */
export async function storedCode(root, codeIds, passphrase) {
  for (const codeId of codeIds) {
    const { how, iv, sealed } = await kept("keys", [root, codeId]);
    const key = await deriveEncryptionKey(passphrase, how, "decrypt");
    const code = await crypto.subtle.decrypt({ name: how.cipher, iv }, key, sealed).catch(() => null);
    if (code !== null) return new TextDecoder().decode(code);
  }
  throw new Fault("passphrase", "the passphrase of this copy", "another one");
}
