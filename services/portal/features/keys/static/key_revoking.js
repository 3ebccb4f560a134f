/** Revocation of lost, copied or surrendered keys, by a key of their owner or by the authority. */

import { NEW_TOKENS, areTokensAnswered, endChosenTokens, readTokensAgain, showTokens, withNewTokens } from "./issued_tokens.js";
import { showOwnKey } from "./key_here.js";
import { holderLabel, officeName, slugOf } from "./key_names.js";
import { at, onSubmit, registered, root, tell, words } from "./key_parts.js";
import { isActive, officeOf, watchKey } from "./keys.js";
import { withOwnKey } from "./registry_signing.js";
import { refreshSignIn } from "./signed_in.js";

/** The number of keys from which the list gets a search field. */
const LONG_LIST = 15;
const element = (name, given) => Object.assign(document.createElement(name), given);
/** The keys of a former secretary, if the reminder after a hand-over led here. */
const handedOver = new URLSearchParams(location.search).get("ban-giao")?.split(":") ?? [];
const rows = (await registered()).keys.filter(isActive).map(newRow);
/** The user's own signing keys. */
let own = [];
/** The rows of revoked keys whose latest tokens await an answer. */
let unsettled = [];

function newRow(key) {
  const box = element("input", { type: "checkbox", value: key.kid, checked: handedOver.includes(key.kid) });
  const note = element("small");
  const text = element("span");
  text.append(holderLabel(key), " ", note);
  const label = element("label", { className: "pick" });
  label.append(box, " ", text);
  return { key, box, note, label, isRevoked: false };
}

const isOwn = ({ kid }) => own.some((key) => key.kid === kid);
/** Return the user's key that may revoke `key`, preferably one of the same office. */
const revokerOf = (key) => own.find(({ source }) => source === key.source) ?? own.find(({ source }) => source === `/authorities/${key.authority}`);
const revocable = () => rows.filter(({ key, isRevoked }) => !isRevoked && revokerOf(key));

const tickedRows = () => [...unsettled, ...revocable().filter(({ box }) => box.checked)];
const showTickedTokens = () => showTokens(at("tokens"), tickedRows().map(({ key }) => key));

function offer({ open, held }) {
  const leaks = at("leaks").querySelector("a");
  at("leaks").hidden = open === null;
  if (open !== null) leaks.href = `${leaks.dataset.desk}/${officeOf(open)}/khoa-bi-lo`;
  own = held.filter((key) => isActive(key) && key.use !== "prepare");
  const offered = revocable();
  for (const { key, note } of offered) {
    note.textContent = `(${[key.works_at, key.kid, key.use === "prepare" && words.prepares, isOwn(key) && words.own].filter(Boolean).join(", ")})`;
  }
  at("revocable").replaceChildren(...offered.map(({ label }) => label));
  at("search").parentElement.hidden = offered.length < LONG_LIST;
  at("revoke").hidden = offered.length === 0 && unsettled.length === 0;
  at("nobody").hidden = offered.length > 0;
  showTickedTokens();
}

function pointToAddresses(keys) {
  const { desk } = at("leaks").querySelector("a").dataset;
  const offices = new Map(keys.map((key) => [officeOf(key), officeName(key)]));
  const links = [...offices].map(([code, name]) => element("a", { href: `${desk}/${code}/thu-bao`, textContent: name }));
  at("mail").querySelector("span").replaceChildren(...links.flatMap((link) => [" ", link]));
  at("mail").hidden = !words.sendsMail;
}

at("revocable").addEventListener("change", showTickedTokens);
at("search").addEventListener("input", ({ target }) => {
  const wanted = target.value.split(/\s+/).map(slugOf);
  for (const { box, label } of rows) {
    const text = label.textContent.split(/\s+/).map(slugOf).join(" ");
    label.hidden = !box.checked && !wanted.every((word) => text.includes(word));
  }
});
// Enter would submit the form, and so revoke what is ticked.
at("search").addEventListener("keydown", (event) => event.key === "Enter" && event.preventDefault());

onSubmit("revoke", async ({ reason, since }) => {
  // A revoked key signs nothing more, so the user's own keys go last, in the order in which she got them.
  const place = ({ key }) => own.findIndex(({ kid }) => kid === key.kid);
  const ticked = tickedRows().sort((first, second) => place(first) - place(second));
  if (ticked.length === 0) return tell("outcome", words.noChoice, true);
  const keys = ticked.map(({ key }) => key);
  await readTokensAgain(keys);
  showTickedTokens();
  if (!areTokensAnswered(at("tokens")) || !reason[0].reportValidity()) return undefined;
  if (ticked.some(({ key }) => isOwn(key)) && !confirm(words.ownQuestion)) return undefined;
  for (const row of ticked) {
    const { kid, authority } = row.key;
    const data = { kid, reason: reason.value, ...(since.value ? { suspect_from: since.value } : {}) };
    const isRevoked = await withOwnKey(revokerOf(row.key).source, async (publish) => {
      await endChosenTokens(at("tokens"), row.key, publish);
      if (!row.isRevoked) await publish("key-revoked.v1", authority, data);
    });
    if (!isRevoked) return undefined;
    row.isRevoked = true;
    row.label.remove();
  }
  // Whoever has revoked a key of her own may be unable to read or to sign any more.
  const late = keys.some(isOwn) ? [] : await withNewTokens(at("tokens"), keys);
  unsettled = ticked.filter(({ key }) => late.includes(key));
  showTickedTokens();
  await refreshSignIn();
  pointToAddresses(keys);
  if (unsettled.length > 0) return tell("outcome", NEW_TOKENS, true);
  return tell("outcome", `${words.done} ${ticked.map(({ key }) => holderLabel(key)).join("; ")}.`);
});

await watchKey(root, showOwnKey);
await watchKey(root, offer);
at("ready").hidden = true;
