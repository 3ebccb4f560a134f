/** The page of staff titles. Its state is in the form only, so leaving with unsaved work asks first. */

import "./import.js";

const form = document.getElementById("import");
const state = document.getElementById("draft-state");
const fill = document.getElementById("du-phieu");
let isUnsaved = form.dataset.unsaved !== undefined;
let isSending = false;

// This runs before the import's own handler, which sends the form.
document.addEventListener("submit", ({ target, submitter }) => {
  if (target !== form) return;
  isSending = true;
  if (form.elements.viec === undefined) return;
  const action = submitter?.dataset.do ?? "";
  form.elements.viec.value = action;
  if (action !== "") form.action = form.action.split("#")[0];
  if (action === "luu") isUnsaved = false;
}, true);

addEventListener("beforeunload", (event) => {
  if (isUnsaved && !isSending) event.preventDefault();
  // A download leaves the page open.
  isSending = false;
});

form.addEventListener("input", ({ target }) => {
  if (target.dataset.answer === undefined) return;
  if (/^(trang|xem-tep|qd\/(unit|year)|(lan|loai-nam)\/.*)$/.test(target.dataset.answer)) {
    form.action = form.action.split("#")[0];
    document.getElementById("tiep").click();
    return;
  }
  isUnsaved = true;
  if (state === null) return;
  state.textContent = state.dataset.stale;
  // The next page opens where the user was working.
  form.action = `${form.action.split("#")[0]}#${target.closest("tr[id], section[id]")?.id ?? ""}`;
});

if (fill !== null) {
  const size = document.getElementById("qd-council");
  const empty = () => [...form.querySelectorAll("[data-votes]")].filter((input) => input.value === "");
  fill.hidden = empty().length === 0;
  fill.addEventListener("click", () => {
    if (!/^\d+$/.test(size.value.trim())) return size.focus();
    for (const input of empty()) input.value = size.value.trim();
    return document.getElementById("tiep").click();
  });
}
