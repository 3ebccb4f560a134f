/** Replacing a code: each of its keys is rotated to a key of the new code. The log holds the progress, so any device can resume. */

import { askOwnCode, chosenCode, finishCode, keyFields, nameCode } from "./code_form.js";
import { findKeys } from "./code_keys.js";
import { freeKid, holderLabel, postSlug } from "./key_names.js";
import { isHalfReplaced } from "./key_offers.js";
import { at, onSubmit, origin, root, showFieldError, tell, tellFault, usedKids, words } from "./key_parts.js";
import { forgetKey, isActive, keyState, officeOf } from "./keys.js";
import { readOwnCode, sayWaiting } from "./own_code.js";
import { publishWith } from "./registry_signing.js";
import { settlePending } from "./sending.js";

/** The code to replace, and the key ids that were taken when it was entered. */
let old = null;
let used = [];

/** Resend a rotation whose answer was lost, and return whether nothing that the old code signed is still under way. */
async function settle() {
  const waiting = (await settlePending({ door: "", origin })).find(({ problem }) => problem?.code === "ANSWER_PENDING");
  if (waiting) tellFault("outcome", waiting);
  return waiting === undefined;
}

onSubmit("current-code", async () => {
  if (!(await settle())) return;
  old = await readOwnCode(at("old-code"));
  if (old === null) return;
  const labels = old.signers.filter(isActive).map(holderLabel);
  at("left-behind").hidden = !old.signers.some(({ status }) => status === "pending");
  if (labels.length === 0) return;
  used = await usedKids();
  at("replaced").textContent = labels.join("; ");
  at("resuming").hidden = !isHalfReplaced(old.signers);
  askOwnCode(isHalfReplaced(old.signers));
  nameCode(labels.join("; "));
  tell("outcome", "");
  at("current-code").remove();
  at("replace").hidden = false;
  at("replace").focus();
});

async function replace() {
  if (!(await settle())) return;
  const remaining = (await findKeys(old.code, sayWaiting)).signers.filter(isActive);
  const chosen = await chosenCode(remaining.length);
  if (chosen === null || showFieldError(chosen.codeId === old.codeId ? [at("own-code-text"), words.same] : null)) return;
  tell("outcome", words.signing);
  let last = chosen.signers.at(-1);
  for (const signer of remaining) {
    last = chosen.free.shift();
    const kid = freeKid(officeOf(signer), postSlug(signer.kid), used);
    used.push(kid);
    await publishWith(signer)("key-rotated.v1", signer.authority, { kid: signer.kid, new_kid: kid, ...(await keyFields(last, kid)) });
  }
  if (last === undefined) {
    tell("outcome", words.overtaken, true);
    return;
  }
  const isSamePerson = (await keyState(root)).held.some(({ codeId }) => codeId === old.codeId);
  await forgetKey(root, old.codeId);
  const { shown } = await finishCode(chosen, last.spki, isSamePerson);
  at("next").href = `${words.desk}/${officeOf(shown)}`;
  at("next").hidden = false;
  tell("outcome", words.done);
}

onSubmit("replace", () => replace().catch((error) => tellFault("outcome", error)));
at("current-code").hidden = false;
at("ready").hidden = true;
