/** Spreadsheet behaviour for the tables of a year: arrow keys, Enter, and ranges pasted from Excel. */

const MOVES = { ArrowUp: [-1, 0], ArrowDown: [1, 0], Enter: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1] };

export const controlIn = (cell) => cell?.querySelector("input, select, textarea") ?? null;
const focusable = (cell) => (cell?.offsetParent ? controlIn(cell) ?? (cell.dataset.lock === undefined ? null : cell) : null);

/** Return the cell that is `down` rows and `right` columns away: null beside a row, and undefined beyond the rows. */
function cellAt(cell, down, right) {
  const row = cell.closest("tbody").rows[cell.parentElement.sectionRowIndex + down];
  return row === undefined ? undefined : row.cells[cell.cellIndex + right] ?? null;
}

/** Return whether a key moves the caret or the choice inside the control, rather than to another cell. */
function staysInside(control, key) {
  if (control.localName === "textarea") return true;
  if (control.localName === "select") return key === "ArrowUp" || key === "ArrowDown";
  const { selectionStart: start, selectionEnd: end, value } = control;
  if (typeof start !== "number" || end - start === value.length) return false;
  return (key === "ArrowLeft" && end > 0) || (key === "ArrowRight" && start < value.length);
}

function move(event) {
  const cell = event.target.closest("tbody td");
  const step = MOVES[event.key];
  if (!cell || !step || event.isComposing || event.altKey || event.target.localName === "a" || staysInside(event.target, event.key)) return;
  const [down, right] = event.key === "Enter" && event.shiftKey ? [-1, 0] : step;
  event.preventDefault();
  for (let far = 1; far < 1000; far += 1) {
    const next = cellAt(cell, down * far, right * far);
    if (next === undefined || (next === null && right !== 0)) return;
    if (focusable(next) !== null) {
      focusable(next).focus();
      focusable(next).select?.();
      return;
    }
  }
}

/** Parse the text that a spreadsheet copies: rows of tab-separated cells, quoted if they contain a line break. */
function parseRange(text) {
  const rows = [[]];
  for (const [, quoted, plain, end] of `${text.replace(/\r\n?/g, "\n").replace(/\n$/, "")}\n`.matchAll(/(?:"((?:[^"]|"")*)"|([^\t\n]*))([\t\n])/g)) {
    rows[rows.length - 1].push(quoted?.replace(/""/g, '"') ?? plain);
    if (end === "\n") rows.push([]);
  }
  return rows.slice(0, -1);
}

/** Put `text` into a control as if it had been typed or chosen, and return whether the control takes it. */
export function enter(control, text) {
  if (control.type === "checkbox") control.checked = text !== "";
  else if (control.localName === "select") {
    const option = [...control.options].find(({ label, value }) => label === text || value === text);
    if (option === undefined) return false;
    control.value = option.value;
  } else if (control.type === "file") return false;
  else control.value = text;
  return true;
}

/**
 * Make the tables in `root` behave like a spreadsheet.
 *
 * A pasted range keeps its shape. `pasted` receives the controls that were filled, and the texts that found none. A sum or a
 * computed value may be pasted over itself.
 */
export function attendGrid(root, pasted) {
  root.addEventListener("keydown", move);
  root.addEventListener("paste", (event) => {
    const start = event.target.closest("tbody td");
    const text = event.clipboardData.getData("text/plain");
    if (!start || event.target.localName === "textarea" || !/[\t\n]./s.test(text)) return;
    event.preventDefault();
    const [filled, skipped] = [[], []];
    parseRange(text).forEach((texts, down) => texts.forEach((value, right) => {
      const cell = cellAt(start, down, right);
      const control = controlIn(cell);
      if (control !== null && enter(control, value.trim())) filled.push(control);
      else if (value.trim() !== "") skipped.push([cell, value.trim()]);
    }));
    pasted(filled, skipped);
  });
}
