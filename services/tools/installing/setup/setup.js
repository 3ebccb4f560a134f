/** The set-up form: submit it, wait until the portal runs, and reload the link, which the portal then answers. */

const RETRY_MS = 1000;
const TIMEOUT_MS = 10_000;
const FOUNDING_TIMEOUT_MS = 120_000;
const form = document.getElementById("setup");

function showError(id) {
  for (const message of document.querySelectorAll("[role=alert]")) message.hidden = message.id !== id;
}

async function reference() {
  const text = new TextEncoder().encode(`thidua-invitation\n${location.hash.slice(1)}`);
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", text));
  return Array.from(digest.slice(0, 8), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** This page is served alone, before the site's scripts are. */
function fetchInTime(address, options, ms) {
  const request = new AbortController();
  setTimeout(() => request.abort(), ms);
  // eslint-disable-next-line no-restricted-globals
  return fetch(address, { ...options, cache: "no-store", signal: request.signal });
}

const isAvailable = (address) => fetchInTime(address, {}, TIMEOUT_MS).then(({ ok }) => ok, () => false);

async function submit() {
  const response = await fetchInTime(form.action, {
    method: "POST",
    headers: { authorization: `Bearer ${await reference()}` },
    body: JSON.stringify(Object.fromEntries(new FormData(form))),
  }, FOUNDING_TIMEOUT_MS);
  const { error, invitation } = await response.json();
  showError(error);
  if (!invitation) return;
  form.hidden = true;
  document.getElementById("starting").hidden = false;
  while (!(await isAvailable(invitation))) await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  location.reload();
}

form.addEventListener("submit", (event) => {
  event.preventDefault();
  submit().catch(() => showError("away"));
});
// Pasting a new link over an old one changes only the fragment.
addEventListener("hashchange", () => location.reload());
for (const link of document.querySelectorAll("[data-keeps-link]")) link.hash = location.hash;
if (location.hash === "" || !isSecureContext) {
  showError("link");
  form.hidden = true;
}
