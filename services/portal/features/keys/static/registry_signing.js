/** Signing of registry events on the key pages, which have no review step. */

import { origin, root, tell, tellFault, time, words } from "./key_parts.js";
import { officeOf, openStoredKey } from "./keys.js";
import { signAndSend } from "./sending.js";

/** Return a function that signs one event with `signer` and sends it. */
export function publishWith(signer) {
  const called = document.querySelector("h1").textContent;
  return (type, subject, data) =>
    signAndSend({ door: "", origin, called, event: { id: crypto.randomUUID(), type: `thidua.units.${type}`, subject, time, data } }, signer);
}

/** Run `work` with a function that signs and sends one event as `source`; report errors, and return whether all was recorded. */
export async function withOwnKey(source, work) {
  const signer = await openStoredKey(root, { office: officeOf({ source }) });
  if (signer?.source !== source || signer.use === "prepare") {
    tell("outcome", signer === null ? words.closed : words.notYours, true);
    return false;
  }
  tell("outcome", words.signing);
  try {
    await work(publishWith(signer), signer);
    return true;
  } catch (error) {
    tellFault("outcome", error);
    return false;
  }
}
