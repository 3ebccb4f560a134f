/** A member's roll-call vote: its button signs at once, unless the review has more to say than the form. */

import "./countdown.js";
import { dropDraft } from "./drafts.js";
import "./form.js";
import { signAtOnce } from "./short_signing.js";

const TRIES = 20;
const RETRY_MS = 250;
const [form, button, status] = ["form", "sign", "told"].map((id) => document.getElementById(id));
const { draft } = form.dataset;

async function plan(fields) {
  // The ordinary submission shows whatever went wrong here.
  const text = await fetch(form.action, { method: "POST", body: fields }).then((response) => response.text(), () => "");
  const review = new DOMParser().parseFromString(text, "text/html").querySelector("#review[data-routine]");
  // Under the draft's id, a changed vote would pass for a duplicate of one whose answer was lost.
  return review && [{ ...JSON.parse(review.dataset.event), id: crypto.randomUUID() }];
}

/** Show the vote as the conference's screen has it, once that has reached the log `position`. */
async function showVote(position) {
  const place = document.getElementById("signed-vote");
  for (let tries = 0; tries < TRIES; tries += 1) {
    const text = await fetch(place.dataset.screen, { cache: "no-store" }).then((response) => response.text(), () => "");
    const screen = new DOMParser().parseFromString(text, "text/html").getElementById("live");
    if (Number(screen?.dataset.position) >= position) {
      place.replaceChildren(...screen.querySelectorAll(`.own-vote[data-ballot="${place.dataset.ballot}"]`));
      return;
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

function finish(position) {
  dropDraft(draft);
  showVote(position);
  for (const node of document.querySelectorAll("#form, #handing, #wrong, main .next")) node.hidden = true;
}

form.addEventListener("click", ({ target }) => {
  if (target.matches("[data-reason]")) form.elements.reason.value = target.textContent;
});

// These are not radio buttons, because a voter must be able to choose nobody again.
form.querySelector('.slip[data-most="1"]')?.addEventListener("change", ({ currentTarget, target }) => {
  for (const box of currentTarget.querySelectorAll(":checked")) box.checked = box === target;
});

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
