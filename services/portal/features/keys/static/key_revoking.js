/** Revocation of a lost, copied or surrendered key, by another key of its owner or by the authority. */

import { showOwnKey } from "./key_here.js";
import { at, onSubmit, option, origin, registered, root, tell, tellFault, time, words } from "./key_parts.js";
import { openStoredKey, watchKey } from "./keys.js";
import { signAndSend } from "./sending.js";

const REVOKED = "thidua.units.key-revoked.v1";
let id = crypto.randomUUID();
let keys = [];

/** List the keys that the holder of the unlocked key `open` may revoke. */
async function offer({ open }) {
  keys = (await registered()).keys.filter(({ status }) => status === "active");
  const mine = open === null ? [] : keys.filter(({ source, authority }) =>
    source === open.source || open.source === `/authorities/${authority}`);
  const others = mine.filter(({ kid }) => kid !== open?.kid);
  at("revoke").hidden = others.length === 0;
  at("nobody").hidden = others.length > 0;
  at("kid").replaceChildren(option("", words.choose), ...others.map(({ kid, name, use }) =>
    option(kid, `${kid} – ${name}${use === "prepare" ? ` (${words.prepares})` : ""}`)));
}

onSubmit("revoke", async ({ kid, reason, since }) => {
  if (kid.value === "") return tell("outcome", words.noChoice, true);
  const signer = await openStoredKey(root);
  if (signer === null) return tell("outcome", words.closed, true);
  const { authority } = keys.find((one) => one.kid === kid.value);
  const data = { kid: kid.value, reason: reason.value, ...(since.value ? { suspect_from: since.value } : {}) };
  tell("outcome", words.signing);
  try {
    const event = { id, type: REVOKED, subject: authority, time, data };
    const receipt = await signAndSend({ door: "", origin, event, called: document.querySelector("h1").textContent }, signer);
    id = crypto.randomUUID();
    tell("outcome", `${words.done.replace("{kid}", kid.value)} ${receipt.position}.`);
    kid.selectedOptions[0].remove();
  } catch (error) {
    tellFault("outcome", error);
  }
  return undefined;
});

await watchKey(root, showOwnKey);
await watchKey(root, offer);
at("ready").hidden = true;
