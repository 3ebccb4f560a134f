/** The choice that precedes a key's revocation: whether each read token that the key issued ends too. */

import { registered } from "./key_parts.js";

const MOST_READS = 25;
const t = (vietnamese, english) => (document.documentElement.lang === "en" ? english : vietnamese);
const element = (name, given) => Object.assign(document.createElement(name), given);

function choice({ digest, name }, kid) {
  const group = element("fieldset", { className: "issued-token" });
  group.dataset.digest = digest;
  const legend = t(`Mã xem cấp cho “${name}” bằng khóa ${kid}`, `The read token of “${name}”, issued with ${kid}`);
  group.append(element("legend", { textContent: legend }));
  const answers = {
    end: t("Chấm dứt: mã này không xem được sổ nữa", "End it: it no longer reads the ledger"),
    keep: t("Giữ: ai có mã này vẫn xem được sổ", "Keep it: whoever has it goes on reading"),
  };
  for (const [value, text] of Object.entries(answers)) {
    const label = element("label", { className: "pick" });
    label.append(element("input", { type: "radio", name: `token-${digest}`, value, required: true }), ` ${text}`);
    group.append(label);
  }
  return group;
}

/** Show in `place` a choice for each token of the `keys`, and keep the answers that were given already. */
export function showTokens(place, keys) {
  const shown = new Map([...place.children].map((group) => [group.dataset.digest, group]));
  place.replaceChildren(
    ...keys.flatMap(({ kid, tokens }) => tokens.map((one) => shown.get(one.digest) ?? choice(one, kid))),
  );
}

/** Return whether every token in `place` has an answer, and otherwise lead to the first that has none. */
export const areTokensAnswered = (place) =>
  [...place.querySelectorAll("input")].every((input) => input.reportValidity());

/** Read the tokens of `keys` again, because a key can issue more while the page is open. */
export async function readTokensAgain(keys) {
  const listed = new Map((await registered()).keys.map((key) => [key.kid, key]));
  for (const key of keys) key.tokens = listed.get(key.kid)?.tokens ?? key.tokens;
  return keys.map(({ kid }) => listed.get(kid));
}

/** Return those of the revoked `keys` that have a token about which `place` has not asked. */
export async function withNewTokens(place, keys) {
  // Only a list that has the revocations has every token that preceded them.
  for (let read = 0; read < MOST_READS && keys.length > 0; read += 1) {
    if ((await readTokensAgain(keys)).every((key) => key?.status !== "active")) break;
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
  const isNew = ({ digest }) => place.querySelector(`[data-digest="${digest}"]`) === null;
  return keys.filter(({ tokens }) => tokens.some(isNew));
}

export const NEW_TOKENS = t(
  "Đã thu hồi khóa, nhưng ngay trước đó khóa đã cấp thêm mã xem. Hãy chọn chấm dứt hay giữ từng mã, rồi ký lần nữa.",
  "The key is revoked, but it issued another read token just before. Choose whether to end each, and sign again.",
);

/** End the tokens of `key` for which the user chose that. This comes first, because the key may be the signer's own. */
export async function endChosenTokens(place, key, publish) {
  for (const token of [...key.tokens]) {
    const group = place.querySelector(`[data-digest="${token.digest}"]`);
    if (group.querySelector(":checked").value !== "end") continue;
    await publish("read-token-revoked.v1", token.authority, { digest: token.digest });
    key.tokens.splice(key.tokens.indexOf(token), 1);
    group.remove();
  }
}
