/** A member's roll-call vote: its button signs at once, unless the review has more to say than the form. */

import "./countdown.js";
import { fetchInTime } from "./deadline.js";
import { dropDraft } from "./drafts.js";
import "./form.js";
import { signAtOnce } from "./short_signing.js";

const EVERY_MS = 3000;
const RETRY_MS = 250;
const [form, button, status] = ["form", "sign", "told"].map((id) => document.getElementById(id));
const { draft } = form.dataset;
/** The log position of the vote that this page signed. */
let signedAt = 0;
let tag = "";
let wakeUp = null;

async function plan(fields) {
  // The ordinary submission shows whatever went wrong here.
  const text = await fetchInTime(form.action, { method: "POST", body: fields }).then((response) => response.text(), () => "");
  const review = new DOMParser().parseFromString(text, "text/html").querySelector("#review[data-routine]");
  // Under the draft's id, a changed vote would pass for a duplicate of one whose answer was lost.
  return review && [{ ...JSON.parse(review.dataset.event), id: crypto.randomUUID() }];
}

/**
 * Keep the page's copy of the voter's part of the conference's screen up to date.
 *
 * A vote can close long before its time, so neither the form nor the receipt may keep showing that time.
 */
async function followVote() {
  wakeUp = () => {};
  const place = document.getElementById("signed-vote");
  const own = `.own-vote[data-ballot="${place.dataset.ballot}"]`;
  for (;;) {
    const response = await fetchInTime(place.dataset.screen, { headers: { "if-none-match": tag } }).catch(() => null);
    const text = response?.ok ? await response.text().catch(() => "") : "";
    const screen = new DOMParser().parseFromString(text, "text/html").getElementById("live");
    if (screen && Number(screen.dataset.position) >= signedAt) {
      tag = response.headers.get("etag");
      if (signedAt) place.replaceChildren(...screen.querySelectorAll(own));
      else document.getElementById("vote-time").replaceChildren(...screen.querySelectorAll(`${own} .help`));
    }
    // Until it has the signed vote, the receipt asks more often.
    const isBehind = screen && Number(screen.dataset.position) < signedAt;
    await new Promise((resolve) => {
      wakeUp = resolve;
      setTimeout(resolve, isBehind ? RETRY_MS : EVERY_MS);
    });
  }
}

function finish(position) {
  dropDraft(draft);
  signedAt = position;
  tag = "";
  // A first vote has no part on the screen until now.
  if (wakeUp) wakeUp();
  else followVote();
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

if (document.getElementById("vote-time")) followVote();
