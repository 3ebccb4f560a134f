/** A tab of a year in the editor's browser. Typing changes the draft; the server answers with totals and refusals. */

import { askKey, tellKey } from "./key_state.js";
import { sentences } from "./problems.js";
import { YearDraft, t } from "./year_draft.js";
import { attendGrid, controlIn, enter } from "./year_grid.js";

const PAUSE_MS = 400;
const RETRY_MS = 3000;
const tables = document.getElementById("tables");
const [state, info, discard, toReview] = ["draft-state", "cell-info", "discard", "to-review"].map((id) => document.getElementById(id));
const draft = new YearDraft(tables.dataset);
const valueOf = (control) => (control.type === "checkbox" ? (control.checked ? "yes" : "") : control.dataset.file ?? control.value);
const slotsOf = (root) => [...root.querySelectorAll("[data-slot]")];
const layoutOf = (root) => `${root.children.length} ${slotsOf(root).map((cell) => `${cell.dataset.slot} ${controlIn(cell)?.type} ${controlIn(cell)?.length}`)}`;
let timer = 0;
let turn = 0;
let skipped = [];

function showState({ changes, errors }) {
  const parts = [
    changes > 0 && t(`${changes} thay đổi chưa ký`, `${changes} unsigned change${changes === "1" ? "" : "s"}`),
    errors > 0 && t(`${errors} ô cần sửa`, `${errors} to put right`),
    draft.unsaved !== null && t("Trình duyệt không lưu được: đừng đóng trang", "The browser cannot save this: keep the page open"),
  ];
  state.textContent = parts.filter(Boolean).join(" · ");
  state.className = errors > 0 ? "fault" : "";
  toReview.disabled = !(changes > 0 || errors > 0);
  discard.hidden = draft.text === "{}";
}

/** Offer to copy the first value of a column into its blank cells. */
function addFillButtons() {
  for (const heading of tables.querySelectorAll("th[data-fills]")) {
    const controls = () => [...heading.closest("table").tBodies[0].rows].map((row) => controlIn(row.cells[heading.cellIndex])).filter(Boolean);
    if (controls().length < 2) continue;
    const button = Object.assign(document.createElement("button"), { type: "button", className: "fill-down", textContent: t("↓ Chép xuống", "↓ Fill down") });
    button.setAttribute("aria-label", `${button.textContent}: ${heading.textContent}`);
    button.addEventListener("click", () => {
      const value = controls().map(valueOf).find(Boolean);
      if (value === undefined) controls()[0].focus();
      else if (controls()[0].type === "file") change(controls().filter((control) => valueOf(control) === "" && (control.dataset.file = value)));
      else change(controls().filter((control) => valueOf(control) === "" && enter(control, value)));
    });
    heading.append(button);
  }
}

/** Show the server's version of the tables. The focused control is left alone, so that typing is not disturbed. */
function show(fresh) {
  const active = document.activeElement;
  if (layoutOf(fresh) === layoutOf(tables)) {
    const cells = slotsOf(tables);
    slotsOf(fresh).forEach((source, index) => {
      const [cell, control, given] = [cells[index], controlIn(cells[index]), controlIn(source)];
      if (cell.className !== source.className) cell.className = source.className;
      if (!cell.lastElementChild.isEqualNode(source.lastElementChild)) cell.lastElementChild.replaceWith(source.lastElementChild);
      for (const name of control === null ? [] : ["aria-invalid", "placeholder", "data-recorded", "data-file"]) {
        if (given.hasAttribute(name)) control.setAttribute(name, given.getAttribute(name));
        else control.removeAttribute(name);
      }
      if (control !== null && control !== active && valueOf(control) !== valueOf(given)) enter(control, valueOf(given));
    });
    const headings = tables.querySelectorAll("tbody th");
    fresh.querySelectorAll("tbody th").forEach((source, index) => headings[index].isEqualNode(source) || headings[index].replaceWith(source));
    return;
  }
  tables.replaceChildren(...fresh.childNodes);
  addFillButtons();
  const again = active.name && [...document.getElementsByName(active.name)].find((control) => tables.contains(control));
  if (!again) return;
  again.focus();
  if (typeof active.selectionStart === "number") {
    again.value = active.value;
    again.setSelectionRange(active.selectionStart, active.selectionEnd);
  }
}

/** Say which pasted values were not taken, unless they equal the sums that now stand in their place. */
function reportSkipped() {
  const number = (text) => Number(text.replace(",", "."));
  const lost = skipped.filter(([cell, text]) => !cell || (cell.textContent.trim() !== text && number(cell.textContent) !== number(text)));
  if (lost.length > 0) {
    info.textContent = `${t("Không dán được, vì ô không sửa được hoặc nằm ngoài bảng", "Not pasted, because the cell is computed, locked or outside the table")} (${lost.length}): ${lost.slice(0, 8).map(([, text]) => text).join("; ")}`;
    info.className = "fault";
  }
  skipped = [];
}

async function refresh() {
  const mine = (turn += 1);
  try {
    const page = new DOMParser().parseFromString(await (await draft.post(location.pathname + location.search)).text(), "text/html");
    if (mine !== turn) return;
    show(page.getElementById("tables"));
    showState(page.getElementById("draft-state").dataset);
    reportSkipped();
    tables.removeAttribute("aria-busy");
  } catch {
    if (mine !== turn) return;
    state.textContent = t("Mất kết nối. Những gì đã gõ vẫn được giữ trong trình duyệt này.", "No connection. This browser keeps what you typed.");
    timer = setTimeout(refresh, RETRY_MS);
  }
}

function change(controls) {
  draft.change(controls.map((control) => [control.name, valueOf(control), control.dataset.recorded]));
  turn += 1;
  tables.setAttribute("aria-busy", "true");
  toReview.disabled = false;
  clearTimeout(timer);
  timer = setTimeout(refresh, PAUSE_MS);
}

async function upload(input) {
  state.textContent = t("Đang gửi tệp…", "Sending the file…");
  try {
    if (await draft.upload(input)) await refresh();
    else {
      state.textContent = t("Hãy mở khóa ký rồi chọn lại tệp.", "Unlock your key, then choose the file again.");
      askKey();
    }
  } catch (error) {
    state.textContent = sentences(error);
  }
  input.value = "";
}

/** Say who can change the focused cell, and link to its history. */
function describe({ target }) {
  const { lock, entry } = target.closest("[data-slot]")?.dataset ?? {};
  info.className = "";
  info.textContent = lock ? `${lock} ` : "";
  if (entry) info.append(Object.assign(document.createElement("a"), { href: tables.dataset.entries + entry, textContent: t("Lịch sử của ô này", "History of this cell") }));
}

tables.addEventListener("input", ({ target }) => {
  if (target.dataset.recorded === undefined) target.form.submit();
  else if (target.type === "file") upload(target);
  else change([target]);
});
tables.addEventListener("focusin", describe);
attendGrid(tables, (filled, lost) => {
  skipped = lost;
  change(filled);
});
toReview.addEventListener("click", () => draft.review());
discard.addEventListener("click", () => {
  if (!confirm(t("Bỏ mọi thay đổi chưa ký của năm này, ở tất cả các thẻ?", "Discard all unsigned changes of this year, on every tab?"))) return;
  draft.text = "{}";
  refresh();
});
addEventListener("storage", ({ key }) => key?.endsWith(tables.dataset.draft) && refresh());
addEventListener("pageshow", ({ persisted }) => persisted && refresh());
tellKey();
addFillButtons();
showState(state.dataset);
(draft.text === "{}" ? Promise.resolve() : refresh()).then(() => {
  const [wanted] = document.getElementsByName(decodeURIComponent(location.hash.slice(1)));
  wanted?.focus();
  document.body.classList.add("ready");
});
