/** The figures in the diagram of the services. They say how far each process has read, not whether it is running. */

import { fetchInTime } from "./deadline.js";
import { pause, whenVisible } from "./following.js";

const EVERY_MS = 5000;
const STATUS_SECONDS = 10;
const diagram = document.getElementById("flow");
const numbers = new Intl.NumberFormat(document.documentElement.lang);
const LISTED_FIGURES = '[data-log], [data-followed="projector"]';
/** The last status's values of those figures. A status comes only every few seconds, but the list at once. */
const reported = new Map();
let listed = 0;

function setFigure(figure, value) {
  let text = "–";
  if (value !== undefined) text = numbers.format(value);
  figure.querySelector("b").textContent = text;
}

/** Note that the list shows the log up to `position`, which proves that the log and reporting have reached it. */
export function showListed(position) {
  listed = position;
  for (const figure of diagram.querySelectorAll(LISTED_FIGURES)) {
    setFigure(figure, Math.max(listed, reported.get(figure) ?? 0));
  }
}

function showStatus(status) {
  diagram.classList.toggle("stale", status === null);
  document.getElementById("status-lost").hidden = status !== null;
  if (status === null) return;
  for (const figure of diagram.querySelectorAll("[data-waiting]")) {
    const waiting = status.inboxes[figure.dataset.waiting];
    setFigure(figure, waiting);
    figure.closest(".node").classList.toggle("queued", waiting > 0);
  }
  for (const figure of diagram.querySelectorAll("[data-followed]")) {
    setFigure(figure, status.followed[figure.dataset.followed]);
  }
  reported.set(diagram.querySelector("[data-log]"), status.position);
  reported.set(diagram.querySelector('[data-followed="projector"]'), status.followed.projector);
  showListed(listed);
  document.getElementById("gate-closed").hidden = status.gate === "open";
}

async function readStatus() {
  try {
    const response = await fetchInTime("/v1/status", {}, STATUS_SECONDS);
    if (response.ok) return await response.json();
  } catch {
    // The diagram says that it is out of date.
  }
  return null;
}

/** Keep the figures current. `change` receives the function that updates the page, and decides whether to call it. */
export async function followStatus(change) {
  for (const figure of diagram.querySelectorAll("[data-figure]")) figure.hidden = false;
  for (;;) {
    await whenVisible();
    const status = await readStatus();
    change(() => showStatus(status));
    await pause(EVERY_MS);
  }
}
