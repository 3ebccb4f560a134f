/** The authority's page for read tokens. A token is made in the browser, and only its digest is published. */

import { showOwnKey } from "./key_here.js";
import { at, onSubmit, root, showFieldError, tell, words } from "./key_parts.js";
import { watchKey } from "./keys.js";
import { withOwnKey } from "./registry_signing.js";
import { base64url } from "./signing.js";

const PREFIX = "thidua-read-";

onSubmit("issue", async (fields) => {
  const name = fields.name.value.trim().normalize("NFC");
  if (showFieldError(name === "" ? [fields.name, words.noName] : null)) return;
  if (!fields.purpose[0].reportValidity()) return;
  const token = PREFIX + base64url(crypto.getRandomValues(new Uint8Array(32)));
  const digest = base64url(new Uint8Array(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(token))));
  const data = { digest, name, purpose: fields.purpose.value, valid_to: fields.valid_to.value || null };
  if (!(await withOwnKey(words.source, (publish) => publish("read-token-issued.v1", words.authority, data)))) return;
  tell("outcome", "");
  at("token").textContent = token;
  at("save").href = URL.createObjectURL(new Blob([`${token}\n`], { type: "text/plain" }));
  at("issue").hidden = true;
  at("issued").hidden = false;
  at("issued").focus();
});

for (const button of document.querySelectorAll("[data-digest]")) {
  button.addEventListener("click", async () => {
    const { digest, question } = button.dataset;
    if (!confirm(question)) return;
    if (!(await withOwnKey(words.source, (publish) => publish("read-token-revoked.v1", words.authority, { digest })))) return;
    button.closest("tr").remove();
    tell("outcome", words.revoked);
  });
}

await watchKey(root, showOwnKey);
at("ready").hidden = true;
