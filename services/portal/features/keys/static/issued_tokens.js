/** The choice that precedes a key's revocation: whether each read token that the key issued ends too. */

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
