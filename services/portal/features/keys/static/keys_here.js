/** The page of this browser's keys: the unlocked key, and unlocking another. */

import { offerKeyFile, passphraseError } from "./key_file.js";
import { attendOpening, offerKeys } from "./key_opening.js";
import { at, onSubmit, registered, root, showFieldError, tell, tellFault, words } from "./key_parts.js";
import { changePassphrase, forgetKey, openStoredKey, storedKeyFile, watchKey } from "./keys.js";
import { offerReceipts } from "./receipt_export.js";
import { signOut } from "./signed_in.js";

const { keys: all, owners } = await registered();
const known = all.filter(({ status }) => status === "active");
const called = (source) => owners.find((one) => one.source === source)?.name ?? source;
const told = ({ kid, source }) => `${kid} – ${called(source)}`;

const offerOwnKeyFile = async (kid) => offerKeyFile(at("save"), kid, await storedKeyFile(root, kid));

/** Return to the page that sent the user here to unlock a key; only pages of this site qualify. */
function returnToForm() {
  const target = new URLSearchParams(location.search).get("ve") ?? "";
  if (target.startsWith("/") && !/^.[/\\\s]/.test(target)) location.assign(target);
  else at("open-title").focus();
}

function show({ open, kept }) {
  at("open").hidden = open === null;
  at("closed").hidden = open !== null;
  if (open !== null) {
    at("open-name").textContent = told(open);
    at("open-use").textContent = open.use === "prepare" ? words.prepares : "";
    at("back").href = `${words.desk}/${open.source.split("/")[2]}`;
    const signing = known.filter(({ source, use }) => source === open.source && use === "sign");
    at("alone").hidden = signing.length !== 1;
    at("invite").href = `${at("back").href}/moi`;
    at("invite").hidden = open.use === "prepare";
    offerOwnKeyFile(open.kid);
  }
  offerKeys(kept, told);
}

attendOpening({
  say: (text, wrong) => tell("outcome", text, wrong),
  opened: returnToForm,
});

onSubmit("change", async (fields) => {
  if (showFieldError(passphraseError(fields))) return;
  const open = await openStoredKey(root);
  if (open === null) return;
  try {
    await changePassphrase(root, open.kid, fields.current.value, fields.first.value);
  } catch (error) {
    tellFault("outcome", error, { passphrase: words.wrongPassphrase });
    return;
  }
  at("change").reset();
  await offerOwnKeyFile(open.kid);
  tell("outcome", words.changed);
});
at("close").addEventListener("click", async () => {
  await signOut();
  tell("outcome", words.closed);
});
at("forget").addEventListener("click", async () => {
  const kid = at("stored-kid").value;
  if (!confirm(words.forget.replace("{kid}", kid))) return;
  await forgetKey(root, kid);
  tell("outcome", words.forgotten);
});

await watchKey(root, show);
at("ready").hidden = true;
await offerReceipts();
