/** The sign-in page, which is also shown in place of any page that needs a session. */

import { fetchInTime } from "./deadline.js";
import { holderLabel } from "./key_names.js";
import { attendOpening } from "./key_opening.js";
import { at, onSubmit, origin, root, tell, words } from "./key_parts.js";
import { keyState, openStoredKey, watchKey } from "./keys.js";
import { linkRefusal, sentences } from "./problems.js";
import { endSession, openSession, storeClientToken, useReadToken } from "./session.js";
import { signOut } from "./signed_in.js";

/** Go to the page that the user asked for, if it belongs to this site, and otherwise to `home`. */
function proceed(home) {
  // Reloading repeats the request, including a submitted form.
  if (words.inPlace !== undefined) return location.reload();
  const target = new URL(new URLSearchParams(location.search).get("ve") ?? home, location.origin);
  return location.assign(target.origin === location.origin ? target.href : home);
}

/** Proceed if the server accepts the credentials, and otherwise show its reason. */
async function confirmAccess(home) {
  const response = await fetchInTime(words.check).catch(() => null);
  if (response?.ok) return proceed(home);
  const problem = await response?.json().catch(() => null);
  if (response?.status === 401) endSession();
  if (problem?.code === "CLIENT_UNPROVEN") at("client").open = true;
  at("closed").hidden = false;
  tell("outcome", problem ? sentences({ problem }) : words.away, true);
  return linkRefusal(at("outcome"), { problem });
}

async function useKey() {
  const signer = await openStoredKey(root);
  if (signer === null) return;
  await openSession(origin, signer);
  await confirmAccess(`${words.desk}/${signer.source.split("/")[2]}`);
}

let signingIn = null;
/** Sign in with the unlocked key. Unlocking it on this page asks twice, through the form and through the key's change. */
const signInWithKey = () => (signingIn ??= useKey().finally(() => {
  signingIn = null;
}));

onSubmit("client-token", async (fields) => {
  storeClientToken(fields.token.value.trim());
  at("client-token").reset();
  tell("outcome", words.stored);
  if (at("closed") !== null) await signInWithKey();
});

at("sign-out")?.addEventListener("click", async () => {
  await signOut();
  location.assign(words.home);
});

if (at("closed") !== null) {
  const refreshed = attendOpening({ say: (text, isWrong) => tell("outcome", text, isWrong), opened: signInWithKey });
  onSubmit("read-token", async (fields) => {
    useReadToken(fields.token.value.trim());
    await confirmAccess(words.home);
  });
  // The session may have ended because one of the person's keys was revoked; another one then takes over.
  await refreshed;
  const { open } = await keyState(root);
  at("closed").hidden = open !== null;
  // The key may also be unlocked in another browser tab.
  await watchKey(root, (state) => state.open !== null && signInWithKey());
  await signingIn;
}
const reader = (await keyState(root)).held.find(({ kid }) => kid === at("reader")?.textContent);
if (reader !== undefined) at("reader").textContent = holderLabel(reader);
at("ready").hidden = true;
