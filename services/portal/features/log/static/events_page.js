/** The newest page of the list of events follows the log, without moving the reader's focus or her place on the page. */

import { follow } from "./following.js";
import { followStatus, markService, showServices } from "./services_diagram.js";

const controls = document.getElementById("following");
const liveSwitch = document.getElementById("pause");
const list = document.getElementById("events");
const body = list.querySelector("tbody");
const earlier = document.getElementById("earlier");
/** Each row's markup as the server sent it, by position. The reader may have expanded a part of the row since. */
const sent = new Map([...body.rows].map((row) => [row.dataset.position, row.innerHTML]));
let isPaused = false;
/** How the last poll failed, or null. */
let failure = null;
/** The position up to which reporting is known to have read. */
let listed = Number(controls.dataset.position);
/** The newest update that the page does not show yet. */
let pending = null;

/** Run `change`. If that changes the height of something above the window, scroll by as much. */
function keepPlace(change) {
  const blocks = [...document.querySelectorAll("main > *, footer")];
  const anchor = blocks.find((block) => block.getBoundingClientRect().bottom > 0);
  const before = anchor.getBoundingClientRect().top;
  change();
  if (scrollY > 0) scrollBy(0, anchor.getBoundingClientRect().top - before);
}

function chooseState() {
  if (isPaused) return "paused";
  const { trouble, stalled } = showServices({ listed, hasListFailed: failure !== null });
  const names = document.getElementById("stalled");
  // A screen reader would repeat the sentence after each assignment.
  if (names.textContent !== stalled.join(", ")) names.textContent = stalled.join(", ");
  if (failure !== null) return failure;
  if (pending !== null) return "held";
  return trouble ?? "live";
}

function showState() {
  keepPlace(() => {
    const state = chooseState();
    for (const line of controls.querySelectorAll("[data-state]")) line.hidden = line.dataset.state !== state;
    controls.dataset.shown = state;
  });
}

const isUnchanged = (row) => sent.get(row.dataset.position) === row.innerHTML;

/** Return whether the update would move rows that the reader has scrolled to, or replace the element in focus. */
function wouldDisturb(rows) {
  if (!list.hidden && body.getBoundingClientRect().top < 0) return true;
  const focused = document.activeElement;
  if (earlier.contains(focused)) return true;
  if (!body.contains(focused)) return false;
  const { position } = focused.closest("tr").dataset;
  return !rows.some((row) => row.dataset.position === position && isUnchanged(row));
}

/** Make the table's rows equal to `rows`. An unchanged row is not moved, because that would take its focus away. */
function mergeRows(rows) {
  const kept = new Set(rows.filter(isUnchanged).map((row) => row.dataset.position));
  for (const row of [...body.rows]) {
    if (!kept.has(row.dataset.position)) row.remove();
  }
  const markups = rows.map((row) => [row.dataset.position, row.innerHTML]);
  for (const [index, row] of rows.entries()) {
    if (kept.has(row.dataset.position)) continue;
    if (!sent.has(row.dataset.position)) {
      row.classList.add("arrived");
      markService(row.dataset.service);
    }
    body.insertBefore(row, body.rows[index] ?? null);
  }
  sent.clear();
  for (const [position, markup] of markups) sent.set(position, markup);
}

/** Correct the footer's link, which names the list as it was when the page was built. */
function correctFooter(position) {
  const link = document.getElementById("link-then");
  if (link === null) return;
  const url = new URL(link.value);
  url.searchParams.set("as_of", position);
  link.value = url;
}

function showPending() {
  if (pending === null || isPaused) return;
  const { fresh, position } = pending;
  const rows = [...fresh.querySelector("tbody").rows];
  const isNews = rows.length !== sent.size || !rows.every(isUnchanged);
  if (isNews && wouldDisturb(rows)) return;
  pending = null;
  showState();
  if (!isNews) return;
  keepPlace(() => {
    mergeRows(rows);
    for (const id of ["latest", "earlier"]) {
      document.getElementById(id).replaceChildren(...fresh.getElementById(id).childNodes);
    }
    list.hidden = rows.length === 0;
    document.getElementById("no-events").hidden = !list.hidden;
    correctFooter(position);
  });
}

liveSwitch.addEventListener("click", () => {
  isPaused = !isPaused;
  liveSwitch.setAttribute("aria-checked", String(!isPaused));
  showPending();
  showState();
});
document.getElementById("show-held").addEventListener("click", () => {
  liveSwitch.focus();
  scrollTo(0, 0);
  showPending();
});
addEventListener("scroll", showPending, { passive: true });
// During this event no element has the focus, so look once the next one has it.
addEventListener("focusout", () => setTimeout(showPending));

controls.hidden = false;
followStatus(showState);
follow(controls.dataset.address, {
  after: listed,
  onPart({ html, position }) {
    pending = { fresh: new DOMParser().parseFromString(html, "text/html"), position };
    listed = position;
    showPending();
    showState();
  },
  onFailure(kind) {
    failure = kind;
    showState();
  },
});
