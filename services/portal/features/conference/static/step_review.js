/** The dialog that names a count's winners, or gives a step's warnings, before it is signed. */

const dialog = document.getElementById("count-review");
let onConfirmed = null;

function fill(id, lines) {
  const items = lines.map((textContent) => Object.assign(document.createElement("li"), { textContent }));
  const list = document.getElementById(id);
  list.replaceChildren(...items);
  list.hidden = items.length === 0;
}

/** Show a review, and call `confirmed` if the visitor chooses to sign. */
export function showReview({ title, outcome, figures, warnings = [] }, confirmed) {
  onConfirmed = confirmed;
  dialog.querySelector("h2 span").textContent = title;
  const kind = outcome.length > 0 ? "count" : "warning";
  for (const part of dialog.querySelectorAll("[data-review]")) part.hidden = part.dataset.review !== kind;
  fill("review-warnings", warnings);
  fill("review-outcome", outcome);
  fill("review-figures", figures);
  dialog.showModal();
}

document.getElementById("review-back").addEventListener("click", () => dialog.close());
document.getElementById("review-sign").addEventListener("click", ({ detail }) => {
  // The second click of a double click that opened the dialog could land here.
  if (detail > 1) return;
  dialog.close();
  onConfirmed();
});
