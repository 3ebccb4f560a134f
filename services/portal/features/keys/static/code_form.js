/** The part of a form that decides which code gets a new key: a new one, which must be saved first, or the user's own. */

import { findKeys, registrationsOf, signInWithCode } from "./code_keys.js";
import { possession } from "./key_line.js";
import { at, origin, showFieldError, tell } from "./key_parts.js";
import { SHORTEST } from "./keys.js";
import { readOwnCode, sayWaiting } from "./own_code.js";
import { momentOf } from "./problems.js";
import { newCode } from "./sign_in_code.js";

const POLL_MS = 500;
/** Marks a code that was saved in this tab and never sent. The code itself is not stored, so a reload loses it. */
const UNSENT = `thidua/unsent-code${location.pathname}`;
const words = at("code-form").dataset;
const code = newCode();
let isSaved = false;

const usesNewCode = () => !at("new-code").hidden;

/** Show the field for the user's own code, or else the new code. */
export function askOwnCode(isOwn) {
  at("own-code").hidden = !isOwn;
  at("new-code").hidden = isOwn;
}

/** Name the code's holder on its sheet, in its file and for a password manager. */
export function nameCode(holder) {
  // The time tells two files apart, and keeps a password manager from overwriting a code that is still needed.
  const now = new Date();
  at("code-holder").textContent = `${holder}, ${momentOf(now)}`;
  at("save-code").download = `ma-dang-nhap-${Math.floor(now / 1000)}.txt`;
  const lines = [...at("code-sheet").children].map((line) => line.textContent.trim());
  at("save-code").href = URL.createObjectURL(new Blob(["\ufeff", lines.join("\r\n\r\n"), "\r\n"], { type: "text/plain;charset=utf-8" }));
}

function markSaved(message = "") {
  isSaved = true;
  sessionStorage.setItem(UNSENT, "1");
  Object.assign(at("code-saved"), { textContent: message, className: "" });
}

function newCodeError() {
  if (!isSaved) return [at("save-code"), words.unsaved];
  const { length } = at("device-words").value.normalize("NFC");
  return length > 0 && length < SHORTEST ? [at("device-words"), words.short] : null;
}

/** Return the chosen code as `findKeys` does, with at least `count` free keys; otherwise show why not and return null. */
export async function chosenCode(count) {
  if (usesNewCode()) {
    const error = newCodeError();
    // On a phone, the page's own message is out of sight.
    Object.assign(at("code-saved"), { textContent: error?.[1] ?? "", className: "fault" });
    if (showFieldError(error)) return null;
    // From here on the code may get a key, even if the answer is lost.
    sessionStorage.removeItem(UNSENT);
    return findKeys(code, sayWaiting);
  }
  const found = await readOwnCode(at("own-code-text"));
  if (found === null || found.free.length >= count) return found;
  askOwnCode(false);
  tell("outcome", words.spent, true);
  return null;
}

/** Return the fields with which an event registers a derived key as `kid`. */
export const keyFields = async (key, kid) => ({ alg: key.alg, spki: key.spki, proof: await possession(origin, { ...key, kid }) });

/** Offer the new code for saving. Until it has a key, the fields stay empty, because a manager would save a code that opens nothing. */
function offerToPasswordManager() {
  const id = at("code-holder").textContent;
  at("code-user").value = id;
  at("code-password").value = code;
  // Chrome may ignore a password field that a script has filled.
  if (globalThis.PasswordCredential) navigator.credentials.store(new globalThis.PasswordCredential({ id, password: code })).catch(() => {});
}

/** Wait until the pages, which lag behind the log, know the key `spki`; then sign in with its code and clear the form. */
export async function finishCode(chosen, spki, isSamePerson) {
  while ((await registrationsOf(spki, sayWaiting)).length === 0) await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  const found = await findKeys(chosen.code, sayWaiting);
  const isNew = chosen.code === code;
  await signInWithCode(found, { passphrase: isNew ? at("device-words").value : "", isSamePerson });
  if (isNew) offerToPasswordManager();
  sessionStorage.removeItem(UNSENT);
  URL.revokeObjectURL(at("save-code").href);
  at("code-form").closest("form").hidden = true;
  at("code-form").remove();
  return found;
}

at("void-code").hidden = sessionStorage.getItem(UNSENT) === null;
at("code-text").textContent = code.replaceAll("-", " ");
at("code-address").textContent = `${location.origin}/ban-lam-viec/khoa`;
at("save-code").addEventListener("click", () => markSaved());
at("print-code").addEventListener("click", () => print());
addEventListener("beforeprint", () => {
  if (at("new-code")?.offsetParent) markSaved();
});
at("code-text").addEventListener("copy", () => markSaved(words.copied));
at("copy-code").addEventListener("click", async () => {
  getSelection().selectAllChildren(at("code-text"));
  try {
    await navigator.clipboard.writeText(code);
    markSaved(words.copied);
  } catch {
    // The browser denies clipboard access, so the code stays selected for copying by hand.
    at("code-saved").textContent = words.selected;
  }
});
at("use-own-code").addEventListener("click", () => {
  askOwnCode(true);
  at("own-code-text").focus();
});
at("use-new-code").addEventListener("click", () => {
  askOwnCode(false);
  at("save-code").focus();
});
at("device-words").form.addEventListener("submit", (event) => {
  event.preventDefault();
  at("code-form").closest("form").querySelector("[type=submit]").click();
});
