/** Signing in on any page that signs: with a code, with this browser's stored copy, or with a key file. */

import { storedCode } from "./code_copies.js";
import { findKeys, registrationsOf, signInWithCode, typingError, whyUseless } from "./code_keys.js";
import { offerDemoKeys } from "./demo_sign_in.js";
import { showFailure, UNANSWERED } from "./following.js";
import { checkCode } from "./key_line.js";
import { holderLabel } from "./key_names.js";
import { isActive, isAlive, keyState, officeOf, openKeyFile, openStoredKey, SHORTEST, watchKey } from "./keys.js";
import { isSealed } from "./pkcs8.js";
import { sentences } from "./problems.js";
import { codeIn, looksLikeCode } from "./sign_in_code.js";
import { office, origin, refreshSignIn, root, signIn, signOut } from "./signed_in.js";

const CONFIRMATION_POLL_MS = 5000;
const TYPED_GROUP = /[^\s\p{Pd}\p{Cf}.,]{1,6}/gu;
const at = (id) => document.getElementById(id);
const element = (name, given) => Object.assign(document.createElement(name), given);
const isShort = (passphrase) => passphrase.normalize("NFC").length < SHORTEST;

/** Return whether a key belongs to the office whose desk is open; on other pages, every key does. */
export const isOfThisDesk = (key) => key !== null && (office === "" || officeOf(key) === office);

function offerCopies(kept) {
  // A code may have gained this office's key on another device.
  const copies = kept.filter((copy) => isAlive(copy.shown ?? {}) && (copy.codeId ? copy.shown : isOfThisDesk(copy)));
  const chosen = at("stored-kid").value;
  const label = (copy) => holderLabel(copy.shown ?? copy) + (copy.codeId ? "" : ` (${at("closed").dataset.file})`);
  at("stored-kid").replaceChildren(...copies.map((copy) => new Option(label(copy), copy.kid, false, copy.kid === chosen)));
  at("stored").hidden = copies.length === 0;
}

async function showUnconfirmed(held) {
  const notices = await Promise.all(held.filter(({ status }) => status === "pending").map(async (key) => {
    const code = await checkCode({ ...key, origin, owner: key.source });
    const { text, close } = at("unconfirmed").dataset;
    const notice = element("div", { className: "notice info" });
    notice.append(element("p", { textContent: `${holderLabel(key)}: ${text}` }), element("p", { className: "check-code", textContent: code }));
    // The key starts to work in this browser once it is confirmed, so its holder must be able to leave first.
    if (!held.some(isActive)) notice.append(element("button", { type: "button", textContent: close, onclick: signOut }));
    return notice;
  }));
  at("unconfirmed").replaceChildren(...notices);
}

/**
 * Set up the sign-in forms. `say(text, isWrong)` shows a message, and `opened` is called once a key is unlocked
 * and, in a members-only installation, the session has begun. The result resolves once the keys' statuses are current.
 */
export function attendOpening({ say, opened }) {
  const words = at("closed").dataset;

  const attend = (id, work) =>
    at(id).addEventListener("submit", async (event) => {
      event.preventDefault();
      const button = at(id).querySelector("[type=submit]");
      if (button.disabled) return;
      button.disabled = true;
      say("");
      try {
        const wrong = await work();
        if (wrong) return say(wrong, true);
        for (const form of at("closed").querySelectorAll("form")) form.reset();
        showFilePassphrase();
        showCodeGroups();
        await signIn();
        if ((await keyState(root)).open === null) at("unconfirmed").focus();
        else await opened();
      } catch (error) {
        // Treat an unreadable file, such as one on a removed USB stick, as an invalid key.
        const isBadFile = id === "file" && (error instanceof DOMException || error.path === "key");
        say(isBadFile ? words.noKey : typingError(error) ?? sentences(error), true);
      } finally {
        button.disabled = false;
      }
    });

  async function useCode(code, passphrase = "") {
    if (passphrase !== "" && isShort(passphrase)) return words.short;
    const found = await findKeys(code, say);
    return whyUseless(found) || signInWithCode(found, { passphrase });
  }

  /** Return the reason why the log would refuse a key file's signatures, if there is one. */
  function useless(key) {
    if (key === undefined || key.status === "pending") return words.unregistered;
    return isActive(key) ? "" : words.ended;
  }

  attend("by-code", () => useCode(at("sign-in-code").value, at("code-words").value));

  attend("stored", async () => {
    const kid = at("stored-kid").value;
    const passphrase = at("stored-words").value;
    const copy = (await keyState(root)).kept.find((key) => key.kid === kid);
    // A password manager may fill this field with the code.
    if (copy?.codeId) return useCode(looksLikeCode(passphrase) ? passphrase : await storedCode(root, [kid], passphrase));
    const wrong = useless((await registrationsOf(copy?.spki, say)).find((key) => key.kid === kid));
    if (wrong) return wrong;
    await openStoredKey(root, { kid, passphrase });
    await refreshSignIn();
    return "";
  });

  attend("file", async () => {
    const [chosen] = at("file-key").files;
    if (chosen === undefined) return words.noFile;
    const pem = await chosen.text();
    const passphrase = at("file-words").value;
    // The stored copy is only as secure as its passphrase.
    if (!isSealed(pem) && isShort(passphrase)) return words.setWords;
    if (passphrase === "") return words.noWords;
    let registrations = [];
    try {
      await openKeyFile(root, pem, passphrase, async (spki) => {
        registrations = await registrationsOf(spki, say);
        return registrations.filter(isActive);
      });
    } catch (error) {
      if (error.expected === "a registered key") return useless(registrations[0]);
      throw error;
    }
    return "";
  });

  attendFields();
  offerDemoKeys(at("demo-keys"), { say, opened });
  watchKey(root, ({ open, held, kept }) => {
    at("demo-keys").hidden = isOfThisDesk(open);
    offerCopies(kept);
    showUnconfirmed(held);
  });
  setInterval(async () => {
    if (!at("unconfirmed").hasChildNodes()) return;
    if (await refreshSignIn()) showFailure(null);
    else showFailure(UNANSWERED);
  }, CONFIRMATION_POLL_MS);
  return refreshSignIn();
}

function showFilePassphrase() {
  const hasFile = at("file-key").files.length > 0;
  for (const part of at("file").querySelectorAll("[data-needs-file]")) part.hidden = !hasFile;
  // Firefox restores the chosen file when the page is reloaded.
  if (hasFile) at("by-file").open = true;
}

/** Sign in with the chosen file if it is that of a code, which needs no passphrase. */
async function useSavedCode({ target }) {
  const text = (await target.files[0]?.text().catch(() => "")) ?? "";
  if (!looksLikeCode(text)) return;
  at("file").reset();
  showFilePassphrase();
  at("sign-in-code").value = codeIn(text);
  at("by-code").querySelector("[type=submit]").click();
}

/** Show the code below its field. The field stays a password, because browsers write text fields to disk to restore their tabs. */
function showCodeGroups() {
  const input = at("sign-in-code");
  const groups = at("show-code").checked ? [...input.value.matchAll(TYPED_GROUP)] : [];
  at("shown-code").hidden = !at("show-code").checked;
  at("code-groups").replaceChildren(...groups.map(({ 0: digits, index }) => {
    const select = () => {
      input.focus();
      input.setSelectionRange(index, index + digits.length);
    };
    return element("button", { type: "button", textContent: digits, onclick: select });
  }));
}

function attendFields() {
  at("file-key").addEventListener("change", showFilePassphrase);
  at("file-key").addEventListener("change", useSavedCode);
  // A password manager must get the code alone.
  at("sign-in-code").addEventListener("input", ({ target }) => {
    const code = codeIn(target.value);
    if (code !== target.value) target.value = code;
  });
  showFilePassphrase();
  at("by-code").addEventListener("input", showCodeGroups);
  showCodeGroups();
  at("code-words").form.addEventListener("submit", (event) => {
    event.preventDefault();
    at("by-code").querySelector("[type=submit]").click();
  });
}
