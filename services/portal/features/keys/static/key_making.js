/** Key creation: the key is generated locally, saved as a passphrase-protected file and printed on a registration slip. */

import { offerKeyFile, passphraseError } from "./key_file.js";
import { checkCode, lineOf, possession } from "./key_line.js";
import { freeKid, slugOf } from "./key_names.js";
import { at, onSubmit, origin, registered, root, showFieldError, tell, words } from "./key_parts.js";
import { keepCopy, keyState } from "./keys.js";
import "./picker.js";
import { sealKeyFile } from "./pkcs8.js";
import { makeKey, openKey } from "./signing.js";

const { keys, owners } = await registered();
const form = at("make");
const code = () => form.elements.owner.value.split("/")[2] ?? "";

const last = JSON.parse(localStorage.getItem("thidua/desk") ?? "null");
if (last !== null) {
  const own = owners.find(({ source }) => source.endsWith(`/${last.code}`));
  const select = form.elements.owner;
  if (own && select.value === "") {
    // A picker lists only the matches of its search.
    if (![...select.options].some(({ value }) => value === own.source)) select.append(new Option(own.name, own.source));
    select.value = own.source;
  }
}

/** Return the form's first error as `[control, message]`, or null. */
function firstError(fields) {
  if (fields.owner.value === "") return [fields.owner, words.noOwner];
  return slugOf(fields.name.value) === "" ? [fields.name, words.badName] : passphraseError(fields);
}

/** Return the name of the party that registers the key. */
function registrar(source) {
  const signing = keys.filter((one) => one.source === source && one.use === "sign" && one.status === "active");
  const own = signing.filter(({ kid }) => !kid.endsWith("/root"));
  if (own.length > 0) return words.byOwn.replace("{kids}", own.map(({ kid }) => kid).join(", "));
  if (source.startsWith("/authorities/")) return words.byOperator;
  const { authority } = owners.find((one) => one.source === source);
  return words.byAuthority.replace("{name}", owners.find((one) => one.source === `/authorities/${authority}`).name);
}

onSubmit("make", async (fields) => {
  if (showFieldError(firstError(fields))) return;
  tell("outcome", words.making);
  const owner = fields.owner.value;
  const kid = freeKid(code(), fields.name.value, [...keys, ...(await keyState(root)).kept].map((key) => key.kid));
  const { raw, alg, spki } = await makeKey();
  const pem = await sealKeyFile(raw, fields.first.value);
  const signer = await openKey(raw, [{ kid, alg, spki }]);
  raw.fill(0);
  const asked = { origin, owner, kid, use: fields.use.value, alg, spki, proof: await possession(origin, signer) };
  await keepCopy(root, { ...asked, source: owner }, pem);
  await tellSlip(asked, pem);
  form.reset();
  form.hidden = true;
});

async function tellSlip(asked, pem) {
  tell("outcome", "");
  const { name } = owners.find(({ source }) => source === asked.owner);
  at("slip-owner").textContent = name;
  at("slip-kid").textContent = asked.kid;
  at("slip-use").textContent = asked.use === "sign" ? words.signs : words.prepares;
  at("slip-code").textContent = await checkCode(asked);
  at("slip-line").textContent = lineOf(asked);
  at("slip-who").textContent = registrar(asked.owner);
  offerKeyFile(at("save"), asked.kid, pem);
  at("slip").hidden = false;
  at("slip-title").focus();
}

at("copy").addEventListener("click", async () => {
  getSelection().selectAllChildren(at("slip-line"));
  try {
    await navigator.clipboard.writeText(at("slip-line").textContent);
    at("copied").textContent = words.copied;
  } catch {
    // The browser denies clipboard access, so the line is only selected.
    at("copied").textContent = words.selected;
  }
});
at("print").addEventListener("click", () => print());
at("ready").hidden = true;
