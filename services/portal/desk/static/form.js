/** Form behaviour: autosave, recovery after a crash, and a check for personal data. */

import { draftOf, idOf, keepDraft } from "./drafts.js";
import { arrived, attendFiles, hasUnsent, showFiles } from "./files.js";
import { attendHanding } from "./handing.js";
import { now, tellKey } from "./key_state.js";
import "./stored_files.js";

const form = document.getElementById("form");
const told = document.getElementById("told");
const { draft, until, saved, unsaved, unsent, away, found, over, person } = form.dataset;
const SAVE_MS = 400;
const AGAIN_MS = 1000;
const RESTORED = "#nhap";
/** The pattern for personal data; the server applies the same one before signing. */
const PERSON = new RegExp(form.dataset.looks, "u");

const pairs = () => [...new FormData(form)].filter(([, text]) => typeof text === "string");
const clock = (ms) => new Date(ms).toLocaleTimeString(document.documentElement.lang, { hour: "2-digit", minute: "2-digit" });

/**
 * The fields filled in before this script loaded; after a dropped connection it loads late, from a numbered URL.
 *
 * Back navigation also fills in fields, but in that case the draft is more complete.
 */
const isLate = /\/tep\/\d+\//.test(import.meta.url);
const isTouched = (field) => field.type !== "hidden" && (field.checked !== field.defaultChecked || (field.defaultValue ?? field.value) !== field.value);
const touched = new Set(isLate ? [...form.elements].filter(isTouched).map(({ name }) => name) : []);

/** Return whether the draft has table rows that a new form lacks. */
function lacks(fields) {
  const here = new Set([...form.querySelectorAll(".files")].map(({ dataset }) => dataset.name));
  for (const { name } of form.elements) here.add(name);
  return fields.some(([name, text]) => text && name.includes("/") && !here.has(name));
}

/** Ask the server to render the form again with all of the draft's rows. */
function askForLines(fields) {
  const again = Object.assign(document.createElement("form"), { method: "post", action: RESTORED, hidden: true });
  for (const [name, value] of [...fields, ["sua", ""]]) again.append(Object.assign(document.createElement("input"), { name, value }));
  document.body.append(again);
  again.submit();
}

function restore({ at, fields }) {
  const isNew = form.dataset.again === undefined;
  if (isNew && lacks(fields)) return askForLines(fields);
  if (isNew || location.hash === RESTORED) told.textContent = `${found} ${new Date(at).toLocaleString(document.documentElement.lang)}`;
  // Any other page already shows the input that was just submitted.
  if (isNew) write(fields);
  return undefined;
}

function write(fields) {
  const texts = new Map();
  for (const [name, text] of fields) texts.set(name, [...(texts.get(name) ?? []), text]);
  showFiles(form, texts);
  for (const field of form.elements) {
    if (!field.name || field.type === "hidden" || touched.has(field.name)) continue;
    const typed = texts.get(field.name);
    if (field.type === "checkbox" || field.type === "radio") field.checked = typed?.includes(field.value) ?? false;
    else if (typed !== undefined) field.value = typed.shift() ?? "";
    // Expand the sections that contain changes.
    if (isTouched(field)) field.closest("details")?.setAttribute("open", "");
  }
}

function look(field) {
  const warned = field.parentElement.querySelector(".person");
  const like = (field.type === "text" || field.localName === "textarea") && PERSON.test(field.value);
  if (like && warned === null) {
    const warning = Object.assign(document.createElement("p"), { className: "person", textContent: person });
    warning.setAttribute("role", "status");
    field.after(warning);
  } else if (!like) warned?.remove();
}

const wrong = document.getElementById("wrong");
const before = draftOf(draft);
// All tabs with this form share the id, so an event signed in one tab is not submitted again from another.
const id = idOf(draft);
// A page with errors already shows the input that was just submitted.
if (wrong !== null) wrong.focus();
else if (before !== null) restore(before);
if (touched.size > 0) save();

function save() {
  told.textContent = keepDraft(draft, pairs(), id) ? `${saved} ${clock(Date.now())}` : unsaved;
}

let waiting = 0;
form.addEventListener("input", ({ target }) => {
  if (target.type === "file") return;
  clearTimeout(waiting);
  waiting = setTimeout(save, SAVE_MS);
  look(target);
});
/** Each member belongs in one column, so ticking a box clears the others in its row. */
form.addEventListener("change", ({ target }) => {
  if (!target.checked || target.closest("[data-one-a-line]") === null) return;
  for (const one of target.closest("tr").querySelectorAll("input")) one.checked = one === target;
});
/** Most shows of hands are unanimous, so one click ticks all participants. */
form.addEventListener("click", ({ target }) => {
  if (target.dataset.all === undefined) return;
  const voters = new FormData(form).getAll("voters");
  for (const one of target.closest("fieldset").querySelectorAll("input")) {
    if (one.checked !== (one.name === target.dataset.all && voters.includes(one.value))) one.click();
  }
});

/** Show the progress and total of a score table, computed in hundredths to avoid rounding. */
function addUp() {
  const typed = [...form.querySelectorAll('input[name$="/points"]')].map(({ value }) => value.trim());
  if (typed.length === 0) return;
  const points = typed.filter(Boolean).map((text) => Math.round(Number(text.replace(",", ".")) * 100));
  const total = points.reduce((all, one) => all + one, 0) / 100;
  const { filled, total: called } = sum.dataset;
  const said = Number.isNaN(total) ? "–" : total.toLocaleString(document.documentElement.lang, { minimumFractionDigits: 1 });
  sum.textContent = `${filled} ${points.length}/${typed.length} · ${called} ${said}`;
}
const sum = document.getElementById("sum");
form.addEventListener("input", addUp);
addUp();
const sendWaiting = attendFiles(form, save);
attendHanding(pairs);
tellKey((key) => key !== null && sendWaiting());

const reached = () => fetch(import.meta.url, { cache: "no-store" }).then(({ ok }) => ok, () => false);
/** Submit only when the server is reachable, so that the input stays on screen otherwise. */
let answers = false;
form.addEventListener("submit", async (event) => {
  clearTimeout(waiting);
  keepDraft(draft, pairs(), id);
  if (hasUnsent(form)) {
    // The pending files would be missing from the signed event.
    event.preventDefault();
    const { submitter } = event;
    told.textContent = `${form.dataset.sending}…`;
    if (await arrived(form)) form.requestSubmit(submitter);
    else told.textContent = hasUnsent(form) ? unsent : form.querySelector(".files li.fault").textContent;
    return;
  }
  if (answers) return;
  event.preventDefault();
  const { submitter } = event;
  // A network change drops requests in flight, so retry after a moment.
  answers = (await reached()) || (await new Promise((resolve) => setTimeout(resolve, AGAIN_MS)).then(reached));
  if (answers) form.requestSubmit(submitter);
  else told.textContent = away;
});
addEventListener("pageshow", () => {
  answers = false;
});

if (until !== undefined && Date.parse(until) > now()) {
  const ring = () => {
    const left = Date.parse(until) - now();
    if (left <= 0) told.textContent = over;
    else setTimeout(ring, Math.min(left + 500, 60_000));
  };
  ring();
}
