/** What the pages of keys share: what the server says of the log, and how an outcome is told. */

import { askUntilAnswered } from "./asking.js";
import { Fault } from "./faults.js";
import { maySign } from "./keys.js";
import { sentences } from "./problems.js";

/** The element with an id. */
export const at = (id) => document.getElementById(id);
/** The log, and the page's words by their names. */
export const { origin, root, list, time } = at("keys").dataset;
export const words = at("keys").dataset;

if (!maySign()) {
  at("ready").hidden = true;
  tell("outcome", words.insecure, true);
  throw new Error("no secure context");
}

/** Every key that is registered: `{ kid, source, alg, spki, use, status, authority, name }`; and everybody who may have one. */
export const registered = () => askUntilAnswered(list, (text) => tell("outcome", text, text !== ""));

/** Says in an element what happened, and puts the focus there. */
export function tell(id, text, wrong = false) {
  const node = at(id);
  node.textContent = text;
  node.className = wrong ? "wrong" : "result";
  node.hidden = text === "";
  if (text) node.focus();
}

/** Tells why something did not go on; what is no fault of the person's is thrown on. */
export function tellFault(id, error, faults = {}) {
  if (error instanceof Fault && faults[error.path] !== undefined) return tell(id, faults[error.path], true);
  if (error.problem === undefined) {
    tell(id, words.broken, true);
    throw error;
  }
  return tell(id, sentences(error), true);
}

/** Does a form's work when it is sent, and never twice at a time. */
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

/** A choice in a list. */
export const option = (value, text) => Object.assign(document.createElement("option"), { value, textContent: text });
