/** Live updates: the page is refetched every three seconds. What the user has entered or expanded stays. */

import { fetchInTime } from "./deadline.js";

const EVERY_MS = 3000;
const place = document.getElementById("live");
const lost = document.getElementById("lost");
let tag = null;
let isPaused = false;

function keepInput(form, fresh) {
  if (!form || form.dataset.name !== fresh?.dataset.name) return;
  for (const control of form.querySelectorAll("[name]")) {
    const same = fresh.elements.namedItem(control.name);
    if (same === null || (control.type === "radio" && !control.checked)) continue;
    if (control.type === "checkbox") same.checked = control.checked;
    else same.value = control.value;
    if (control.matches("label > :not([type=radio])")) same.parentElement.hidden = control.parentElement.hidden;
  }
  fresh.querySelector("#step-status")?.replaceWith(form.querySelector("#step-status"));
}

/** Each part's markup as the server sent it. */
const sent = new Map([...place.querySelectorAll("[data-part]")].map((part) => [part.id, part.innerHTML]));

function take(html) {
  const fresh = new DOMParser().parseFromString(html, "text/html").getElementById("live");
  if (fresh === null || Number(fresh.dataset.position) < Number(place.dataset.position)) return;
  place.dataset.position = fresh.dataset.position;
  const focused = document.activeElement;
  for (const part of fresh.querySelectorAll("[data-part]")) {
    // Replacing an unchanged part would interrupt typing, and screen readers would repeat it.
    if (sent.get(part.id) === part.innerHTML) continue;
    sent.set(part.id, part.innerHTML);
    const shown = document.getElementById(part.id);
    for (const one of shown.querySelectorAll("details[id]")) {
      const same = part.querySelector(`#${CSS.escape(one.id)}`);
      if (same !== null) same.open = one.open;
    }
    keepInput(shown.querySelector("#step"), part.querySelector("#step"));
    shown.replaceChildren(...part.childNodes);
  }
  place.dispatchEvent(new Event("thidua-refreshed"));
  if (focused?.id && !focused.isConnected) document.getElementById(focused.id)?.focus({ preventScroll: true });
}

/** Show the latest state, and return its log position. */
export async function refresh() {
  try {
    const headers = tag === null ? {} : { "if-none-match": tag };
    const answer = await fetchInTime(location.href, { headers });
    // The session has ended, and the sign-in page takes this one's place.
    if (answer.status === 401) location.reload();
    lost.hidden = answer.ok || answer.status === 304;
    const html = await answer.text();
    if (answer.ok && !isPaused) {
      tag = answer.headers.get("etag");
      take(html);
    }
  } catch {
    lost.hidden = false;
  }
  return Number(place.dataset.position);
}

/** Keep the page as it is during `work`, so that it does not show half of a step. */
export async function whilePaused(work) {
  isPaused = true;
  try {
    return await work();
  } finally {
    isPaused = false;
  }
}

async function poll() {
  if (!isPaused) await refresh();
  setTimeout(poll, EVERY_MS);
}

setTimeout(poll, EVERY_MS);
