/** The page of one task: a tab whose button signs at once if the page shows all that the review would. */

import { BatchSender } from "./batch_sending.js";
import { draftOf } from "./drafts.js";
import { askKey } from "./key_state.js";
import { openStoredKey } from "./keys.js";
import { linkRefusal, sentences } from "./problems.js";
import { t } from "./year_draft.js";
import { draft } from "./year_tab.js";

const [tables, state, sign, toReview, receipt] = ["tables", "draft-state", "sign", "to-review", "receipt"].map((id) => document.getElementById(id));
const { origin, root, code, address } = tables.dataset;
const review = () => document.getElementById("short-review");
let isSending = false;

function offer(canSign) {
  sign.hidden = !canSign;
  toReview.hidden = canSign;
}

function showReceipt(positions) {
  for (const position of positions) {
    const item = document.createElement("li");
    item.append(Object.assign(document.createElement("a"), { href: receipt.dataset.submissions + position, textContent: `${t("Biên nhận: mục số", "Receipt: entry")} ${position}` }));
    receipt.querySelector("ul").append(item);
  }
  for (const node of [tables, review(), document.getElementById("draft-bar")]) node.remove();
  receipt.hidden = false;
  receipt.focus();
}

async function signDraft() {
  const key = await openStoredKey(root);
  if (!key?.source.endsWith(`/${code}`)) return askKey();
  // Handing a draft over, and signing one that was, belong to the review.
  if (key.use === "prepare" || draftOf(tables.dataset.draft)?.handed !== undefined) return draft.review();
  const answer = await draft.post(`${address}/ky`, "json");
  if (answer.events === null || answer.fingerprint !== review().dataset.fingerprint) {
    sessionStorage.setItem("thidua/planned-again", "1");
    return draft.review();
  }
  draft.text = answer.draft;
  // After a failure, the review shows what is left to sign.
  review().dataset.fingerprint = "";
  const sender = new BatchSender(origin, answer.events);
  await sender.send(key, () => {});
  await sender.awaitPages();
  draft.text = "{}";
  return showReceipt(sender.positions);
}

sign.addEventListener("click", async () => {
  isSending = sign.disabled = tables.inert = true;
  Object.assign(state, { textContent: t("Đang ký và nộp; xin đừng đóng trang", "Signing and sending; keep this page open"), className: "" });
  try {
    await signDraft();
    state.textContent = "";
  } catch (error) {
    Object.assign(state, { textContent: sentences(error), className: "fault" });
    linkRefusal(state, error);
    offer(review().dataset.fingerprint !== "");
  }
  isSending = sign.disabled = tables.inert = false;
});
tables.addEventListener("thidua-editing", () => {
  sign.disabled = true;
});
tables.addEventListener("thidua-refreshed", ({ detail: page }) => {
  review().replaceWith(page.getElementById("short-review"));
  offer(review().dataset.fingerprint !== "");
  sign.disabled = isSending;
});
tables.addEventListener("thidua-uploaded", () => {
  sign.disabled = isSending || tables.hasAttribute("aria-busy");
});
addEventListener("beforeunload", (event) => {
  if (isSending && review()?.dataset.fingerprint === "") event.preventDefault();
});
