/** Live updates: the page is refetched every three seconds, and expanded sections stay expanded. */

import { tellKey } from "./key_state.js";

const EVERY_MS = 3000;
const place = document.getElementById("live");
const lost = document.getElementById("lost");
let tag = null;

function take(html) {
  const fresh = new DOMParser().parseFromString(html, "text/html").getElementById("live");
  if (fresh === null) return;
  const focus = document.activeElement?.id;
  for (const one of place.querySelectorAll("details[id]")) {
    const same = fresh.querySelector(`#${CSS.escape(one.id)}`);
    if (same !== null) same.open = one.open;
  }
  const [before, after] = [place, fresh].map((one) => one.querySelector("#stage").innerHTML);
  const stage = place.querySelector("#stage");
  // Replace the live region only if it changed, so that screen readers do not repeat it.
  if (before === after) fresh.querySelector("#stage").replaceWith(stage);
  place.replaceChildren(...fresh.childNodes);
  if (focus) document.getElementById(focus)?.focus({ preventScroll: true });
}

async function look() {
  try {
    const headers = tag === null ? {} : { "if-none-match": tag };
    const answer = await fetch(location.href, { headers, cache: "no-store" });
    // The session has ended, and the sign-in page takes this one's place.
    if (answer.status === 401) location.reload();
    lost.hidden = answer.ok || answer.status === 304;
    if (answer.ok) {
      tag = answer.headers.get("etag");
      take(await answer.text());
    }
  } catch {
    lost.hidden = false;
  }
  setTimeout(look, EVERY_MS);
}

tellKey();
setTimeout(look, EVERY_MS);
