/** Choosing a key file's passphrase, and saving the file. */

import { words } from "./key_parts.js";
import { SHORTEST } from "./keys.js";

/** Return `[control, message]` if the new passphrase in the controls `first` and `second` is unusable, otherwise null. */
export function passphraseError({ first, second }) {
  if (first.value.normalize("NFC").length < SHORTEST) return [first, words.short];
  return first.value === second.value ? null : [second, words.differ];
}

/** Make a link download the encrypted key file. */
export function offerKeyFile(link, kid, pem) {
  link.href = URL.createObjectURL(new Blob([pem], { type: "application/x-pem-file" }));
  link.download = `khoa-${kid.replaceAll("/", "-")}.pem`;
}
