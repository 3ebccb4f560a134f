/** The dialog that names a count's winners, or asks a step's questions, before it is signed. */

import { askOpenQuestion } from "./problems.js";

const dialog = document.getElementById("count-review");
let onConfirmed = null;

function fill(id, lines) {
  const items = lines.map((textContent) => Object.assign(document.createElement("li"), { textContent }));
  const list = document.getElementById(id);
  list.replaceChildren(...items);
  list.hidden = items.length === 0;
}

function question([text, answer]) {
  const node = document.getElementById("review-question").content.cloneNode(true);
  node.querySelector("p").textContent = text;
  if (answer) node.querySelector("span").textContent = answer;
  return node;
}

/** Show a review, and call `confirmed` if the visitor chooses to sign. */
export function showReview({ title, outcome, figures, information, questions }, confirmed) {
  onConfirmed = confirmed;
  dialog.querySelector("h2 span").textContent = title;
  const kind = outcome.length > 0 ? "count" : "step";
  for (const part of dialog.querySelectorAll("[data-review]")) part.hidden = part.dataset.review !== kind;
  fill("review-information", information);
  document.getElementById("review-questions").replaceChildren(...questions.map(question));
  fill("review-outcome", outcome);
  fill("review-figures", figures);
  dialog.showModal();
}

document.getElementById("review-back").addEventListener("click", () => dialog.close());
document.getElementById("review-sign").addEventListener("click", ({ detail }) => {
  // The second click of a double click that opened the dialog could land here.
  if (detail > 1 || askOpenQuestion(dialog) !== null) return;
  dialog.close();
  onConfirmed();
});
