/** File fields: files are hashed locally, uploaded to the evidence store with the unit's key and referenced by hash. */

import { draftOf, formsWithDraft } from "./drafts.js";
import { askKey } from "./key_state.js";
import { openStoredKey } from "./keys.js";
import { UPLOAD_RETRYING, linkRefusal } from "./problems.js";
import { deleteFile, storeFile } from "./uploading.js";

const english = document.documentElement.lang === "en";

/** The selected files not yet uploaded, by field; the input element itself keeps only the latest selection. */
const unsent = new WeakMap();
const isUnsent = (input) => unsent.get(input)?.length > 0;

/** Format a file size for display. */
function sizeOf(bytes) {
  const [unit, name] = bytes < 1e6 ? [1e3, "kB"] : [1e6, "MB"];
  return `${(bytes / unit).toLocaleString(english ? "en" : "vi", { maximumFractionDigits: 1 })} ${name}`;
}

/** Delete a removed file from the store, and return a note if it stays there. */
async function deleteRemoved(form, sha256) {
  // The same file may support another criterion.
  if ([...form.querySelectorAll(".files input[type=hidden]")].some(({ value }) => value.includes(sha256))) return "";
  const { root, origin, source, draft } = form.dataset;
  const kept = english ? "removed from the form, but not deleted from the store." : "đã bỏ khỏi biểu mẫu nhưng chưa xóa khỏi kho.";
  // The door checks the drafts that await signature; only this browser knows its own.
  const otherForms = formsWithDraft(source.split("/")[2]).filter((other) => other !== draft);
  if (otherForms.some((other) => JSON.stringify(draftOf(other).fields).includes(sha256))) {
    return `${kept} ${english ? "Another draft still uses it." : "Một bản nháp khác còn dùng tệp này."}`;
  }
  const signer = await openStoredKey(root);
  if (signer === null || signer.source !== source) return `${kept} ${english ? "You are not signed in." : "Chưa đăng nhập."}`;
  try {
    await deleteFile({ door: "", origin }, sha256, signer);
    return "";
  } catch (error) {
    const { problem } = error;
    if (problem === undefined) throw error;
    return problem.code === "NOT_FOUND" ? "" : `${kept} ${english ? problem.detail_en : problem.detail_vi}`;
  }
}

function storedItem(container, name, text, labels) {
  const { name: fileName, bytes, sha256 } = JSON.parse(text);
  const item = document.createElement("li");
  const remove = Object.assign(document.createElement("button"), { type: "button", textContent: labels.remove });
  remove.setAttribute("aria-label", `${labels.remove} ${fileName}`);
  remove.addEventListener("click", async () => {
    item.remove();
    container.dispatchEvent(new Event("files", { bubbles: true }));
    const note = await deleteRemoved(container.closest("form"), sha256);
    if (note) container.querySelector("ul").append(Object.assign(document.createElement("li"), { className: "help", textContent: `${fileName}: ${note}` }));
  });
  const reference = Object.assign(document.createElement("input"), { type: "hidden", name, value: text });
  item.append(reference, `${fileName}, ${sizeOf(bytes)} ✓ ${labels.kept} `, remove);
  return item;
}

/** Show the files already attached to a form: those of a draft in `texts`, or those rendered by the server. */
export function showFiles(form, texts = null) {
  for (const container of form.querySelectorAll(".files")) {
    const { name } = container.dataset;
    const list = container.querySelector("ul");
    const references = texts?.get(name) ?? [...list.querySelectorAll("input")].map(({ value }) => value);
    list.replaceChildren(...references.filter(Boolean).map((text) => storedItem(container, name, text, form.dataset)));
  }
}

function button(textContent, work) {
  const control = Object.assign(document.createElement("button"), { type: "button", textContent });
  control.addEventListener("click", work);
  return control;
}

/** A draft cannot store files, but it can list the ones to select again. */
function pendingMark(input, file) {
  const name = `can-tep/${input.closest(".files").dataset.name}`;
  return Object.assign(document.createElement("input"), { type: "hidden", name, value: file.name });
}

/** Show that the selected files are waiting for a key to be unlocked, and keep them selected. */
function waitingItem(input, { closed, unlock, remove }) {
  const files = unsent.get(input);
  const item = Object.assign(document.createElement("li"), { className: "fault", textContent: `${files.map(({ name }) => name).join("; ")}: ${closed} ` });
  item.append(...files.map((file) => pendingMark(input, file)));
  const drop = () => {
    unsent.delete(input);
    input.value = "";
    item.remove();
  };
  item.append(button(unlock, askKey), " ", button(remove, drop));
  return item;
}

/** The uploads in progress, by field. */
const underway = new Map();

/** Wait for the uploads in progress and return whether all selected files are stored. */
export async function waitForUploads(form) {
  await Promise.allSettled(underway.values());
  return !hasUnsent(form) && form.querySelector(".files li.fault") === null;
}

/** Return whether any selected file has not been uploaded yet. */
export const hasUnsent = (form) => [...form.querySelectorAll(".files input[type=file]")].some(isUnsent);

async function uploadSelected(form, container, input) {
  const { root, origin, source, subject, sending } = form.dataset;
  const list = container.querySelector("ul");
  const signer = await openStoredKey(root);
  const names = unsent.get(input).map(({ name }) => name);
  for (const old of list.querySelectorAll(".fault")) {
    // Another file's failure stays until that file is chosen again or removed.
    if (old.dataset.failed === undefined || names.includes(old.dataset.failed)) old.remove();
  }
  if (signer === null || signer.source !== source) {
    list.append(waitingItem(input, form.dataset));
    return;
  }
  while (isUnsent(input)) {
    const [file] = unsent.get(input);
    if (!input.multiple) list.replaceChildren();
    const item = Object.assign(document.createElement("li"), { textContent: `${file.name}: ${sending}…` });
    list.append(item);
    try {
      const stored = await storeFile({ door: "", origin, unit: source.split("/")[2], subject }, file, signer, (have) => {
        item.textContent = `${file.name}: ${sending} ${Math.round((100 * have) / file.size)} %`;
      }, () => {
        item.textContent = `${file.name}: ${UPLOAD_RETRYING}`;
      });
      item.replaceWith(storedItem(container, container.dataset.name, JSON.stringify(stored), form.dataset));
    } catch (error) {
      const { problem } = error;
      if (problem === undefined) throw error;
      const labels = english ? [problem.title_en, problem.detail_en, problem.fix_en] : [problem.title_vi, problem.detail_vi, problem.fix_vi];
      item.className = "fault";
      item.textContent = `${file.name}: ${labels.filter(Boolean).join(" ")}`;
      item.dataset.failed = file.name;
      linkRefusal(item, error);
      item.append(" ", pendingMark(input, file), button(form.dataset.remove, () => {
        item.remove();
        container.dispatchEvent(new Event("files", { bubbles: true }));
      }));
    }
    unsent.set(input, unsent.get(input).filter((other) => other !== file));
  }
  input.value = "";
}

/**
 * Upload files as soon as they are selected, and call `changed` whenever the form's attachments change.
 * Return a function that uploads the files that were waiting for a key.
 */
export function attendFiles(form, changed) {
  const send = async (input) => {
    if (underway.has(input) || !isUnsent(input)) return;
    underway.set(input, uploadSelected(form, input.closest(".files"), input));
    try {
      await underway.get(input);
    } finally {
      underway.delete(input);
    }
    changed();
  };
  showFiles(form);
  // After back navigation, the browser may restore the earlier selection.
  for (const input of form.querySelectorAll(".files input[type=file]")) unsent.set(input, [...input.files]);
  form.addEventListener("change", ({ target }) => {
    if (target.type !== "file") return;
    unsent.set(target, [...((target.multiple && unsent.get(target)) || []), ...target.files]);
    send(target);
  });
  form.addEventListener("files", changed);
  return () => form.querySelectorAll(".files input[type=file]").forEach(send);
}
