/** The notices that only the log's owner may read. A public site has no sessions, so they are fetched with its key. */

import { fetchInTime } from "./deadline.js";
import { isOfThisDesk } from "./key_opening.js";
import { maySign, openStoredKey, watchKey } from "./keys.js";
import { signToken } from "./session.js";
import { origin, root } from "./signed_in.js";

let shownKid = null;

/** Return this page as the unlocked key sees it, or null. */
async function fetchOwnPage() {
  const signer = await openStoredKey(root);
  if (signer === null) return null;
  const headers = { "thidua-access": await signToken(origin, signer) };
  const response = await fetchInTime(location.href, { headers });
  return response.ok ? new DOMParser().parseFromString(await response.text(), "text/html") : null;
}

async function show({ open: key }) {
  const kid = isOfThisDesk(key) ? key.kid : null;
  if (kid === shownKid) return;
  shownKid = kid;
  // The next visit asks again.
  const page = kid === null ? null : await fetchOwnPage().catch(() => null);
  if (kid !== shownKid) return;
  for (const place of document.querySelectorAll("[data-for-owner]")) {
    place.replaceChildren(...(page?.getElementById(place.id)?.childNodes ?? []));
  }
}

if (maySign()) watchKey(root, show);
