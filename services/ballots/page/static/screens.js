/** Screen switching, status and error messages, and focus management for screen readers. */

import { Fault, Refused, Unanswered } from "./faults.js";
import { at, inLanguage, made, MALFORMED, tell, UNANSWERED } from "./words.js";

const SCREENS = ["list", "choose", "confirm", "register", "registered", "has-voted", "check", "done"];

/** Make the way back to the conference the main button if the voter has nothing left to do here. */
export function leadBack(isFinished) {
  const leads = isFinished && !at("ways-back").hidden;
  at("afterwards").hidden = !leads;
  at("to-conference").classList.toggle("main", leads);
  at("look-send").classList.toggle("main", !leads);
}

/** Show one screen and focus its heading. */
export function show(name) {
  for (const each of SCREENS) at(each).hidden = each !== name;
  leadBack(name === "done" || name === "has-voted");
  const heading = at(`${name}-title`);
  document.title = `${heading.firstChild.textContent.trim()} – ${inLanguage("Bỏ phiếu kín", "Secret ballot")}`;
  heading.focus();
}

/** Show a status message and announce it to screen readers. */
export function say(vi, en) {
  tell(at("status"), vi, en);
}

/** Show an error above the current screen or, with `instead`, in place of all screens. */
export function refuse(words, detail = "", { instead = false } = {}) {
  if (instead) for (const each of SCREENS) at(each).hidden = true;
  say();
  const box = at("refused");
  box.replaceChildren(made("p", {}, inLanguage(...words)));
  if (detail) box.append(made("p", {}, made("code", {}, detail)));
  box.hidden = false;
  box.focus();
}

/** Show the message for a Refused, Fault or Unanswered error, and rethrow any other error. */
export function refusal(error, { malformed = MALFORMED, unanswered = UNANSWERED } = {}) {
  if (error instanceof Refused) {
    const { problem } = error;
    return refuse([`${problem.title_vi}. ${problem.fix_vi}`, `${problem.title_en}. ${problem.fix_en}`], problem.code);
  }
  if (error instanceof Fault) return refuse(malformed, error.message);
  if (error instanceof Unanswered) return refuse(unanswered);
  throw error;
}

/** Run `work` when the form is submitted, ignoring submissions while it is still running. */
export function onSubmit(form, button, work) {
  let busy = false;
  at(form).addEventListener("submit", async (event) => {
    event.preventDefault();
    if (busy) return;
    busy = true;
    at(button).setAttribute("aria-disabled", "true");
    try {
      await work();
    } finally {
      busy = false;
      at(button).setAttribute("aria-disabled", "false");
    }
  });
}

/** Hide the last error message. */
export function clear() {
  at("refused").hidden = true;
  at("refused").replaceChildren();
}

/** Mark a field as invalid and show the reason, or clear the mark if no message is given. */
export function mark(id, words) {
  at(id).setAttribute("aria-invalid", words ? "true" : "false");
  tell(at(`${id}-wrong`), ...(words ?? []));
}
