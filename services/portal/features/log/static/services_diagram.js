/** The states in the diagram of the services. */

import { fetchInTime } from "./deadline.js";
import { pause, whenVisible } from "./following.js";
import { ProcessProgress } from "./process_progress.js";

const EVERY_MS = 5000;
const STATUS_SECONDS = 10;
const diagram = document.getElementById("flow");
const words = diagram.dataset;
const numbers = new Intl.NumberFormat(document.documentElement.lang);
const progress = new ProcessProgress();
/** The last status: undefined before the first answer, and null after a failure. */
let status;
let statusTime = 0;

function describe({ waiting, behind }) {
  const figures = [];
  if (waiting > 0) figures.push(words.waiting.replace("{n}", numbers.format(waiting)));
  if (behind > 0) figures.push(words.behind.replace("{n}", numbers.format(behind)));
  return figures.join(", ");
}

function assessPart(name, { listed, hasListFailed }) {
  const unknown = { state: "unknown", text: words.unknown };
  if (status === null) return unknown;
  let reached = 0;
  if (name === "projector") reached = listed;
  const found = progress.assess(name, status, statusTime, reached);
  const text = describe(found);
  if (found.isStalled) return { state: "stalled", text };
  if (text !== "") return { state: "behind", text };
  // The status has the position that reporting last noted, which says nothing about its database now.
  if (name === "projector" && hasListFailed) return unknown;
  return { state: "current", text: words.current };
}

/**
 * Draw the last status. The list has reached the position `listed`, which proves that the log and reporting have.
 *
 * Return what keeps new events from being promised: `trouble` is null or a state's name, and `stalled` has names.
 */
export function showServices(list) {
  const stalled = [];
  if (status === undefined) return { trouble: null, stalled };
  for (const node of diagram.querySelectorAll("[data-part]")) {
    const { state, text } = assessPart(node.dataset.part, list);
    node.className = `node is-${state}`;
    node.querySelector(".state").textContent = text;
    if (state === "stalled") stalled.push(node.querySelector("strong").textContent);
  }
  const log = diagram.querySelector("[data-log]");
  log.hidden = status === null;
  if (status === null) return { trouble: "no-status", stalled };
  log.querySelector("b").textContent = numbers.format(Math.max(status.position, list.listed));
  if (status.gate !== "open") return { trouble: "closed", stalled };
  if (stalled.length > 0) return { trouble: "stalled", stalled };
  return { trouble: null, stalled };
}

/** Briefly mark the service that has decided a new entry. */
export function markService(name) {
  const lane = [...diagram.querySelectorAll("[data-service]")].find(({ dataset }) => dataset.service === name);
  if (lane === undefined) return;
  lane.classList.add("arrived");
  lane.addEventListener("animationend", () => lane.classList.remove("arrived"), { once: true });
}

async function readStatus() {
  try {
    const response = await fetchInTime("/v1/status", {}, STATUS_SECONDS);
    if (response.ok) return await response.json();
  } catch {
    // The page says that the status cannot be read.
  }
  return null;
}

/** Keep the status current, and call `onStatus` after each attempt to read it. */
export async function followStatus(onStatus) {
  for (;;) {
    await whenVisible();
    status = await readStatus();
    statusTime = performance.now();
    onStatus();
    await pause(EVERY_MS);
  }
}
