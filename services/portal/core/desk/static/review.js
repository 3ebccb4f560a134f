/** The review page, which displays its values from the exact event that is signed. */

import { keepLatestCheckpoint, seenCheckpoint } from "./checkpoint.js";
import { dropSigned, idOf, renewDraft } from "./drafts.js";
import { attendHanding, isNewest } from "./handing.js";
import { tellKey } from "./key_state.js";
import { openStoredKey } from "./keys.js";
import { tellPending } from "./pending.js";
import { askOpenQuestion, linkRefusal, momentOf, sentences } from "./problems.js";
import { signAndSend } from "./sending.js";
import "./stored_files.js";
import { leaves, writer } from "./values.js";

const at = document.getElementById("review");
const { origin, root, source, draft, called, signing, closed, prepares, long, yes, no, done, see } = at.dataset;
const names = JSON.parse(at.dataset.names);
const written = writer({ names, yes, no });
const said = JSON.parse(at.dataset.event);
const event = { id: idOf(draft), ...said };
const button = document.getElementById("sign");
const outcome = document.getElementById("outcome");

/** Render a value for display; a file becomes a link, so that the signer can read it first. */
function parts(value, kind) {
  const text = written(value, kind);
  const sha256 = value?.sha256 ?? (/^files?$/.test(kind) ? value : undefined);
  if (sha256 === undefined) return [text];
  const name = names[sha256] ?? text;
  const button = Object.assign(document.createElement("button"), { type: "button", textContent: see });
  Object.assign(button.dataset, { sha256, file: name.replace(/\.\w+$/, "") });
  button.setAttribute("aria-label", `${see}: ${name}`);
  return [`${text} `, button];
}

/** Return the event's data together with the optional attributes that are signed with it, under their form fields' names. */
function signedValues() {
  const { correction, onbehalfof, stated, document: source } = event;
  const attributes = { onbehalfof, stated, [/^[0-9a-f]{64}$/.test(source) ? "source_file" : "source_reference"]: source, correction };
  return { ...event.data, ...Object.fromEntries(Object.entries(attributes).filter(([, value]) => value !== undefined)) };
}

function show() {
  const places = new Map([...at.querySelectorAll("[data-at]")].map((one) => [one.dataset.at, one]));
  const technical = document.getElementById("technical");
  for (const [place, value] of leaves(signedValues())) {
    // All items of a list share one element on the page.
    const shown = places.get(place) ?? places.get(place.replace(/\/\d+$/, ""));
    const isOpaque = shown?.dataset.internal !== undefined && names[value] === undefined;
    if (isOpaque) (shown.matches(".said > div > dd > *") ? shown.closest("div") : shown).hidden = true;
    else if (shown !== undefined) {
      if (shown.hasChildNodes()) shown.append("\n");
      shown.append(...parts(value, shown.dataset.kind));
      continue;
    }
    // Every signed value must be available to the signer, including those that only software reads.
    const row = document.createElement("div");
    row.append(Object.assign(document.createElement("dt"), { textContent: place }));
    const said = document.createElement("dd");
    said.append(...parts(value));
    row.append(said);
    technical.querySelector("dl").append(row);
    technical.hidden = false;
  }
  const clock = at.querySelector("[data-time]");
  if (clock !== null) clock.textContent = momentOf(event.time);
}

function tell(text, wrong = false) {
  outcome.textContent = text;
  outcome.className = wrong ? "wrong" : "";
  outcome.focus();
}

async function sign() {
  const key = await openStoredKey(root);
  if (key?.source !== source) return tell(closed, true);
  if (key.use === "prepare") return tell(prepares, true);
  const question = askOpenQuestion();
  if (question !== null) return tell(question, true);
  button.disabled = true;
  tell(signing);
  try {
    if (!(await isNewest(key))) {
      button.disabled = false;
      outcome.textContent = "";
      return undefined;
    }
    const receipt = await signAndSend({ door: "", origin, event: { ...event, seen: await seenCheckpoint(origin) }, called }, key);
    keepLatestCheckpoint(origin);
    recorded(receipt);
  } catch (error) {
    button.disabled = false;
    tellProblem(error.problem ?? { title_vi: long, title_en: long });
    if (error.problem === undefined && error.path !== "event") throw error;
  }
  return undefined;
}

function tellProblem(problem) {
  // Any further submission from here is a new event.
  if (problem.code === "SIGNED_BEFORE") renewDraft(draft);
  // The form's address answers with the colleague's change beside what was typed.
  if (problem.code === "ENTRY_REPLACED" && event.correction) document.querySelector("#back button").click();
  tell(sentences({ problem }), true);
  linkRefusal(outcome, { problem });
}

function recorded(receipt) {
  dropSigned(event.id);
  const after = document.getElementById("after");
  document.querySelector("h1").textContent = done;
  for (const part of document.querySelectorAll("#buttons, #tried, #handing, .key, .unsigned")) part.hidden = true;
  outcome.className = "";
  outcome.replaceChildren(document.getElementById("confirmation").content.cloneNode(true));
  const link = document.getElementById("receipt");
  link.href = new URL(receipt.position, link.href);
  after.prepend(outcome);
  after.hidden = false;
  scrollTo(0, 0);
  outcome.focus({ preventScroll: true });
}

/** Report an event signed on this page whose response came late, after a dropped connection or a busy door. */
function toldHere(one) {
  if (one.event.id !== event.id) return false;
  if (one.receipt) recorded(one.receipt);
  else if (!one.waiting) tellProblem(one.problem);
  return true;
}

show();
tellKey((key) => {
  button.disabled = key === null || key.use === "prepare";
  if (key?.use === "prepare") outcome.textContent = prepares;
});
tellPending(toldHere);
attendHanding(() => [...new FormData(document.getElementById("back"))]);
button.addEventListener("click", sign);
