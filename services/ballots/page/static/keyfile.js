/** The form field for a unit's signing key, which uses a chosen file or the key already unlocked in this browser. */

import { Fault } from "./faults.js";
import { openAmong } from "./keys.js";
import { isSealed, readKeyFile } from "./pkcs8.js";
import { mark } from "./screens.js";
import { openKey } from "./signing.js";
import { at, both, made, tell, WRONG } from "./words.js";

const passphraseInput = (field) => at(`${field}-words`);

/** Set up a key file field, which shows any unlocked key and asks for a passphrase if the file is encrypted. */
export function keyField(field, known) {
  const open = made("span", { class: "hint", role: "status" });
  const words = made("input", { id: `${field}-words`, type: "password", autocomplete: "current-password" });
  const label = made("label", { for: `${field}-words`, hidden: "" }, ...both("Câu mật khẩu của tệp khóa", "The file's passphrase"));
  words.hidden = true;
  at(field).before(open);
  at(field).after(label, words);
  words.addEventListener("input", () => mark(field));
  at(field).addEventListener("change", async () => {
    mark(field);
    const [file] = at(field).files;
    const sealed = file !== undefined && isSealed(await file.text());
    for (const each of [label, words]) each.hidden = !sealed;
  });
  const look = async () => {
    const key = await openAmong(known);
    tell(open, ...(key === null ? [] : [`Đang mở khóa ${key.kid}: không cần chọn tệp.`, "This key is unlocked; no file is needed."]));
  };
  addEventListener("focus", look);
  look();
}

/**
 * Return the chosen key if it is registered and belongs to `unit` (any unit if omitted).
 *
 * Otherwise show an error, focus the field to correct and return null. `stranger` is the message for another unit's key.
 */
export async function chosenKey(field, known, unit, stranger) {
  const wrong = (words, place = at(field)) => {
    mark(field, words);
    place.focus();
    return null;
  };
  const [file] = at(field).files;
  try {
    const key = file === undefined ? await openAmong(known) : await loadKeyFile(file, passphraseInput(field).value, known);
    if (key === null) return wrong(WRONG.noKey);
    if (unit !== undefined && key.unit !== unit) return wrong(stranger);
    mark(field);
    passphraseInput(field).value = "";
    return key;
  } catch (error) {
    if (!(error instanceof Fault)) throw error;
    return error.path === "passphrase" ? wrong(WRONG.passphrase, passphraseInput(field)) : wrong(WRONG.key);
  }
}

async function loadKeyFile(file, passphrase, known) {
  return openKey(await readKeyFile(await file.text(), passphrase), known);
}
