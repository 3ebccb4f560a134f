/** The buttons of the conference's screen, each of which signs all events of a step and then shows the next step. */

import "./attending.js";
import { BatchSender } from "./batch_sending.js";
import "./countdown.js";
import { fetchInTime } from "./deadline.js";
import { askKey, tellKey } from "./key_state.js";
import { openStoredKey } from "./keys.js";
import { refresh, whilePaused } from "./live.js";
import { linkRefusal, sentences } from "./problems.js";
import { offerUnsavedReceipts } from "./receipt_export.js";
import { showReview } from "./step_review.js";
import "./typed_count.js";

const TICK_MS = 250;
const CATCH_UP_MS = 15_000;
const t = (vietnamese, english) => (document.documentElement.lang === "en" ? english : vietnamese);
const place = document.getElementById("live");
const { origin, root, source } = place.dataset;
const readyAt = new WeakMap();
let isSending = false;

function report(form, textContent, className = "") {
  // A refresh may have replaced the form.
  const status = document.querySelector(`#${form.id} [role="status"]`);
  return status && Object.assign(status, { textContent, className });
}

function updateButton() {
  const button = place.querySelector("button#first");
  if (button === null) return;
  const { form } = button;
  if (!readyAt.has(form)) readyAt.set(form, Date.now() + form.dataset.wait * 1000);
  const seconds = Math.ceil((readyAt.get(form) - Date.now()) / 1000);
  button.disabled = isSending || seconds > 0;
  document.getElementById("countdown").textContent = seconds > 0 ? ` (${seconds})` : "";
}

async function plan(body) {
  try {
    const response = await fetchInTime(location.href, { method: "POST", body });
    if (response.ok) return await response.json();
  } catch {
    // Reported like any other missing answer.
  }
  return { error: t("Máy chủ chưa trả lời nên chưa ký gì. Hãy bấm lại.", "The server did not answer, so nothing was signed. Press again.") };
}

/** Sign and send a step. Return the log position that it reached, why it stopped, or a review to confirm first. */
async function send(fields, confirmed) {
  const key = await openStoredKey(root);
  if (key?.source !== source) {
    askKey();
    return { error: t("Hãy đăng nhập cho cơ quan này rồi bấm lại.", "Sign in for this office, and press again.") };
  }
  if (key.use === "prepare") return { error: t("Khóa của anh chị chỉ để soạn, không ký được.", "Your key can prepare drafts but not sign.") };
  const planned = await plan(fields);
  if (planned.error) return planned;
  // The log may have changed the outcome since the visitor confirmed it.
  if (JSON.stringify(planned.review) !== JSON.stringify(confirmed)) return { review: planned.review };
  const sender = new BatchSender(origin, planned.events);
  try {
    await sender.send(key, () => {});
    return { position: Math.max(0, ...sender.positions) };
  } catch (failure) {
    // The next plan starts from the log, so it has only the events that are missing.
    const interrupted = t("Máy chủ chưa trả lời. Khi có mạng, hãy bấm lại nếu bước này vẫn còn.", "The server did not answer. Once it does, press again if this step is still shown.");
    return { error: failure.problem?.code === "DOOR_AWAY" ? interrupted : sentences(failure), failure };
  }
}

async function takeStep({ form, name, value }, confirmed) {
  const fields = new URLSearchParams(new FormData(form));
  if (name) fields.set(name, value);
  report(form, t("Đang xử lý…", "Working…"));
  const { position = 0, error, field, failure, review } = await whilePaused(() => send(fields, confirmed));
  if (review) {
    report(form, "");
    return review;
  }
  const until = Date.now() + CATCH_UP_MS;
  while ((await refresh()) < position && Date.now() < until) await new Promise((resolve) => setTimeout(resolve, TICK_MS));
  const status = report(form, error ?? "", error ? "fault" : "");
  if (status && failure) linkRefusal(status, failure);
  const control = field && document.getElementById("step")?.elements.namedItem(field);
  if (control instanceof Element) {
    control.parentElement.hidden = false;
    control.focus();
  } else if (!error && !name) {
    document.getElementById("step-title")?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }
  return null;
}

async function press(button, confirmed) {
  isSending = true;
  place.setAttribute("aria-busy", "true");
  updateButton();
  const review = await takeStep(button, confirmed).finally(() => {
    isSending = false;
    place.removeAttribute("aria-busy");
    updateButton();
  });
  if (review === null) return;
  // The dialog gives the focus back to this button, which lost it while it was disabled.
  button.focus();
  showReview(review, () => press(button, review));
}

/** Raise every hand of a group for one nominee, or lower them if all are raised. */
function toggleHands(button) {
  const controls = [...button.closest("tbody").querySelectorAll(`[data-nominee="${button.dataset.all}"] > *`)];
  const raises = !controls.every((control) => control.checked ?? control.value === "yes");
  for (const control of controls) {
    if (control.type === "checkbox") control.checked = raises;
    else control.value = raises ? "yes" : "";
  }
}

place.addEventListener("click", ({ target, detail }) => {
  const button = target.closest("button");
  if (button?.dataset.all) toggleHands(button);
  // The second click of a double click could land on the next step's button.
  if (!button?.matches('#first, [name="step"]') || isSending || detail > 1) return;
  press(button);
});
// The Enter key in a field signs nothing.
place.addEventListener("submit", (event) => event.preventDefault());
place.addEventListener("thidua-refreshed", updateButton);
tellKey();
updateButton();
setInterval(updateButton, TICK_MS);

place.addEventListener("thidua-refreshed", offerUnsavedReceipts);
offerUnsavedReceipts();
