/** A member's roll-call vote: its button signs at once, unless the review has more to say than the form. */

import { dropDraft } from "./drafts.js";
import "./form.js";
import { signAtOnce } from "./short_signing.js";

const [form, button, status] = ["form", "sign", "told"].map((id) => document.getElementById(id));
const { draft } = form.dataset;

async function plan(fields) {
  // The ordinary submission shows whatever went wrong here.
  const text = await fetch(form.action, { method: "POST", body: fields }).then((response) => response.text(), () => "");
  const review = new DOMParser().parseFromString(text, "text/html").querySelector("#review[data-routine]");
  // Under the draft's id, a changed vote would pass for a duplicate of one whose answer was lost.
  return review && [{ ...JSON.parse(review.dataset.event), id: crypto.randomUUID() }];
}

function finish() {
  dropDraft(draft);
  for (const node of document.querySelectorAll("#form, #handing, #wrong, main .next")) node.hidden = true;
}

form.addEventListener("submit", async (event) => {
  // The Enter key leads to the review, so that nobody votes by accident.
  if (event.defaultPrevented || event.submitter !== button) return;
  event.preventDefault();
  const fields = new URLSearchParams(new FormData(form));
  const controls = [...form.elements];
  const lock = (isLocked) => controls.forEach((control) => {
    control.disabled = isLocked;
  });
  const review = () => {
    lock(false);
    form.submit();
  };
  lock(true);
  await signAtOnce({ status, draft, plan: () => plan(fields), review, finish });
  lock(false);
});
