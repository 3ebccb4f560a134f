/** Form behaviour: autosave, restoring a draft, the running total of a score table, and a check for personal data. */

import { fetchInTime } from "./deadline.js";
import { draftOf, idOf, keepDraft, moveDraft, postDraft, withoutControlFields } from "./drafts.js";
import { attendFiles, hasUnsent, showFiles, waitForUploads } from "./files.js";
import { attendHanding } from "./handing.js";
import { now, tellKey } from "./key_state.js";
import "./picker.js";
import "./record_source.js";
import "./stored_files.js";

const form = document.getElementById("form");
const status = document.getElementById("told");
const { draft, until, saved, unsaved, unsent, away, found, over, person } = form.dataset;
const SAVE_DELAY_MS = 400;
const RETRY_DELAY_MS = 1000;
const RESTORED = "#nhap";
/** The pattern for personal data; the server applies the same one before signing. */
const PERSONAL_DATA = new RegExp(form.dataset.looks, "u");
const language = document.documentElement.lang;

const currentFields = () => [...new FormData(form)].filter(([, text]) => typeof text === "string");

const isTouched = (field) => field.type !== "hidden" && (field.checked !== field.defaultChecked || (field.defaultValue ?? field.value) !== field.value);

/** Return whether this form can show every text of a draft. Hidden fields identify table rows, so they must be equal. */
function fits(fields) {
  const fileFields = new Set([...form.querySelectorAll(".files")].map(({ dataset }) => dataset.name));
  const accepts = (control, text) => {
    if (control.localName === "select") return [...control.options].some(({ value }) => value === text);
    return !["hidden", "checkbox", "radio"].includes(control.type) || control.value === text;
  };
  return withoutControlFields(fields).every(([name, text]) =>
    text === "" || fileFields.has(name) || [...document.getElementsByName(name)].some((control) => accepts(control, text)));
}

function fillIn(fields) {
  const texts = new Map();
  for (const [name, text] of fields) texts.set(name, [...(texts.get(name) ?? []), text]);
  showFiles(form, texts);
  for (const field of form.elements) {
    if (!field.name || field.type === "hidden" || field.localName === "button") continue;
    const typed = texts.get(field.name);
    if (field.type === "checkbox" || field.type === "radio") field.checked = typed?.includes(field.value) ?? false;
    else if (typed !== undefined) field.value = typed.shift() ?? "";
    // Expand the sections that contain changes.
    if (isTouched(field)) field.closest("details")?.setAttribute("open", "");
  }
}

/** Restore this form's draft, or the latest draft of its earlier versions. The server fits a draft that this page cannot show. */
function restore() {
  const formerForms = JSON.parse(document.getElementById("former-forms")?.dataset.forms ?? "[]").filter(draftOf);
  const [source] = draftOf(draft) ? [draft] : formerForms.sort((first, second) => draftOf(second).at - draftOf(first).at);
  if (source === undefined) return;
  const { at, fields } = draftOf(source);
  // Any other page already shows the input that was just submitted.
  const isBlank = form.dataset.again === undefined;
  const wasPosted = location.hash === RESTORED;
  if (isBlank && !wasPosted && (source !== draft || !fits(fields))) postDraft(RESTORED, source, fields);
  else if (isBlank) fillIn(fields);
  if (isBlank || wasPosted) status.textContent = `${found} ${new Date(at).toLocaleString(language)}`;
}

function warnOfPersonalData(field) {
  const shown = field.parentElement.querySelector(".person");
  const isSuspect = (field.type === "text" || field.localName === "textarea") && PERSONAL_DATA.test(field.value);
  if (isSuspect && shown === null) {
    const warning = Object.assign(document.createElement("p"), { className: "person", textContent: person });
    warning.setAttribute("role", "status");
    field.after(warning);
  } else if (!isSuspect) shown?.remove();
}

const migration = document.getElementById("moved");
const isMoved = migration !== null && moveDraft(migration.dataset.from, draft);
// All tabs with this form share the id, so an event signed in one tab is not submitted again from another.
const id = idOf(draft);
const store = () => keepDraft(draft, currentFields(), id, document.querySelector("h1").textContent);

function save() {
  const time = new Date().toLocaleTimeString(language, { hour: "2-digit", minute: "2-digit" });
  status.textContent = store() ? `${saved} ${time}` : unsaved;
}

const errorSummary = document.getElementById("wrong");
// A page with errors already shows the input that was just submitted.
if (errorSummary !== null) errorSummary.focus();
else if (migration === null) restore();
// The page may have come from the old form's address; its next submission belongs to the current one.
if (migration !== null) history.replaceState(null, "", draft.split("/").pop());
if (isMoved) save();
document.querySelector("#leftovers button")?.addEventListener("click", () => {
  document.getElementById("leftovers").remove();
  save();
});

let saveTimer = 0;
form.addEventListener("input", ({ target }) => {
  if (target.type === "file") return;
  clearTimeout(saveTimer);
  saveTimer = setTimeout(save, SAVE_DELAY_MS);
  warnOfPersonalData(target);
});
/** Each member belongs in one column, so ticking a box clears the others in its row. */
form.addEventListener("change", ({ target }) => {
  if (!target.checked || target.closest("[data-one-a-line]") === null) return;
  for (const box of target.closest("tr").querySelectorAll("input")) box.checked = box === target;
});
/** Most shows of hands are unanimous, so one click ticks all participants. */
form.addEventListener("click", ({ target }) => {
  if (target.dataset.all === undefined) return;
  const voters = new FormData(form).getAll("voters");
  for (const box of target.closest("fieldset").querySelectorAll("input")) {
    if (box.checked !== (box.name === target.dataset.all && voters.includes(box.value))) box.click();
  }
});

/** Show the progress and total of a score table, computed in hundredths to avoid rounding. A checker's blank keeps the self-score. */
function showTotal() {
  const inputs = [...form.querySelectorAll('input[name$="/points"]')];
  if (inputs.length === 0) return;
  const texts = inputs.map((input) => input.value.trim() || input.closest("[data-self-score]")?.dataset.selfScore);
  const points = texts.filter(Boolean).map((text) => Math.round(Number(text.replace(",", ".")) * 100));
  const total = points.reduce((sum, value) => sum + value, 0) / 100;
  const line = document.getElementById("sum");
  const formatted = Number.isNaN(total) ? "–" : total.toLocaleString(language, { minimumFractionDigits: 1 });
  const progress = form.querySelector("[data-self-score]") ? "" : `${line.dataset.filled} ${points.length}/${inputs.length} · `;
  line.textContent = `${progress}${line.dataset.total} ${formatted}`;
}
form.addEventListener("input", showTotal);
showTotal();
form.dispatchEvent(new Event("thidua-listening"));
const uploadWaitingFiles = attendFiles(form, save);
attendHanding(currentFields);
tellKey((key) => key !== null && uploadWaitingFiles());

const pingServer = () => fetchInTime(import.meta.url).then(({ ok }) => ok, () => false);
/** Submit the form again as `submitter` did. iOS 15 lacks `requestSubmit`, and browsers ignore a click during the submit event. */
const resubmit = (submitter) => setTimeout(() => (submitter ?? form.querySelector("[type=submit]")).click());
/** Submit only when the server is reachable, so that the input stays on screen otherwise. */
let isReachable = false;
form.addEventListener("submit", async (event) => {
  clearTimeout(saveTimer);
  store();
  const { submitter } = event;
  if (hasUnsent(form) || form.querySelector(".files li.fault") !== null) {
    // The pending files would be missing from the signed event.
    event.preventDefault();
    status.textContent = `${form.dataset.sending}…`;
    if (await waitForUploads(form)) resubmit(submitter);
    else status.textContent = hasUnsent(form) ? unsent : form.querySelector(".files li.fault").textContent;
    return;
  }
  if (isReachable) return;
  event.preventDefault();
  // A network change drops requests in flight, so retry after a moment.
  isReachable = (await pingServer()) || (await new Promise((resolve) => setTimeout(resolve, RETRY_DELAY_MS)).then(pingServer));
  if (isReachable) resubmit(submitter);
  else status.textContent = away;
});
addEventListener("pageshow", () => {
  isReachable = false;
});

if (until !== undefined && Date.parse(until) > now()) {
  const watchDeadline = () => {
    const remaining = Date.parse(until) - now();
    if (remaining <= 0) status.textContent = over;
    else setTimeout(watchDeadline, Math.min(remaining + 500, 60_000));
  };
  watchDeadline();
}
