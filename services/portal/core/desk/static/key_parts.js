/** Helpers shared by the key pages: log data from the server, and status messages. */

import { askUntilAnswered } from "./asking.js";
import { Fault } from "./faults.js";
import { maySign } from "./keys.js";
import { linkRefusal, sentences } from "./problems.js";

/** Return the element with the given id. */
export const at = (id) => document.getElementById(id);
/** The log's parameters and the page's labels. */
export const { origin, root, list, time } = at("keys").dataset;
export const words = at("keys").dataset;

if (!maySign()) {
  at("ready").hidden = true;
  tell("outcome", words.insecure, true);
  throw new Error("no secure context");
}

/** Fetch the possible key owners and all registered keys: `{ kid, source, alg, spki, use, status, authority, name }`. */
export const registered = () => askUntilAnswered(list, (text) => tell("outcome", text, text !== ""));

/** Fetch the key ids that are taken, including those of keys that await confirmation. */
export async function usedKids() {
  const { keys, requested } = await registered();
  return [...keys.map(({ kid }) => kid), ...requested];
}

/** Show a status message in an element and focus it. */
export function tell(id, text, wrong = false) {
  const node = at(id);
  node.textContent = text;
  node.className = wrong ? "wrong" : "result";
  node.hidden = text === "";
  if (text) node.focus();
}

/** Clear earlier field errors and show `error`, a `[control, message]` pair or null; return whether there is one. */
export function showFieldError(error) {
  for (const control of document.querySelectorAll("[aria-invalid]")) control.removeAttribute("aria-invalid");
  if (error === null) return false;
  const [control, message] = error;
  control.setAttribute("aria-invalid", "true");
  tell("outcome", message, true);
  control.focus();
  return true;
}

/** Show an error that the user can fix; rethrow any other error. */
export function tellFault(id, error, faults = {}) {
  if (error instanceof Fault && faults[error.path] !== undefined) return tell(id, faults[error.path], true);
  if (error.problem === undefined) {
    tell(id, words.broken, true);
    throw error;
  }
  tell(id, sentences(error), true);
  return linkRefusal(at(id), error);
}

/** Run a handler when a form is submitted, ignoring submissions while it runs. */
export function onSubmit(id, work) {
  const form = at(id);
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    const button = form.querySelector("[type=submit]");
    if (button.disabled) return;
    button.disabled = true;
    try {
      await work(form.elements);
    } finally {
      button.disabled = false;
    }
  });
}

/** Create an option for a drop-down list. */
export const option = (value, text) => Object.assign(document.createElement("option"), { value, textContent: text });
