/** The two ways to unlock a key on any signing page: from this browser's stored copy or from the key file. */

import { askUntilAnswered } from "./asking.js";
import { keyState, openKeyFile, openStoredKey, SHORTEST } from "./keys.js";
import { isSealed } from "./pkcs8.js";
import { sentences } from "./problems.js";
import { signIn } from "./signed_in.js";

const at = (id) => document.getElementById(id);

/** List the stored keys in `kept`, labelled by `called`; if there are none, ask for a key file. */
export function offerKeys(kept, called) {
  at("stored").hidden = kept.length === 0;
  at("no-key").hidden = kept.length > 0;
  if (kept.length === 0) at("by-file").open = true;
  const options = kept.map((one) => Object.assign(document.createElement("option"), { value: one.kid, textContent: called(one) }));
  at("stored-kid").replaceChildren(...options);
}

/**
 * Set up both unlock forms. `say(text, isWrong)` shows a message, and `opened` is called once a key is unlocked
 * and, in a members-only installation, the user is signed in.
 */
export function attendOpening({ say, opened }) {
  const { root, lookup, ...words } = at("closed").dataset;
  const registrations = async (spki) => (await askUntilAnswered(`${lookup}/${spki}`, say)).keys;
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
        else await signIn().then(opened);
      } catch (error) {
        // Treat an unreadable file, such as one on a removed USB stick, as an invalid key.
        const path = error instanceof DOMException ? "key" : error.path;
        say(faults[path] ?? sentences(error), true);
      } finally {
        button.disabled = false;
      }
    });

  /** Return the reason why the log would refuse this key's signatures, if there is one. */
  const useless = (key) => (key === undefined ? words.unregistered : key.status === "active" ? "" : words.ended);

  attend("stored", async ({ "stored-kid": kid, "stored-words": typed }) => {
    const copy = (await keyState(root)).kept.find((key) => key.kid === kid.value);
    const wrong = useless((await registrations(copy?.spki)).find((key) => key.kid === kid.value));
    if (wrong) return wrong;
    await openStoredKey(root, { kid: kid.value, passphrase: typed.value });
    typed.value = "";
    return "";
  });

  attend("file", async ({ "file-key": file, "file-words": typed }) => {
    const [chosen] = file.files;
    if (chosen === undefined) return words.noFile;
    const pem = await chosen.text();
    // The stored copy is only as secure as its passphrase.
    if (!isSealed(pem) && typed.value.normalize("NFC").length < SHORTEST) return words.setWords;
    if (typed.value === "") return words.noWords;
    const known = async (spki) => (await registrations(spki)).filter((key) => useless(key) === "");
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
