/** The inviter's page: issue invitations and print their slips, revoke them, and confirm keys that await confirmation. */

import { newOneTimeKey } from "./invitation_link.js";
import { addSlip } from "./invitation_slip.js";
import { NEW_TOKENS, areTokensAnswered, endChosenTokens, readTokensAgain, showTokens, withNewTokens } from "./issued_tokens.js";
import { showOwnKey } from "./key_here.js";
import { checkCode, possession } from "./key_line.js";
import { at, onSubmit, origin, registered, root, tell, time, words } from "./key_parts.js";
import { watchKey } from "./keys.js";
import { withOwnKey } from "./registry_signing.js";

const ALREADY_ENDED = "STATE_FORBIDS";

async function revoke(publish, element) {
  await publish("invitation-revoked.v1", element.dataset.authority, { invitation: element.dataset.invitation });
  element.closest("[data-status]").remove();
}

onSubmit("invite", async ({ use }) => {
  const chosen = [...at("invite").querySelectorAll("[name=owner]:checked")];
  if (chosen.length === 0) return tell("outcome", words.noChoice, true);
  const isComplete = await withOwnKey(words.inviter, async (publish) => {
    for (const [index, box] of chosen.entries()) {
      at("outcome").textContent = `${words.signing} ${index + 1}/${chosen.length}`;
      const owner = box.value;
      const row = box.closest("tr");
      // A unit's lost slip must stop working. Colleagues, however, each need their own invitation.
      for (const earlier of owner === words.inviter ? [] : row.querySelectorAll("[data-invitation]")) {
        await revoke(publish, earlier).catch((error) => {
          if (error.problem?.code !== ALREADY_ENDED) throw error;
        });
      }
      const oneTime = await newOneTimeKey(owner.split("/")[2]);
      const { kid, alg, spki, link } = oneTime;
      await publish("invitation-issued.v1", words.authority, { kid, owner, alg, spki, proof: await possession(origin, oneTime), use: use.value });
      addSlip(box.dataset.name, link, time);
      box.checked = false;
    }
  });
  if (!isComplete) return undefined;
  at("before-slips").hidden = true;
  return tell("outcome", words.issued.replace("{count}", chosen.length));
});

for (const button of document.querySelectorAll("button[data-invitation]")) {
  button.addEventListener("click", async () => {
    if (await withOwnKey(words.inviter, (publish) => revoke(publish, button))) tell("outcome", words.revoked);
  });
}

/** Offer the keys that a new one may replace. Revoking her own would lock the user out, so those are never among them. */
function offerOldKeys({ held }) {
  for (const list of document.querySelectorAll(".old-keys")) {
    for (const box of list.querySelectorAll("[name=replaced]")) {
      if (held.some(({ kid }) => kid === box.value)) box.closest("label").remove();
    }
    list.hidden = held.length === 0 || list.querySelector("[name=replaced]") === null;
  }
}

const keys = document.querySelector(".old-keys") === null ? [] : (await registered()).keys;

for (const form of document.querySelectorAll("form[data-request]")) {
  const tokens = form.querySelector(".tokens");
  const boxOf = ({ kid }) => [...form.querySelectorAll("[name=replaced]:checked")].find((box) => box.value === kid);
  /** The revoked keys whose latest tokens await an answer. */
  let unsettled = [];
  const concerned = () => [...unsettled, ...keys.filter(boxOf)];
  form.addEventListener("change", ({ target }) => target.name === "replaced" && showTokens(tokens, concerned()));
  onSubmit(form.id, async ({ heard }) => {
    const key = JSON.parse(form.dataset.request);
    const expected = (await checkCode({ ...key, origin })).replaceAll("-", "");
    if (heard.value.toUpperCase().replace(/[^A-Z]/g, "") !== expected) return tell("outcome", words.otherCode, true);
    const replaced = concerned();
    await readTokensAgain(replaced);
    showTokens(tokens, replaced);
    if (!areTokensAnswered(tokens)) return undefined;
    const isComplete = await withOwnKey(words.inviter, async (publish) => {
      if (!form.dataset.registered) await publish("key-registered.v2", form.dataset.authority, key);
      form.dataset.registered = "yes";
      for (const old of replaced) {
        await endChosenTokens(tokens, old, publish);
        if (unsettled.includes(old)) continue;
        await publish("key-revoked.v1", old.authority, { kid: old.kid, reason: `Được thay bằng khóa ${key.kid}` });
        boxOf(old).checked = false;
      }
    });
    if (!isComplete) return undefined;
    unsettled = await withNewTokens(tokens, replaced);
    showTokens(tokens, unsettled);
    if (unsettled.length > 0) return tell("outcome", NEW_TOKENS, true);
    form.closest("[data-status]").remove();
    return tell("outcome", words.confirmed);
  });
}

at("all")?.addEventListener("click", () => {
  for (const box of document.querySelectorAll("[name=owner][data-needs-invitation]")) box.checked = true;
});
at("print").addEventListener("click", () => print());
at("local-only").hidden = !["localhost", "127.0.0.1", "[::1]"].includes(location.hostname);
await watchKey(root, showOwnKey);
await watchKey(root, offerOldKeys);
at("ready").hidden = true;
