/** The keys that the log has for a sign-in code, and signing in with them. */

import { askUntilAnswered } from "./asking.js";
import { keepCode } from "./code_copies.js";
import { holdKeys, isAlive, listedKeys } from "./keys.js";
import { deriveKeys } from "./sign_in_code.js";
import { lookUpKey, root, signIn } from "./signed_in.js";

const english = document.documentElement.lang === "en";
const t = (vi, en) => (english ? en : vi);

/** Return a public key's registrations, retrying while the server is away; `say` receives the reason for waiting. */
export const registrationsOf = (spki, say) => lookUpKey(spki, (address) => askUntilAnswered(address, say));

/**
 * Derive a code's `keys` and look them up. Throws a Fault if the code is mistyped.
 *
 * `signers` are the keys that the log knows, whatever their status, and `free` are those that may be registered next.
 */
export async function findKeys(code, say) {
  const keys = await deriveKeys(code, root);
  const codeId = `code:${keys[0].spki}`;
  const registrations = (await Promise.all(keys.map(({ spki }) => registrationsOf(spki, say)))).flat();
  const signers = listedKeys(keys, registrations).map((signer) => ({ ...signer, codeId }));
  // Whoever stole the code of a revoked or replaced key could derive every further key.
  const isSpent = signers.some(({ status }) => status === "revoked" || status === "rotated");
  const last = keys.findIndex(({ spki }) => spki === signers.at(-1)?.spki);
  return { code, codeId, keys, signers, shown: registrations.find(isAlive), free: isSpent ? [] : keys.slice(last + 1) };
}

/** Return why a result of `findKeys` opens nothing, or "" if it has a key. */
export function whyUseless({ signers }) {
  if (signers.some(isAlive)) return "";
  if (signers.length === 0) {
    return t(
      "Mã vừa nhập không thuộc sổ này. Hãy xem lại địa chỉ ghi cùng mã, hoặc đề nghị gửi giấy mời mới.",
      "That code does not belong to this ledger. Check the address that is noted with the code, or ask for a new invitation.",
    );
  }
  if (signers.some(({ status }) => status === "rotated")) {
    return t(
      "Mã này đã được thay; hãy dùng mã mới. Nếu anh chị không thay mã, hãy báo ngay cho cơ quan chủ trì.",
      "This code was replaced; use the new one. If you did not replace it, tell the authority at once.",
    );
  }
  return t(
    "Mã này đã bị thu hồi, không được xác nhận hoặc hết hiệu lực. Hãy đề nghị gửi giấy mời mới.",
    "This code was revoked, was declined or has ended. Ask for a new invitation.",
  );
}

/** Return the message for a Fault in a typed code or passphrase, or undefined for any other error. */
export const typingError = ({ path, given }) => ({
  "code": t("Mã đăng nhập gồm 8 nhóm, mỗi nhóm 6 chữ số. Hãy nhập đủ cả mã.", "A sign-in code has 8 groups of 6 digits. Enter all of it."),
  "code-group": t(`Nhóm thứ ${given} của mã bị gõ sai. Hãy xem lại nhóm đó.`, `Group ${given} of the code is mistyped. Check that group.`),
  "passphrase": t(
    "Sai câu mật khẩu. Hãy xem lại bộ gõ tiếng Việt và phím Caps Lock. Nếu đã quên, hãy dùng mã đăng nhập; không có mã thì đề nghị gửi giấy mời mới.",
    "Wrong passphrase. Check the input method and Caps Lock. If you have forgotten it, use your sign-in code, or else ask for a new invitation.",
  ),
})[path];

/** Sign in with a result of `findKeys`; a `passphrase` keeps a copy of the code on this device. */
export async function signInWithCode(found, { passphrase = "", isSamePerson = false }) {
  if (passphrase !== "") await keepCode(root, found, passphrase);
  await holdKeys(root, found.signers, { isSamePerson });
  await signIn();
}
