/** The page of this browser's keys: who is signed in, and signing in. */

import { keepCode } from "./code_copies.js";
import { offerKeyFile, passphraseError } from "./key_file.js";
import { holderLabel } from "./key_names.js";
import { showOffers } from "./key_offers.js";
import { attendOpening } from "./key_opening.js";
import { at, onSubmit, registered, root, showFieldError, tell, tellFault, words } from "./key_parts.js";
import { changePassphrase, forgetKey, isActive, officeOf, openStoredKey, storedKeyFile, watchKey } from "./keys.js";
import { readOwnCode } from "./own_code.js";
import { offerReceipts } from "./receipt_export.js";
import { signOut } from "./signed_in.js";

const known = (await registered()).keys.filter(isActive);

async function offerOwnKeyFile({ kid, codeId }) {
  const pem = await storedKeyFile(root, kid);
  at("save").hidden = pem === undefined;
  at("passphrase").hidden = pem === undefined && codeId === undefined;
  if (pem !== undefined) offerKeyFile(at("save"), kid, pem);
}

function deskLink(key) {
  const item = document.createElement("li");
  item.append(Object.assign(document.createElement("a"), { href: `${words.desk}/${officeOf(key)}`, textContent: holderLabel(key) }));
  return item;
}

/** Return to the page that sent the user here to unlock a key; only pages of this site qualify. */
function returnToForm() {
  const target = new URLSearchParams(location.search).get("ve") ?? "";
  if (target.startsWith("/") && !/^.[/\\\s]/.test(target)) location.assign(target);
  else at("open-title").focus();
}

function show({ open, held }) {
  at("open").hidden = open === null;
  at("closed").hidden = open !== null;
  if (open !== null) {
    at("open-name").textContent = holderLabel(open);
    at("other-offices").replaceChildren(...held.filter((key) => isActive(key) && key.source !== open.source).map(deskLink));
    at("replace-code").hidden = open.codeId === undefined;
    at("current").labels[0].textContent = open.codeId ? words.codeOrPassphrase : words.passphrase;
    at("open-use").textContent = open.use === "prepare" ? words.prepares : "";
    at("back").href = `${words.desk}/${open.source.split("/")[2]}`;
    const signing = known.filter(({ source, use }) => source === open.source && use === "sign");
    at("alone").hidden = signing.length !== 1;
    at("invite").href = `${at("back").href}/moi`;
    at("invite").hidden = open.use === "prepare";
    offerOwnKeyFile(open);
  }
  showOffers({ held });
}

attendOpening({
  say: (text, wrong) => tell("outcome", text, wrong),
  opened: returnToForm,
});

onSubmit("change", async (fields) => {
  if (showFieldError(passphraseError(fields))) return;
  const open = await openStoredKey(root);
  if (open === null) return;
  if (open.codeId) {
    const found = await readOwnCode(fields.current);
    if (found === null) return;
    await keepCode(root, found, fields.first.value);
    at("change").reset();
    tell("outcome", words.kept);
    return;
  }
  try {
    await changePassphrase(root, open.kid, fields.current.value, fields.first.value);
  } catch (error) {
    tellFault("outcome", error, { passphrase: words.wrongPassphrase });
    return;
  }
  at("change").reset();
  await offerOwnKeyFile(open);
  tell("outcome", words.changed);
});
at("close").addEventListener("click", async () => {
  await signOut();
  tell("outcome", words.closed);
});
at("forget").addEventListener("click", async () => {
  const kid = at("stored-kid").value;
  if (!confirm(words.forget.replace("{name}", at("stored-kid").selectedOptions[0].text))) return;
  await forgetKey(root, kid);
  tell("outcome", words.forgotten);
});

await watchKey(root, show);
at("ready").hidden = true;
await offerReceipts();
