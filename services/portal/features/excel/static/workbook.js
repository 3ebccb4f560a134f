/** Conversion of an uploaded workbook's events into form drafts, stored only in this browser. */

import { draftOf, keepDraft } from "./drafts.js";

const upload = document.getElementById("upload");
const file = upload.querySelector("input");

for (const form of document.querySelectorAll("form[data-draft]")) {
  const { draft } = form.dataset;
  const keep = () => keepDraft(draft, [...new FormData(form)]);
  // Keep an existing draft until the user continues with the workbook.
  if (draftOf(draft) === null) keep();
  form.addEventListener("submit", keep);
}
document.getElementById("wrong")?.focus();

// Accept drops on the whole page, because a small target is easy to miss.
addEventListener("dragover", (event) => event.preventDefault());
addEventListener("drop", (event) => {
  event.preventDefault();
  if (event.dataTransfer.files.length === 0) return;
  file.files = event.dataTransfer.files;
  upload.submit();
});
file.addEventListener("change", () => upload.submit());
file.dispatchEvent(new Event("thidua-listening"));
