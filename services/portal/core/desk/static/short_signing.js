/** The one button of a short page, which signs without a review and ends with the receipts. */

import { BatchSender } from "./batch_sending.js";
import { draftOf } from "./drafts.js";
import { Unanswered } from "./faults.js";
import { askKey } from "./key_state.js";
import { openStoredKey } from "./keys.js";
import { linkRefusal, sentences } from "./problems.js";

const receipt = document.getElementById("receipt");
const { origin, root, code, submissions, entry, signing } = receipt.dataset;
const english = document.documentElement.lang === "en";
const NOT_SENT = english ? "Nothing is signed or sent yet." : "Chưa ký, chưa gửi gì.";
const AFTER_SIGN_IN = english ? "Once signed in, press the button again." : "Đăng nhập xong, hãy bấm lại nút ký.";
const AFTER_FAILURE = english ? "Press the button again later." : "Hãy bấm lại nút ký sau.";
/** Whether this page has begun to send. From then on, only the sender knows what has left. */
let hasSent = false;
const warnOfLeaving = (event) => event.preventDefault();

function showReceipt(positions, items) {
  for (const [index, position] of positions.entries()) {
    const item = document.createElement("li");
    if (items[index]) item.append(`${items[index]}. `);
    // An event that an earlier attempt had recorded comes back without its position.
    if (position) item.append(Object.assign(document.createElement("a"), { href: submissions + position, textContent: `${entry} ${position}` }));
    receipt.querySelector("#entries").append(item);
  }
  receipt.hidden = false;
  receipt.focus();
}

function showUnsigned(status, reason) {
  Object.assign(status, { textContent: hasSent ? reason : `${NOT_SENT} ${reason}`, className: "fault" });
}

async function sign({ draft, plan, review, finish, items = [] }, key, status) {
  // Handing a draft over, and signing one that was, belong to the review.
  const events = key.use === "prepare" || draftOf(draft)?.handed !== undefined ? null : await plan();
  if (events === null) return review();
  addEventListener("beforeunload", warnOfLeaving);
  hasSent = true;
  const sender = new BatchSender(origin, events);
  await sender.send(key, (problem) => {
    status.textContent = problem ? sentences({ problem }) : signing;
  });
  await sender.awaitPages();
  finish(Math.max(0, ...sender.positions));
  return showReceipt(events.map((event) => sender.positionOf.get(event)), items);
}

/**
 * Sign a page's draft, and report the progress or a failure in its element `status`.
 *
 * `draft` is the draft's name. `plan` returns its events, or null if the signer must see more than the page shows; `review`
 * then opens the review. `finish` clears the draft and the page once all is recorded, up to the log position that it is given.
 * `items` say what each event records.
 */
export async function signAtOnce({ status, ...page }) {
  Object.assign(status, { textContent: signing, className: "" });
  try {
    const key = await openStoredKey(root);
    if (key?.source.endsWith(`/${code}`)) {
      await sign(page, key, status);
      status.textContent = "";
    } else {
      showUnsigned(status, AFTER_SIGN_IN);
      askKey();
    }
  } catch (error) {
    showUnsigned(status, error instanceof Unanswered && !hasSent ? `${sentences(error)} ${AFTER_FAILURE}` : sentences(error));
    linkRefusal(status, error);
  }
  removeEventListener("beforeunload", warnOfLeaving);
}
