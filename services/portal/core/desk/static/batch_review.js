/** The review page of a batch: folded details, one confirmation and a progress bar. */

import { eventDetails } from "./batch_details.js";
import { BatchSender } from "./batch_sending.js";
import { dropDraft } from "./drafts.js";
import { tellKey } from "./key_state.js";
import { openStoredKey } from "./keys.js";
import { askOpenQuestion, linkRefusal, sentences } from "./problems.js";

const english = document.documentElement.lang === "en";
const t = (vietnamese, inEnglish) => (english ? inEnglish : vietnamese);
const review = document.getElementById("review");
const { origin, root, source, draft } = review.dataset;
const [events, fields, names] = ["events", "fields", "names"].map((name) => JSON.parse(review.dataset[name]));
const [button, outcome, progress] = ["sign", "outcome", "progress"].map((id) => document.getElementById(id));
const sender = new BatchSender(origin, events);
const recorded = () => events.length - sender.remaining.length;
let isSending = false;
/**
 * What a page does before the first event is signed, after the last is recorded, and if a colleague's change overtakes one.
 *
 * `before` returns the final events, or null.
 */
export const steps = { before: async () => events, after: async () => {}, overtaken: () => {} };
let hasBegun = false;

function report(text, className = "") {
  Object.assign(outcome, { textContent: text, className });
  if (className) outcome.focus();
}

function showProgress(problem) {
  progress.hidden = false;
  progress.value = recorded();
  const signing = `${t("Đang ký và nộp; xin đừng đóng trang", "Signing and sending; keep this page open")}: ${recorded()}/${events.length}`;
  report(problem ? sentences({ problem }) : signing);
}

/** Return the reason why the unlocked key cannot sign this batch, or null. */
function obstacle(key) {
  if (key === null) return t("Hãy đăng nhập trước.", "Sign in first.");
  if (key.source !== source) return t("Anh chị đang đăng nhập cho cơ quan khác.", "You are signed in for another office.");
  if (key.use === "prepare") return t("Khóa của anh chị chỉ để soạn, không ký được.", "Your key can prepare drafts but not sign.");
  return askOpenQuestion();
}

function showFailure(error) {
  const { event } = error;
  const unit = event?.onbehalfof ?? event?.data.unit;
  const item = event && (names[event.subject].unit?.[unit] ?? event.data.name_vi ?? names[event.subject].subject[event.subject]);
  button.textContent = `${t("Ký tiếp", "Sign the rest")} (${sender.remaining.length})`;
  progress.value = recorded();
  report(`${t("Đã ghi", "Recorded")} ${recorded()}/${events.length}. ${item ? `${item}: ` : ""}${sentences(error)}`, "wrong");
  linkRefusal(outcome, error);
}

async function signAll() {
  const key = await openStoredKey(root);
  if (isSending) return;
  const reason = obstacle(key);
  if (reason !== null) {
    report(reason, "wrong");
    return;
  }
  isSending = button.disabled = true;
  showProgress();
  try {
    if (!hasBegun) {
      const final = await steps.before(key);
      if (final === null) {
        progress.hidden = true;
        button.disabled = false;
        report("");
        return;
      }
      sender.remaining = [...final];
      hasBegun = true;
    }
    await sender.send(key, showProgress);
    await sender.awaitPages();
  } catch (error) {
    button.disabled = false;
    showFailure(error);
    if (error.problem?.code === "ENTRY_REPLACED") steps.overtaken();
    return;
  } finally {
    isSending = false;
  }
  await steps.after(key);
  dropDraft(draft);
  // This page answers a POST. Without this, the Back button would later end on the browser's resubmission error.
  history.replaceState(null, "", location.href);
  const owed = document.getElementById("still-owed");
  document.querySelector("h1").textContent = owed === null ? t("Đã ghi vào sổ", "Recorded") : t("Mới ghi một phần", "Only partly recorded");
  for (const node of document.querySelectorAll("#buttons, #tried, #progress, .key, .unsigned")) node.hidden = true;
  document.getElementById("after").hidden = false;
  if (owed === null) {
    report(`${t("Đã ghi tất cả", "All are recorded")} (${events.length})`, "result");
  } else {
    owed.hidden = false;
    report(t("Đã ghi các thay đổi ở trên.", "The changes above are recorded."), "notice info");
  }
}

for (const details of review.querySelectorAll("details[data-type]")) {
  // Thousands of rows are built only for somebody who asks to see them.
  const fill = () => {
    const { type } = details.dataset;
    if (!details.open || details.children.length > 1) return;
    details.append(...eventDetails(details.firstElementChild.textContent, events.filter((event) => event.type === type), fields[type], names));
  };
  details.addEventListener("toggle", fill);
  fill();
}
tellKey((key) => {
  button.disabled = isSending || key === null || sender.remaining.length === 0;
});
button.addEventListener("click", signAll);
addEventListener("beforeunload", (event) => {
  if (isSending) event.preventDefault();
});
