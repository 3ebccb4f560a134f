/** The review of a year's draft. Signing plans it once more, with the answers and against the latest facts. */

import { steps } from "./batch_review.js";
import { draftOf } from "./drafts.js";
import { removeDraft } from "./handed.js";
import { attendHanding, isNewest } from "./handing.js";
import { YearDraft, showChosenNames } from "./year_draft.js";

const review = document.getElementById("year-review");
const draft = new YearDraft(review.dataset);
const questions = [...review.querySelectorAll(".question input")];
const saveAnswers = () => draft.change(questions.map(({ name, value }) => [name, value]));

// A draft that came from another computer is in the page, and must be here to be signed.
if (draft.text === "{}") draft.text = document.querySelector("#back [name=nhap]").value;
if (document.getElementById("unchanged") !== null) draft.text = "{}";
showChosenNames(review);
review.addEventListener("change", saveAnswers);
// A tab shows a copied value's own cell only once the draft has it. While that is blank, it still follows its source.
review.addEventListener("click", ({ target }) => target.dataset.copy && draft.change([[target.dataset.copy, ""]]));
// A statement changes what is signed, so the review is planned again.
for (const box of review.querySelectorAll(".statements input")) {
  box.addEventListener("change", () => {
    draft.change([[box.name, box.checked ? "yes" : undefined]]);
    draft.review();
  });
  box.disabled = false;
}
attendHanding(() => draft.fields);

// The draft is kept, and its review sets each of its values beside the colleague's.
steps.overtaken = () => setTimeout(() => draft.review());
steps.before = async (key) => {
  if (!questions.every((question) => question.reportValidity()) || !(await isNewest(key))) return null;
  saveAnswers();
  const answer = await draft.post(`${review.dataset.address}/ky`, "json");
  if (answer.events === null || answer.fingerprint !== review.dataset.fingerprint) {
    sessionStorage.setItem("thidua/planned-again", "1");
    setTimeout(() => draft.review());
    return null;
  }
  draft.text = answer.draft;
  return answer.events;
};
steps.after = async (key) => {
  const { id, handed } = draftOf(review.dataset.draft) ?? {};
  // If this fails, the waiting copy opens as a draft with nothing left to sign.
  if (handed !== undefined) await removeDraft(review.dataset.origin, key, id).catch(() => {});
};
if (sessionStorage.getItem("thidua/planned-again") !== null) {
  sessionStorage.removeItem("thidua/planned-again");
  document.getElementById("planned-again").hidden = false;
}
