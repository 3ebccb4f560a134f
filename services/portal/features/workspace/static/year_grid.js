/** Spreadsheet behaviour for the tables of a year: moving, selecting a range, and copying, pasting, clearing and filling it. */

import { controlIn, hasCaret, textOf } from "./year_cells.js";
import { holdsCells, readRange, writeRange } from "./year_clipboard.js";
import { wholeGridOf } from "./year_pages.js";

const MOVES = { ArrowUp: [-1, 0], ArrowDown: [1, 0], Enter: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1] };
/** The score grid's columns for the criterion and its maximum. */
const LEADING_COLUMNS = 2;
const NEAREST = { block: "nearest", inline: "nearest" };

const cellOf = (node) => node?.closest?.("tbody :is(td, th)") ?? null;
const rowOf = (cell) => cell.parentElement.sectionRowIndex;
const isStop = (cell) => Boolean(cell.offsetParent) && (controlIn(cell) !== null || cell.dataset.lock !== undefined);
const times = (length, make) => Array.from({ length }, (_, index) => make(index));
/** Return whether the user works inside a control's text, rather than on its cell as a whole. */
const isInText = (control) => hasCaret(control) && control.selectionEnd - control.selectionStart < control.value.length;

/** Return the nearest cell in a direction for which `isWanted` holds, or null. */
function nextCell(cell, [down, right], isWanted) {
  const { rows } = cell.closest("tbody");
  for (let row = rowOf(cell) + down, column = cell.cellIndex + right; rows[row] !== undefined; row += down, column += right) {
    const next = rows[row].cells[column];
    if (next !== undefined && isWanted(next)) return next;
    if (next === undefined && right !== 0) break;
  }
  return null;
}

/** Return whether a key moves the caret inside the control, rather than to another cell. */
function staysInside(control, { key, shiftKey }) {
  if (control.localName === "textarea") return key === "Enter" || isInText(control);
  if (!isInText(control)) return false;
  return (key === "ArrowLeft" && (shiftKey || control.selectionEnd > 0)) || (key === "ArrowRight" && (shiftKey || control.selectionStart < control.value.length));
}

/** The selection in the tables below `root`. It reaches from the focused cell to the cell that is `extent` rows and columns away. */
export class Grid {
  /**
   * `write(kind, entries, skipped)` applies one action: `entries` pairs controls with their new texts, and `skipped` pairs
   * the pasted texts that found no control with a function that returns their cell. `read(controls)` returns the texts of controls.
   * `open(address)` replaces the tables with those of another address, and resolves to whether it could.
   */
  constructor(root, { read, write, open }) {
    Object.assign(this, { root, read, write, open, extent: [0, 0], isDragging: false, isTouch: false });
    root.addEventListener("keydown", (event) => this.press(event));
    root.addEventListener("pointerdown", ({ pointerType }) => Object.assign(this, { isTouch: pointerType === "touch" }));
    root.addEventListener("mousedown", (event) => this.point(event));
    root.addEventListener("mouseover", ({ target, buttons }) => this.isDragging && buttons === 1 && this.extendTo(cellOf(target)));
    addEventListener("mouseup", () => Object.assign(this, { isDragging: false }));
    root.addEventListener("input", () => this.extend([0, 0]));
    // The window losing its focus, as when the user turns to Excel, leaves the active element as it is.
    root.addEventListener("focusout", ({ target }) => target === document.activeElement || this.extend([0, 0]));
    // A box or a list has no text selection, so its clipboard events are sent to the document's body.
    for (const name of ["copy", "cut"]) document.addEventListener(name, (event) => this.copy(event));
    document.addEventListener("paste", (event) => this.paste(event));
  }

  get active() {
    return this.root.contains(document.activeElement) ? cellOf(document.activeElement) : null;
  }

  get isRange() {
    return this.extent.some((far) => far !== 0);
  }

  /** The selection's table body, first row and column, and size. */
  get box() {
    const [cell, [down, right]] = [this.active, this.extent];
    const [top, left] = [rowOf(cell) + Math.min(down, 0), cell.cellIndex + Math.min(right, 0)];
    return { body: cell.closest("tbody"), top, left, height: Math.abs(down) + 1, width: Math.abs(right) + 1 };
  }

  /** The selected cells by row. A row that is only a heading has `undefined` in their place. */
  get rows() {
    const { body, top, left, height, width } = this.box;
    return times(height, (down) => times(width, (right) => body.rows[top + down]?.cells[left + right]));
  }

  extend(extent) {
    if (!this.isRange && extent.every((far) => far === 0)) return;
    this.extent = extent;
    const selected = new Set(this.isRange ? this.rows.flat() : []);
    for (const cell of this.root.querySelectorAll("[data-selected]")) if (!selected.delete(cell)) cell.removeAttribute("data-selected");
    for (const cell of selected) cell?.setAttribute("data-selected", "");
  }

  extendTo(cell) {
    const { active } = this;
    if (active === null || cell?.closest("tbody") !== active.closest("tbody")) return;
    this.extend([rowOf(cell) - rowOf(active), cell.cellIndex - active.cellIndex]);
    if (this.isRange && hasCaret(document.activeElement)) document.activeElement.select();
  }

  /** Focus `cell` as a whole, bring it into view, and select the range from it to `last`. */
  select(cell, last = cell) {
    const control = controlIn(cell);
    if (control === null) cell.tabIndex = -1;
    (control ?? cell).focus({ preventScroll: true });
    if (hasCaret(control)) control.select();
    cell.scrollIntoView(NEAREST);
    this.extendTo(last);
  }

  point(event) {
    const { target, shiftKey, button } = event;
    const cell = cellOf(target);
    if (cell === null || button !== 0 || this.isTouch || target.closest("a")) return;
    if (shiftKey && this.active?.closest("tbody") === cell.closest("tbody") && cell !== this.active) {
      event.preventDefault();
      this.extendTo(cell);
      return;
    }
    this.isDragging = true;
    this.extend([0, 0]);
    // A second click places the caret. Lists, boxes and paragraphs react to the first.
    if (target === controlIn(cell) && (target.type !== "text" || target === document.activeElement)) return;
    event.preventDefault();
    this.select(cell);
  }

  press(event) {
    const { target, key, shiftKey } = event;
    const cell = cellOf(target);
    // Safari ends a composition before it reports the key that did so, and marks that key only by its code.
    if (cell === null || event.isComposing || event.keyCode === 229 || event.altKey || target.localName === "a") return;
    if (event.ctrlKey || event.metaKey) {
      if (key.toLowerCase() !== "d") return;
      this.fillDown();
    } else if (key === "Delete" || key === "Backspace") {
      // Input methods such as Unikey send Backspace to replace a letter, so in a single text or list it is always typing.
      if (!this.isRange && (isInText(target) || (key === "Backspace" && (hasCaret(target) || target.localName === "select")))) return;
      this.clear();
    } else if (key === "F2" && hasCaret(target)) {
      this.extend([0, 0]);
      target.setSelectionRange(target.value.length, target.value.length);
    } else if (key === "Escape") this.extend([0, 0]);
    else if (MOVES[key] === undefined || (!this.isRange && staysInside(target, event))) return;
    else if (shiftKey && key !== "Enter") this.stretch(MOVES[key]);
    else this.select(nextCell(cell, shiftKey ? MOVES.ArrowUp : MOVES[key], isStop) ?? cell);
    event.preventDefault();
  }

  stretch(direction) {
    const [{ active }, [down, right]] = [this, this.extent];
    const corner = active.closest("tbody").rows[rowOf(active) + down].cells[active.cellIndex + right] ?? active;
    const next = nextCell(corner, direction, (cell) => cell.offsetParent !== null);
    this.extendTo(next);
    next?.scrollIntoView(NEAREST);
  }

  clear() {
    this.write("clear", this.rows.flat().map(controlIn).filter(Boolean).map((control) => [control, ""]));
  }

  /** Copy each column's first value to its other selected cells. A single row takes the values above it. */
  fillDown() {
    const { rows } = this;
    const columns = rows[0].map((first, column) => {
      const above = rows.length === 1 && first ? [nextCell(first, MOVES.ArrowUp, controlIn), first] : null;
      return (above ?? rows.map((row) => row[column])).map(controlIn).filter(Boolean);
    }).filter((controls) => controls.length > 1);
    const texts = this.read(columns.map(([source]) => source));
    const entries = columns.flatMap(([source, ...controls], column) =>
      controls.filter(({ type }) => (type === "file") === (source.type === "file")).map((control) => [control, texts[column]]));
    this.write("fill", entries);
  }

  copy(event) {
    if (this.active === null || (!this.isRange && isInText(document.activeElement))) return;
    event.preventDefault();
    writeRange(event.clipboardData, this.rows.map((row) => row.map((cell) => ({ text: textOf(cell), isNumber: cell?.classList.contains("n") }))));
    if (event.type === "cut") this.clear();
  }

  /** Paste a range in its own shape, repeated if it fits the selection a whole number of times. */
  paste(event) {
    const [control, text] = [document.activeElement, event.clipboardData.getData("text/plain")];
    if (this.active === null || text === "") return;
    // In their clipboard mode, input methods paste each accented syllable, also into a cell that they have just emptied.
    const isWords = hasCaret(control) && this.active.classList.contains("line") && !/[\t\n]/.test(text) && !holdsCells(event.clipboardData);
    const isTyping = control.localName === "textarea" ? isInText(control) || !holdsCells(event.clipboardData) : isInText(control) && !/[\t\n]./s.test(text);
    const isTabular = text.includes("\t") || holdsCells(event.clipboardData);
    const isProse = hasCaret(control) && this.active.matches(".text, .prose-cell") && !isTabular;
    if ((isTyping || isWords || isProse) && !this.isRange) return;
    event.preventDefault();
    if (isProse && text.trim().includes("\n")) {
      const separator = control.localName === "textarea" ? "\n" : " ";
      this.write("paste", [[control, text.trim().split(/\r?\n/).join(separator)]], []);
      return;
    }
    this.pasteRange(readRange(event.clipboardData));
  }

  /** Paste rows of texts at the selection. If they are too wide for a page of the score grid, show all units first. */
  async pasteRange(source) {
    const { box, active } = this;
    // The number of tables for printing grows with the units that are shown.
    const bodies = () => [...this.root.querySelectorAll("tbody")].filter((one) => !one.closest(".print-group"));
    const table = bodies().indexOf(box.body);
    const whole = source.some((texts) => box.left + texts.length > active.parentElement.cells.length) ? wholeGridOf(active) : null;
    if (whole !== null && (await this.open(whole.address))) box.left += box.left < LEADING_COLUMNS ? 0 : whole.skipped;
    const [body, { top, left, height, width }] = [bodies()[table], box];
    const size = (selected, copied) => (selected % copied === 0 ? selected : copied);
    const [entries, skipped] = [[], []];
    times(size(height, source.length), (down) => {
      const [texts, cells] = [source[down % source.length], body.rows[top + down]?.cells];
      times(size(width, texts.length), (right) => {
        const [value, target] = [texts[right % texts.length], controlIn(cells?.[left + right])];
        const isRepeat = down >= source.length || right >= texts.length;
        if (target !== null && target.type !== "file") entries.push([target, value]);
        else if (value !== "" && !isRepeat) skipped.push([value, () => bodies()[table]?.rows[top + down]?.cells[left + right]]);
      });
    });
    this.write("paste", entries, skipped);
  }
}
