/** A member's roll-call vote: its button signs at once, unless the review has more to say than the form. */

import "./countdown.js";
import { fetchInTime } from "./deadline.js";
import { dropDraft } from "./drafts.js";
import { Unanswered } from "./faults.js";
import "./form.js";
import { HallFollower } from "./hall_follower.js";
import { signAtOnce } from "./short_signing.js";

const UNPLANNED = {
  code: "DOOR_AWAY",
  title_vi: "Máy chủ chưa trả lời nên chưa ký gì",
  fix_vi: "Hãy bấm lại.",
  title_en: "The server did not answer, so nothing was signed",
  fix_en: "Press again.",
};

const [form, button, status] = ["form", "sign", "told"].map((id) => document.getElementById(id));
const place = document.getElementById("signed-vote");
const { draft } = form.dataset;
/** The log position of the vote that this page signed. */
let signedAt = 0;
let hall = null;
let atReceipt = null;

async function fetchReview(fields) {
  try {
    return await (await fetchInTime(form.action, { method: "POST", body: fields })).text();
  } catch {
    // Without a connection, the ordinary submission would end on the browser's error page.
    throw new Unanswered(UNPLANNED);
  }
}

async function plan(fields) {
  // The ordinary submission shows whatever else went wrong here.
  const text = await fetchReview(fields);
  const review = new DOMParser().parseFromString(text, "text/html").querySelector("#review[data-routine]");
  // Under the draft's id, a changed vote would pass for a duplicate of one whose answer was lost.
  return review && [{ ...JSON.parse(review.dataset.event), id: crypto.randomUUID() }];
}

/**
 * Keep the page's copy of the voter's part of the conference's screen up to date.
 *
 * A vote can close long before its time, so neither the form nor the receipt may keep showing that time.
 */
function showOwnVote(screen) {
  const own = `.own-vote[data-ballot="${place.dataset.ballot}"]`;
  if (Number(screen.dataset.position) < signedAt) return;
  if (!signedAt) {
    // A colleague or the secretary may have changed the vote since this form was opened.
    const counted = screen.querySelector(own)?.dataset.counted;
    if (counted) document.getElementById("counted").textContent = counted;
    document.getElementById("vote-time").replaceChildren(...screen.querySelectorAll(`${own} .help`));
    return;
  }
  place.replaceChildren(...screen.querySelectorAll(own));
  leadOn(screen.dataset.ballot, JSON.parse(screen.dataset.calls));
}

/**
 * Go from the receipt to the conference when the next ballot begins, or the meeting `calls` on this unit.
 *
 * What had begun already hides no receipt, and is named on it instead.
 */
function leadOn(ballot, calls) {
  atReceipt ??= { ballot, calls };
  const awaited = document.getElementById("awaited");
  awaited.hidden = calls.length === 0;
  awaited.querySelector("strong").textContent = calls.join("; ");
  const isNextBallot = ![atReceipt.ballot, place.dataset.ballot, ""].includes(ballot);
  if (isNextBallot || calls.some((call) => !atReceipt.calls.includes(call))) location.assign(place.dataset.screen);
}

function followVote() {
  const { stage, screen } = place.dataset;
  hall = new HallFollower({ stage, screen, onScreen: showOwnVote, onStage: () => {} });
  hall.start();
}

function finish(position) {
  dropDraft(draft);
  signedAt = position;
  // A first vote has no part on the screen until now.
  if (hall === null) followVote();
  hall.refresh({ isForced: true });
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

if (document.getElementById("vote-time")) {
  followVote();
  hall.refresh();
}
