/** The review of a decision on staff titles. The frozen workbook has the only copy of the salts, so it is downloaded before signing. */

import { steps } from "./batch_review.js";

const [button, note, back] = ["chot", "chot-xong", "back"].map((id) => document.getElementById(id));
const proceed = steps.before;
let isSaved = document.getElementById("unchanged") !== null;
let isGoingBack = false;

button.addEventListener("click", async () => {
  const body = new URLSearchParams([...new FormData(back), ["viec", "chot"]]);
  const response = await fetch(back.action, { method: "POST", body, cache: "no-store" }).catch(() => null);
  const name = response?.headers.get("content-disposition")?.match(/filename="(.+)"/)?.[1];
  const file = name && (await response.blob().catch(() => null));
  note.textContent = file ? `✓ ${name}` : button.dataset.failed;
  if (!file) return;
  const link = Object.assign(document.createElement("a"), { href: URL.createObjectURL(file), download: name });
  link.click();
  button.classList.remove("main");
  isSaved = true;
});

steps.before = async (key) => {
  if (isSaved) return proceed(key);
  note.textContent = button.dataset.first;
  button.focus();
  return null;
};

back.addEventListener("submit", () => {
  isGoingBack = true;
});
addEventListener("beforeunload", (event) => {
  if (!isSaved && !isGoingBack) event.preventDefault();
});
