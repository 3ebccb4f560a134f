/** The review of a decision on staff titles. The frozen workbook has the only copy of the salts, so it is downloaded before signing. */

import { ask } from "./asking.js";
import { steps } from "./batch_review.js";
import { sentences } from "./problems.js";

/** The request carries the whole workbook, which the server parses again. */
const WORKBOOK_SECONDS = 600;
const [button, note, back] = ["chot", "chot-xong", "back"].map((id) => document.getElementById(id));
const proceed = steps.before;
let isSaved = document.getElementById("unchanged") !== null;
let isGoingBack = false;

button.addEventListener("click", async () => {
  const body = new URLSearchParams([...new FormData(back), ["viec", "chot"]]);
  const read = async (response) => ({ name: response.headers.get("content-disposition")?.match(/filename="(.+)"/)?.[1], file: await response.blob() });
  const { name, file, reason } = await ask(back.action, read, { method: "POST", body }, WORKBOOK_SECONDS).catch((error) => ({ reason: sentences(error) }));
  note.textContent = name ? `✓ ${name}` : reason ?? button.dataset.failed;
  if (!name) return;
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
