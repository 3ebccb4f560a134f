/** The page of one task: a tab whose button signs at once if the page shows all that the review would. */

import { signAtOnce } from "./short_signing.js";
import { showChosenNames } from "./year_draft.js";
import { draft } from "./year_tab.js";

const [tables, status, sign, toReview] = ["tables", "draft-state", "sign", "to-review"].map((id) => document.getElementById(id));
const review = () => document.getElementById("short-review");
let isSending = false;

/** Show the button that signs, unless the draft needs the review. Both are disabled while the bar says why. */
function offer() {
  const isWaiting = toReview.disabled;
  sign.hidden = !isWaiting && review().dataset.fingerprint === "";
  sign.disabled = isSending || isWaiting || tables.hasAttribute("aria-busy");
  toReview.hidden = !sign.hidden;
}

async function plan() {
  const answer = await draft.post(`${tables.dataset.address}/ky`, "json");
  if (answer.events === null || answer.fingerprint !== review().dataset.fingerprint) {
    sessionStorage.setItem("thidua/planned-again", "1");
    return null;
  }
  draft.text = answer.draft;
  // After a failure, the review shows what is left to sign.
  review().dataset.fingerprint = "";
  return answer.events;
}

function finish() {
  draft.text = "{}";
  for (const node of [tables, review(), document.getElementById("draft-bar")]) node.remove();
}

sign.addEventListener("click", async () => {
  isSending = sign.disabled = tables.inert = true;
  const items = [...review().querySelectorAll("#planned li")].map((item) => item.textContent);
  await signAtOnce({ status, draft: tables.dataset.draft, plan, review: () => draft.review(), finish, items });
  isSending = tables.inert = false;
  if (tables.isConnected) offer();
});
tables.addEventListener("thidua-editing", () => {
  sign.disabled = true;
});
tables.addEventListener("thidua-refreshed", ({ detail: page }) => {
  review().replaceWith(page.getElementById("short-review"));
  showChosenNames(review());
  offer();
});
offer();
