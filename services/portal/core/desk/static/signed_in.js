/** Keeps the user of a members-only installation signed in while a key is unlocked. */

import { fetchInTime } from "./deadline.js";
import { closeKey, isActive, keyState, openStoredKey, refreshKeys } from "./keys.js";
import { endSession, isSignedOut, renewSession, setCookie } from "./session.js";

/** The log, and the code of the office whose desk is open or "". */
export const { origin, root, office, membersOnly } = document.querySelector("meta[name=thidua-log]").dataset;

/** Return a public key's registrations, including those that await confirmation or were declined; `get` fetches JSON. */
export async function lookUpKey(spki, get) {
  const { keys, requests } = await get(`/dang-nhap/khoa/${spki}`);
  return [...keys.map((key) => (key.unit_ended && key.status === "active" ? { ...key, status: "ended" } : key)), ...requests];
}

/** Learn which of this browser's keys were confirmed, replaced or revoked. Without an answer, they stay as they are, and this returns false. */
export async function refreshSignIn() {
  const get = async (address) => (await fetchInTime(address)).json();
  const answers = {};
  // The next page asks again, and the door refuses an ended key in any case.
  return refreshKeys(root, (spki) => (answers[spki] ??= lookUpKey(spki, get))).then(() => true, () => false);
}

/** Return whether the server would ask for a sign-in. */
export const needsSignIn = () => membersOnly !== undefined && isSignedOut();

/** Tell the server's dry runs which of an authority's keys will sign. Key ids are public. */
async function nameHeldKeys() {
  const { held } = await keyState(root);
  const kids = held.filter((key) => isActive(key) && key.source.startsWith("/authorities/")).map(({ kid }) => kid);
  setCookie("thidua_keys", kids.join(":"));
}

/** Start or renew the session with the unlocked key, if there is one. */
export async function signIn() {
  await nameHeldKeys();
  const signer = membersOnly === undefined ? null : await openStoredKey(root);
  if (signer !== null) await renewSession(origin, signer);
}

/** Replace a session that the server has refused, and return whether an unlocked key could do that. */
export async function signInAgain() {
  if (membersOnly === undefined) return false;
  endSession();
  await refreshSignIn();
  await signIn();
  return !isSignedOut();
}

/** Lock the keys and end the session. */
export async function signOut() {
  try {
    await closeKey(root);
  } finally {
    // This comes second, because an unlocked key would renew an ended session.
    endSession();
  }
  await nameHeldKeys();
}
