/** The form field for a unit's signing key, which uses a sign-in code, a chosen file, or the keys already unlocked in this browser. */

import { Fault } from "./faults.js";
import { allOpenAmong, listedKeys } from "./keys.js";
import { isSealed, readKeyFile } from "./pkcs8.js";
import { mark } from "./screens.js";
import { deriveKeys } from "./sign_in_code.js";
import { openKey } from "./signing.js";
import { at, inLanguage, made, WRONG } from "./words.js";

const passphraseInput = (field) => at(`${field}-words`);
const unitsOf = (keys) => [...new Set(keys.map(({ unit }) => unit))];

/** Set up the fields for a key, which a signed-in voter does not see. Return the set that receives the signed-in units. */
export function keyField(field, { keys: known }) {
  const code = made("input", { id: `${field}-code`, type: "password", inputmode: "numeric", autocomplete: "current-password", "aria-describedby": `${field}-wrong` });
  const codeLabel = made("label", { for: code.id }, inLanguage("Mã đăng nhập của anh chị", "Your sign-in code"));
  // Without this field, a password manager would store the voting code as the user's name.
  const user = made("input", { type: "text", autocomplete: "username", value: "Sổ thi đua", "aria-label": "Tên / Name", hidden: "" });
  const units = made("select", { id: `${field}-unit`, "aria-label": inLanguage("Đơn vị", "Unit"), hidden: "" });
  // Without its mark (for Chrome) and its own user name (for Firefox), the passphrase would be saved over the sign-in code.
  const otherUser = made("input", { type: "text", value: "Không phải mã đăng nhập", "aria-label": "Tên / Name", hidden: "" });
  const words = made("input", { id: `${field}-words`, type: "password", autocomplete: "one-time-code" });
  const label = made("label", { for: `${field}-words`, hidden: "" }, inLanguage("Câu mật khẩu của tệp khóa", "The file's passphrase"));
  words.hidden = true;
  at(field).parentElement.prepend(user, codeLabel, code);
  at(field).after(otherUser, label, words, units);
  for (const input of [code, words]) input.addEventListener("input", () => mark(field));
  at(field).addEventListener("change", async () => {
    mark(field);
    const [file] = at(field).files;
    const sealed = file !== undefined && isSealed(await file.text());
    for (const each of [label, words]) each.hidden = !sealed;
  });
  const signedIn = new Set();
  at(field).parentElement.hidden = true;
  allOpenAmong(known).then((keys) => keys.forEach(({ unit }) => signedIn.add(unit))).finally(() => {
    at(field).parentElement.hidden = signedIn.size > 0;
  });
  return signedIn;
}

/**
 * Return the chosen key if it is registered and belongs to `unit` (any unit if omitted).
 *
 * Otherwise show an error, focus the field to correct and return null. `stranger` is the message for another unit's key.
 */
export async function chosenKey(field, setup, unit, stranger) {
  const wrong = (words, place = at(field)) => {
    // Her sign-in may have ended since the page was loaded.
    at(field).parentElement.hidden = false;
    mark(field, words);
    place.focus();
    return null;
  };
  const [file] = at(field).files;
  const code = at(`${field}-code`);
  try {
    const keys = await offeredKeys(field, setup);
    if (keys.length === 0) return wrong(code.value === "" ? WRONG.noKey : WRONG.signInUnknown, code);
    const wanted = unit ?? chosenUnit(at(`${field}-unit`), unitsOf(keys), setup.roll);
    if (wanted === "") return wrong(WRONG.whichUnit, at(`${field}-unit`));
    const key = keys.find((each) => each.unit === wanted);
    if (key === undefined) return wrong(stranger, file === undefined ? code : at(field));
    mark(field);
    passphraseInput(field).value = "";
    return key;
  } catch (error) {
    if (!(error instanceof Fault)) throw error;
    if (error.path === "code") return wrong(WRONG.signInCode, code);
    if (error.path === "code-group") return wrong(WRONG.signInGroup(error.given), code);
    return error.path === "passphrase" ? wrong(WRONG.passphrase, passphraseInput(field)) : wrong(WRONG.key);
  }
}

/** Return the keys on the roll that the file holds, or else the code, or else this browser. */
async function offeredKeys(field, { keys: known, root }) {
  const [file] = at(field).files;
  if (file !== undefined) return [await openKey(await readKeyFile(await file.text(), passphraseInput(field).value), known)];
  const code = at(`${field}-code`).value;
  return code === "" ? allOpenAmong(known) : listedKeys(await deriveKeys(code, root), known);
}

/** Return the only unit or the selected one; otherwise offer them in `select` and return "". */
function chosenUnit(select, units, roll) {
  if (units.length === 1) return units[0];
  if (units.includes(select.value)) return select.value;
  select.replaceChildren(new Option("", ""), ...units.map((unit) => new Option(roll.get(unit).name, unit)));
  select.hidden = false;
  return "";
}
