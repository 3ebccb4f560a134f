/** A workbook that was read: what it says becomes the drafts of its forms, in this browser alone. */

import { draftOf, keepDraft } from "./drafts.js";

const upload = document.getElementById("upload");
const file = upload.querySelector("input");

for (const form of document.querySelectorAll("form[data-draft]")) {
  const { draft } = form.dataset;
  const keep = () => keepDraft(draft, [...new FormData(form)]);
  // What was typed before stays until somebody goes on with the workbook.
  if (draftOf(draft) === null) keep();
  form.addEventListener("submit", keep);
}
document.getElementById("wrong")?.focus();

// The whole page takes the file: a small field is easily missed.
addEventListener("dragover", (event) => event.preventDefault());
addEventListener("drop", (event) => {
  event.preventDefault();
  if (event.dataTransfer.files.length === 0) return;
  file.files = event.dataTransfer.files;
  upload.requestSubmit();
});
file.addEventListener("change", () => upload.requestSubmit());
