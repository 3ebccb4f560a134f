/**
 * Encryption of the secrets that stay on one device: a voter's credential and a trustee's share.
 *
 * Each secret has its own random wrapping key, which scripts can use but not export. It does not come from the sign-in code, so
 * deleting the record leaves nothing from which to derive it again.
 */

/** Each voting code has its own record, so making a new one cannot lose the one that the log has. */
export const credentialRecordId = (credential) => `credential ${credential}`;

/** Encrypt a JSON value, and return an object for a record of the store "ballots". */
export async function wrapSecret(value) {
  const key = await crypto.subtle.generateKey({ name: "AES-GCM", length: 256 }, false, ["encrypt", "decrypt"]);
  const iv = crypto.getRandomValues(new Uint8Array(12));
  const box = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, key, new TextEncoder().encode(JSON.stringify(value)));
  return { key, iv, box };
}

/** Return the value that `wrapSecret` encrypted. */
export async function unwrapSecret({ key, iv, box }) {
  return JSON.parse(new TextDecoder().decode(await crypto.subtle.decrypt({ name: "AES-GCM", iv }, key, box)));
}
