/** A tab of a year in the editor's browser. Editing changes the draft; the server reads it and answers with totals and refusals. */

import { SignedOut } from "./asking.js";
import { Unanswered } from "./faults.js";
import { tellKey } from "./key_state.js";
import { linkRefusal, sentences } from "./problems.js";
import { controlIn, enter, hasCaret, replaceCells, revealErrors, textOf, updateCells, valueOf } from "./year_cells.js";
import { YearDraft, t } from "./year_draft.js";
import { FileCells } from "./year_files.js";
import { Grid } from "./year_grid.js";
import { otherPageOf } from "./year_pages.js";

const TYPING_PAUSE_MS = 400;
const ACTION_PAUSE_MS = 50;
const RETRY_MS = 3000;
const MAX_PRESS_MS = 1500;
const MAX_LISTED = 8;
const STEP_NAMES = {
  typing: t("sửa ô", "editing a cell"),
  paste: t("dán", "pasting"),
  clear: t("xóa", "clearing"),
  fill: t("chép xuống", "filling down"),
  import: t("nhập từ tệp", "the import"),
  discard: t("bỏ thay đổi", "discarding"),
};
const [tables, bar, state, info, discard, toReview, undo, redo] = ["tables", "draft-bar", "draft-state", "cell-info", "discard", "to-review", "undo", "redo"].map((id) => document.getElementById(id));
export const draft = new YearDraft(tables.dataset);
let place = tables.dataset.tab + location.search;
const grid = new Grid(tables, { read, write, open });
const files = new FileCells(tables, draft, place, () => refreshSoon(0));
let timer = 0;
let turn = 0;
/** The cell in which the user is typing, as `{ key, visit }`. The keystrokes of one visit are one step. */
let typing = null;
let isComposing = false;
let isRedrawing = false;
/** What the next answer of the server completes: pasted texts that were not taken, and the cells to bring into view. */
let pending = { skipped: [], unread: [], wanted: [] };
/** The cell to return to after the key is unlocked; undefined while the user is signed in. */
let interrupted;
/** Settles when the current press has ended. A click is lost if its target is redrawn or moved before the release. */
let released;

function tell(line, text, isFault = false) {
  Object.assign(line, { textContent: text, className: isFault ? "fault" : "" });
}

function showSteps() {
  const { done, undone } = draft.steps;
  undo.disabled = done.length === 0;
  redo.disabled = undone.length === 0;
  discard.hidden = draft.text === "{}";
}

/** Return a link to the first cell with an error. Without one on this page, it opens the list of all errors. */
function linkToError(count) {
  const link = Object.assign(document.createElement("a"), { href: "#", textContent: t(`${count} ô cần sửa`, `${count} to put right`) });
  link.dataset.cell = tables.querySelector("td:is(.invalid, .untouched) [data-recorded]")?.name ?? "";
  return link;
}

function followLink(event) {
  const { cell } = event.target.dataset;
  if (cell === undefined) return;
  event.preventDefault();
  revealErrors(tables);
  if (!showCells([cell])) draft.review();
}

function showState(page) {
  const { changes, errors } = page.getElementById("draft-state").dataset;
  // What a new year still lacks is no mistake of a user who has done nothing yet.
  const counted = draft.text !== "{}" || draft.steps.isReviewed ? errors : 0;
  const parts = [
    files.isSending && t("Tệp chưa gửi xong…", "A file is not sent yet…"),
    changes > 0 && t(`${changes} thay đổi chưa ký`, `${changes} unsigned change${changes === "1" ? "" : "s"}`),
    draft.unsaved !== null && t("Trình duyệt không lưu được: đừng đóng trang", "The browser cannot save this: keep the page open"),
  ];
  const isWrong = counted > 0 && !files.isSending;
  tell(state, parts.filter(Boolean).join(" · "), isWrong);
  if (isWrong) state.append(state.textContent && " · ", linkToError(counted));
  const isEmpty = !(changes > 0 || errors > 0);
  toReview.disabled = isEmpty || files.isSending;
  if (isEmpty) state.append(page.getElementById("nothing-to-sign")?.content.cloneNode(true) ?? t("Chưa có thay đổi nào để ký", "No change to sign yet"));
  showSteps();
}

/** Keep the focused cell and the end of the page clear of the bar, and of the grid's headings and totals. */
function reserveEdges() {
  const size = (selector, side) => [...tables.querySelectorAll(selector)].reduce((sum, one) => sum + (getComputedStyle(one).position === "sticky" ? one[side] : 0), 0);
  const { style } = document.documentElement;
  style.setProperty("--bar", `${bar.offsetHeight}px`);
  style.scrollPadding = `${size("thead", "offsetHeight") + 4}px 4px ${bar.offsetHeight + size("tr.total", "offsetHeight") + 4}px ${size("thead tr:last-child > :first-child", "offsetWidth") + 4}px`;
}

/** Offer to copy the first value of a column into its blank cells. */
function addFillButtons() {
  for (const heading of tables.querySelectorAll("th[data-fills]")) {
    const controls = () => [...heading.closest("table").tBodies[0].querySelectorAll(":scope > tr:not([data-skips-fill])")].map((row) => controlIn(row.cells[heading.cellIndex])).filter(Boolean);
    if (controls().length < 2) continue;
    const button = Object.assign(document.createElement("button"), { type: "button", className: "fill-down", textContent: t("↓ Chép xuống", "↓ Fill down") });
    button.setAttribute("aria-label", `${button.textContent}: ${heading.textContent}`);
    button.addEventListener("click", () => {
      const value = controls().map(valueOf).find(Boolean);
      if (value === undefined) controls()[0].focus();
      else write("fill", controls().filter((control) => valueOf(control) === "").map((control) => [control, value]));
    });
    heading.append(button);
  }
}

/** Return the shown controls of the cells `keys`, in the order of the page. */
function controlsOf(keys) {
  const wanted = new Set(keys);
  return [...tables.querySelectorAll("[data-recorded]")].filter(({ name }) => wanted.has(name));
}

/** Select the cells `keys`, and return whether this page has any of them. */
function showCells(keys) {
  for (const control of controlsOf(keys)) control.closest("details")?.setAttribute("open", "");
  const cells = controlsOf(keys).map((control) => control.closest("td")).filter((cell) => cell.offsetParent !== null);
  if (cells.length > 0) grid.select(cells[0], cells[cells.length - 1]);
  return cells.length > 0;
}

/** Show the server's version of the tables, and return whether that was possible without disturbing an input method. */
function show(fresh) {
  if (draft.steps.isReviewed) revealErrors(fresh);
  const typedIn = typing?.key === document.activeElement.name ? document.activeElement : null;
  if (updateCells(tables, fresh, typedIn)) return true;
  if (isComposing) return false;
  const { extent } = grid;
  isRedrawing = true;
  replaceCells(tables, fresh, typedIn);
  isRedrawing = false;
  grid.extend(grid.active === null ? [0, 0] : extent);
  addFillButtons();
  return true;
}

/** Say which pasted texts were not taken. A sum or a locked value may be pasted over itself. */
function report({ skipped, unread }) {
  const number = (text) => Number(text.replace(",", ".") || NaN);
  const lost = skipped.filter(([text, cell]) => textOf(cell()) !== text && number(textOf(cell())) !== number(text)).map(([text]) => text);
  const list = (reason, texts) => texts.length > 0 && `${reason} (${texts.length}): ${texts.slice(0, MAX_LISTED).map((text) => text.slice(0, 60)).join("; ")}${texts.length > MAX_LISTED ? "…" : ""}`;
  const reasons = [
    list(t("Không hiểu được giá trị, nên ô vẫn như cũ", "Not understood, so the cell is unchanged"), unread.map(({ text }) => text)),
    unread[0]?.advice,
    list(t("Không dán được, vì ô không sửa được hoặc nằm ngoài bảng", "Not pasted, because the cell is computed, locked or outside the table"), lost),
  ].filter(Boolean);
  if (reasons.length > 0) tell(info, reasons.map((reason) => reason.replace(/\.$/, "")).join(". "), true);
}

/** Take the pasted texts that the server could not read out of the draft, and return whether there were any. */
function retractUnread(fresh) {
  const advice = new Map([...fresh.querySelectorAll("[data-unread]")].map((control) => [control.name, control.parentElement.querySelector(".fault").textContent]));
  const retracted = advice.size === 0 ? [] : draft.retract([...advice.keys()]);
  pending.unread.push(...retracted.map(([key, text]) => ({ text, advice: advice.get(key) })));
  return retracted.length > 0;
}

function showFailure(error) {
  const kept = t("Những gì đã gõ chưa nộp, nhưng vẫn được giữ trong trình duyệt này.", "What you typed is not submitted, but this browser keeps it.");
  tell(state, `${sentences(error)} ${kept}`, true);
  linkRefusal(state, error);
  if (error instanceof Unanswered) timer = setTimeout(refresh, RETRY_MS);
}

async function refresh() {
  clearTimeout(timer);
  const mine = (turn += 1);
  const focused = document.activeElement.name;
  let page;
  try {
    page = new DOMParser().parseFromString(await draft.post(location.pathname + location.search, "text"), "text/html");
  } catch (error) {
    if (error instanceof SignedOut) interrupted ??= focused ?? "";
    if (mine === turn) showFailure(error);
    return;
  }
  await released;
  if (mine !== turn || !tables.isConnected) return;
  const fresh = page.getElementById("tables");
  if (retractUnread(fresh)) await refresh();
  else if (show(fresh)) {
    showState(page);
    files.show();
    // The draft may change the kind of year, and so its name.
    const [title, freshTitle] = [document, page].map((one) => one.querySelector(".year-title"));
    if (title.textContent !== freshTitle.textContent) title.replaceWith(freshTitle);
    if (pending.wanted.length > 0) showCells(pending.wanted);
    report(pending);
    pending = { skipped: [], unread: [], wanted: [] };
    tables.removeAttribute("aria-busy");
    tables.dispatchEvent(new CustomEvent("thidua-refreshed", { detail: page }));
  }
}

function refreshSoon(pause) {
  turn += 1;
  tables.setAttribute("aria-busy", "true");
  tables.dispatchEvent(new Event("thidua-editing"));
  toReview.disabled = files.isSending;
  showSteps();
  clearTimeout(timer);
  timer = setTimeout(refresh, pause);
}

/** Show the whole score grid, from its `address`, in place of one page. Return whether the server gave it. */
async function open(address) {
  const before = location.href;
  history.replaceState(null, "", address);
  tables.setAttribute("aria-busy", "true");
  await refresh();
  const isOpen = tables.querySelector(".paged") === null;
  if (!isOpen) history.replaceState(null, "", before);
  place = tables.dataset.tab + location.search;
  return isOpen;
}

/** Return the texts of controls. The draft goes first, because a box or a list shows a pasted text only once the server has read it. */
function read(controls) {
  const typed = draft.reader();
  return controls.map((control) => typed(control.name) ?? valueOf(control));
}

/** Apply one action of the grid. */
function write(kind, entries, skipped = []) {
  const texts = read(entries.map(([control]) => control));
  const changed = entries.filter(([, text], index) => texts[index] !== text);
  draft.change(changed.map(([control, text]) => [control.name, text, control.dataset.recorded]), { step: { kind, place } });
  for (const [control, text] of changed) enter(control, text);
  typing = null;
  pending.skipped.push(...skipped);
  tell(info, "");
  refreshSoon(ACTION_PAUSE_MS);
}

function type(control) {
  if (typing?.key !== control.name) typing = { key: control.name, visit: Math.random() };
  draft.change([[control.name, valueOf(control), control.dataset.recorded]], { step: { kind: "typing", place, visit: typing.visit } });
  if (!hasCaret(control)) typing = null;
  refreshSoon(TYPING_PAUSE_MS);
}

/** Undo or redo one step and show its cells, on their own tab if this one lacks them. */
function travel(isBack) {
  const step = draft.travel(isBack);
  if (step === undefined) return;
  const [keys, typed] = [step.cells.map(([key]) => key), draft.reader()];
  typing = null;
  for (const control of controlsOf(keys)) enter(control, typed(control.name) ?? control.dataset.recorded);
  const isShown = showCells(keys);
  pending.wanted = isShown ? [] : keys;
  tell(info, `${isBack ? t("Đã hoàn tác", "Undone") : t("Đã làm lại", "Redone")}: ${STEP_NAMES[step.kind]}.`);
  refreshSoon(ACTION_PAUSE_MS);
  if (!isShown && step.place !== place) location.assign(`${tables.dataset.address}/${step.place}#${encodeURIComponent(keys[0])}`);
}

function pressShortcut(event) {
  const { target, key, shiftKey } = event;
  // The other fields of the page, such as the passphrase, keep the browser's own undo.
  if (event.isComposing || event.altKey || (hasCaret(target) && !tables.contains(target))) return;
  const letter = event.ctrlKey || event.metaKey ? key.toLowerCase() : "";
  if (letter === "z" || letter === "y") travel(letter === "z" && !shiftKey);
  else if (key === "Escape" && typing !== null && draft.steps.done.at(-1)?.visit === typing.visit) travel(true);
  else return;
  event.preventDefault();
}

/** Say who can change the focused cell, and link to its history. */
function describe({ target }) {
  if (isRedrawing) return;
  const { lock, entry } = target.closest("[data-slot]")?.dataset ?? {};
  if (typing?.key !== target.name) typing = null;
  tell(info, lock ? `${lock} ` : "");
  if (entry) info.append(Object.assign(document.createElement("a"), { href: tables.dataset.entries + entry, textContent: t("Lịch sử của ô này", "History of this cell") }));
}

tables.addEventListener("input", ({ target }) => {
  if (target.dataset.recorded === undefined) target.form.submit();
  else if (target.type === "file") files.choose(target);
  else type(target);
});
tables.addEventListener("beforeinput", (event) => {
  // The browser's menu and a shaken phone ask for undo without a key.
  if (!event.inputType.startsWith("history")) return;
  event.preventDefault();
  travel(event.inputType === "historyUndo");
});
tables.addEventListener("compositionstart", () => {
  isComposing = true;
});
tables.addEventListener("compositionend", () => {
  isComposing = false;
  refreshSoon(TYPING_PAUSE_MS);
});
document.addEventListener("pointerdown", () => {
  released = new Promise((resolve) => {
    addEventListener("click", () => setTimeout(resolve), { once: true, capture: true });
    // Scrolling, dragging and opening a list may end without a click.
    setTimeout(resolve, MAX_PRESS_MS);
  });
});
tables.addEventListener("focusin", describe);
document.addEventListener("keydown", pressShortcut);
state.addEventListener("click", followLink);
undo.addEventListener("click", () => travel(true));
redo.addEventListener("click", () => travel(false));
draft.resumeReview();
toReview.addEventListener("click", () => draft.review());
discard.addEventListener("click", () => {
  if (!confirm(t("Bỏ mọi thay đổi chưa ký của năm này, ở tất cả các thẻ?", "Discard all unsigned changes of this year, on every tab?"))) return;
  draft.discard({ kind: "discard", place });
  typing = null;
  refreshSoon(0);
});
addEventListener("storage", ({ key }) => key?.endsWith(tables.dataset.draft) && refreshSoon(TYPING_PAUSE_MS));
addEventListener("pageshow", ({ persisted }) => persisted && refresh());
addEventListener("thidua-signed-in", () => {
  if (interrupted === undefined) return;
  showCells([interrupted]);
  interrupted = undefined;
  refresh();
});
const edges = new ResizeObserver(reserveEdges);
for (const one of [bar, tables]) edges.observe(one);
tellKey();
addFillButtons();
if (draft.steps.isReviewed) revealErrors(tables);
showState(document);
// Until the server has read the draft, which takes seconds in a large cluster, the tables look as if it were lost.
if (draft.text !== "{}") tell(state, t("Đang mở các thay đổi chưa ký…", "Opening your unsigned changes…"));
files.show();
tables.dispatchEvent(new Event("thidua-listening"));
(draft.text === "{}" ? Promise.resolve() : refresh()).then(() => {
  reserveEdges();
  const key = decodeURIComponent(location.hash.slice(1));
  const otherPage = otherPageOf(tables, key);
  if (otherPage !== undefined) {
    location.replace(otherPage + location.hash);
    return;
  }
  if (key !== "") showCells([key]);
  document.body.classList.add("ready");
});
