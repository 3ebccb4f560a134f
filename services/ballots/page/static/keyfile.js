/** The form field for a unit's signing key, which uses a sign-in code, a chosen file, or the keys already unlocked in this browser. */

import { Fault } from "./faults.js";
import { allOpenAmong, listedKeys } from "./keys.js";
import { isSealed, readKeyFile } from "./pkcs8.js";
import { mark } from "./screens.js";
import { deriveKeys } from "./sign_in_code.js";
import { openKey } from "./signing.js";
import { at, both, made, tell, WRONG } from "./words.js";

const passphraseInput = (field) => at(`${field}-words`);
const unitsOf = (keys) => [...new Set(keys.map(({ unit }) => unit))];

/** Set up a key file field, which shows any unlocked key and asks for a passphrase if the file is encrypted. */
export function keyField(field, { keys: known, roll }) {
  const code = made("input", { id: `${field}-code`, type: "password", inputmode: "numeric", autocomplete: "current-password", "aria-describedby": `${field}-wrong` });
  const codeLabel = made("label", { for: code.id }, ...both("Mã đăng nhập của anh chị", "Your sign-in code"));
  // Without this field, a password manager would store the voting code as the user's name.
  const user = made("input", { type: "text", autocomplete: "username", value: "Sổ thi đua", "aria-label": "Tên / Name", hidden: "" });
  const units = made("select", { id: `${field}-unit`, "aria-label": "Đơn vị / Unit", hidden: "" });
  const open = made("span", { class: "hint", role: "status" });
  // Without its mark (for Chrome) and its own user name (for Firefox), the passphrase would be saved over the sign-in code.
  const otherUser = made("input", { type: "text", value: "Không phải mã đăng nhập", "aria-label": "Tên / Name", hidden: "" });
  const words = made("input", { id: `${field}-words`, type: "password", autocomplete: "one-time-code" });
  const label = made("label", { for: `${field}-words`, hidden: "" }, ...both("Câu mật khẩu của tệp khóa", "The file's passphrase"));
  words.hidden = true;
  at(field).parentElement.prepend(open, user, codeLabel, code);
  at(field).after(otherUser, label, words, units);
  for (const input of [code, words]) input.addEventListener("input", () => mark(field));
  at(field).addEventListener("change", async () => {
    mark(field);
    const [file] = at(field).files;
    const sealed = file !== undefined && isSealed(await file.text());
    for (const each of [label, words]) each.hidden = !sealed;
  });
  const look = async () => {
    const names = unitsOf(await allOpenAmong(known)).map((unit) => roll.get(unit).name).join("; ");
    tell(open, ...(names === "" ? [] : [`Đã đăng nhập: ${names}. Không cần mã đăng nhập hay tệp.`, "You are signed in; no sign-in code or file is needed."]));
  };
  addEventListener("focus", look);
  look();
}

/**
 * Return the chosen key if it is registered and belongs to `unit` (any unit if omitted).
 *
 * Otherwise show an error, focus the field to correct and return null. `stranger` is the message for another unit's key.
 */
export async function chosenKey(field, setup, unit, stranger) {
  const wrong = (words, place = at(field)) => {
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
