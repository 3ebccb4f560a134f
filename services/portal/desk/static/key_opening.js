/** The two ways to open a key, wherever somebody is to sign: the copy that this browser keeps, or its file. */

import { openKeyFile, openStoredKey, SHORTEST } from "./keys.js";
import { isSealed } from "./pkcs8.js";
import { sentences } from "./problems.js";

const at = (id) => document.getElementById(id);

/** Offers the copies in `kept`, by what `called` makes of each; without any, a file is asked for. */
export function offerKeys(kept, called) {
  at("stored").hidden = kept.length === 0;
  at("no-key").hidden = kept.length > 0;
  if (kept.length === 0) at("by-file").open = true;
  const options = kept.map((one) => Object.assign(document.createElement("option"), { value: one.kid, textContent: called(one) }));
  at("stored-kid").replaceChildren(...options);
}

/**
 * Attends both forms. `registered` gives every key of the log, `say(text, isWrong)` tells what is wrong, and `opened` is
 * called when a key is open.
 */
export function attendOpening({ registered, say, opened }) {
  const { root, ...words } = at("closed").dataset;
  const faults = { passphrase: words.wrongPassphrase, key: words.noKey };

  const attend = (id, work) =>
    at(id).addEventListener("submit", async (event) => {
      event.preventDefault();
      const button = at(id).querySelector("[type=submit]");
      if (button.disabled) return;
      button.disabled = true;
      say("");
      try {
        const wrong = await work(at(id).elements);
        if (wrong) say(wrong, true);
        else opened();
      } catch (error) {
        // A file that cannot be read, since its stick is gone, is none.
        const path = error instanceof DOMException ? "key" : error.path;
        say(faults[path] ?? sentences(error), true);
      } finally {
        button.disabled = false;
      }
    });

  /** Why the log would not take what a key signs, if it would not. */
  const useless = (key) => (key === undefined ? words.unregistered : key.status === "active" ? "" : words.ended);

  attend("stored", async ({ "stored-kid": kid, "stored-words": typed }) => {
    const wrong = useless((await registered()).find((one) => one.kid === kid.value));
    if (wrong) return wrong;
    await openStoredKey(root, { kid: kid.value, passphrase: typed.value });
    typed.value = "";
    return "";
  });

  attend("file", async ({ "file-key": file, "file-words": typed }) => {
    const [chosen] = file.files;
    if (chosen === undefined) return words.noFile;
    const pem = await chosen.text();
    // The copy that this browser keeps is as safe as its passphrase.
    if (!isSealed(pem) && typed.value.normalize("NFC").length < SHORTEST) return words.setWords;
    if (typed.value === "") return words.noWords;
    const known = (await registered()).filter((one) => useless(one) === "");
    try {
      await openKeyFile(root, pem, typed.value, known);
    } catch (error) {
      if (error.expected === "a registered key") return words.unregistered;
      throw error;
    }
    at("file").reset();
    return "";
  });
}
