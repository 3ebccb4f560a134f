/** Asking a person for her code again. The browser holds only its keys, so whoever finds it signed in cannot take the code. */

import { storedCode } from "./code_copies.js";
import { findKeys, typingError, whyUseless } from "./code_keys.js";
import { root, showFieldError, tell } from "./key_parts.js";
import { isAlive, keyState } from "./keys.js";
import { looksLikeCode } from "./sign_in_code.js";

export const sayWaiting = (text) => tell("outcome", text, text !== "");

// A password manager may fill in the code, but must not save what is typed: a passphrase, or a code that is being replaced.
for (const input of document.querySelectorAll("[data-fill-only]")) {
  const mark = () => input.setAttribute("autocomplete", input.value === "" ? "current-password" : "one-time-code");
  input.addEventListener("input", mark);
  mark();
}

/** Return the ids of the stored codes that may be the user's: if she signed in with codes, only those. */
async function ownCopies() {
  const { held, kept } = await keyState(root);
  const own = held.map(({ codeId }) => codeId).filter(Boolean);
  const stored = kept.filter(({ codeId, shown }) => codeId && isAlive(shown ?? {})).map(({ codeId }) => codeId);
  return own.length === 0 ? stored : stored.filter((codeId) => own.includes(codeId));
}

/** Return the result of `findKeys` for the code or passphrase in `input`; otherwise show the error and return null. */
export async function readOwnCode(input) {
  try {
    const copies = await ownCopies();
    const isCode = copies.length === 0 || looksLikeCode(input.value);
    const found = await findKeys(isCode ? input.value : await storedCode(root, copies, input.value), sayWaiting);
    const reason = whyUseless(found);
    return showFieldError(reason ? [input, reason] : null) ? null : found;
  } catch (error) {
    if (typingError(error) === undefined) throw error;
    showFieldError([input, typingError(error)]);
    return null;
  }
}
