/** The one button of a short page, which signs without a review and ends with the receipts. */

import { BatchSender } from "./batch_sending.js";
import { draftOf } from "./drafts.js";
import { askKey } from "./key_state.js";
import { openStoredKey } from "./keys.js";
import { linkRefusal, sentences } from "./problems.js";

const receipt = document.getElementById("receipt");
const { origin, root, code, submissions, entry, signing } = receipt.dataset;
const warnOfLeaving = (event) => event.preventDefault();

function showReceipt(positions) {
  for (const position of positions) {
    const item = document.createElement("li");
    item.append(Object.assign(document.createElement("a"), { href: submissions + position, textContent: `${entry} ${position}` }));
    receipt.querySelector("#entries").append(item);
  }
  receipt.hidden = false;
  receipt.focus();
}

async function sign({ draft, plan, review, finish }) {
  const key = await openStoredKey(root);
  if (!key?.source.endsWith(`/${code}`)) return askKey();
  // Handing a draft over, and signing one that was, belong to the review.
  const events = key.use === "prepare" || draftOf(draft)?.handed !== undefined ? null : await plan();
  if (events === null) return review();
  addEventListener("beforeunload", warnOfLeaving);
  const sender = new BatchSender(origin, events);
  await sender.send(key, () => {});
  await sender.awaitPages();
  finish(Math.max(0, ...sender.positions));
  return showReceipt(sender.positions);
}

/**
 * Sign a page's draft, and report the progress or a failure in its element `status`.
 *
 * `draft` is the draft's name. `plan` returns its events, or null if the signer must see more than the page shows; `review`
 * then opens the review. `finish` clears the draft and the page once all is recorded, up to the log position that it is given.
 */
export async function signAtOnce({ status, ...page }) {
  Object.assign(status, { textContent: signing, className: "" });
  try {
    await sign(page);
    status.textContent = "";
  } catch (error) {
    Object.assign(status, { textContent: sentences(error), className: "fault" });
    linkRefusal(status, error);
  }
  removeEventListener("beforeunload", warnOfLeaving);
}
