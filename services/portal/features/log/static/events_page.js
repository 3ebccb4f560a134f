/** The newest page of the list of events follows the log, without moving the reader's focus or her place on the page. */

import { follow } from "./following.js";
import { followStatus, showListed } from "./services_diagram.js";

const controls = document.getElementById("following");
const pauseButton = document.getElementById("pause");
const list = document.getElementById("events");
const body = list.querySelector("tbody");
const earlier = document.getElementById("earlier");
/** Each row's markup as the server sent it, by position. The reader may have expanded a part of the row since. */
const sent = new Map([...body.rows].map((row) => [row.dataset.position, row.innerHTML]));
let isPaused = false;
let isConnected = true;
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

function showState() {
  let state = "live";
  if (isPaused) state = "paused";
  if (!isConnected) state = "lost";
  for (const line of controls.querySelectorAll("[data-state]")) line.hidden = line.dataset.state !== state;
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
    row.classList.toggle("arrived", !sent.has(row.dataset.position));
    body.insertBefore(row, body.rows[index] ?? null);
  }
  sent.clear();
  for (const [position, markup] of markups) sent.set(position, markup);
}

/** Correct the footer, which describes the list as it was when the page was built. */
function correctFooter(position) {
  document.getElementById("figures-as-of").hidden = true;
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
  if (wouldDisturb(rows)) return;
  pending = null;
  if (rows.length === sent.size && rows.every(isUnchanged)) return;
  keepPlace(() => {
    mergeRows(rows);
    for (const id of ["latest", "earlier"]) {
      document.getElementById(id).replaceChildren(...fresh.getElementById(id).childNodes);
    }
    list.hidden = rows.length === 0;
    document.getElementById("no-events").hidden = !list.hidden;
    correctFooter(position);
    showListed(position);
  });
}

pauseButton.addEventListener("click", () => {
  isPaused = !isPaused;
  pauseButton.textContent = pauseButton.dataset.pause;
  if (isPaused) pauseButton.textContent = pauseButton.dataset.resume;
  showState();
  showPending();
});
addEventListener("scroll", showPending, { passive: true });
// During this event no element has the focus, so look once the next one has it.
addEventListener("focusout", () => setTimeout(showPending));

controls.hidden = false;
followStatus((change) => {
  if (!isPaused) keepPlace(change);
});
follow(controls.dataset.address, {
  after: Number(controls.dataset.position),
  onPart({ html, position }) {
    pending = { fresh: new DOMParser().parseFromString(html, "text/html"), position };
    showPending();
  },
  onConnection(isAnswered) {
    isConnected = isAnswered;
    keepPlace(showState);
  },
});
