/** The cells of a year's tables: their values, and how the server's version of them replaces the shown one. */

import { t } from "./year_draft.js";

const YES = "yes";
const COPIED_ATTRIBUTES = ["aria-invalid", "aria-label", "placeholder", "data-recorded", "data-file", "data-unread"];

export const controlIn = (cell) => cell?.querySelector("input, select, textarea") ?? null;
export const valueOf = (control) => (control.type === "checkbox" ? (control.checked ? YES : "") : control.dataset.file ?? control.value);
export const hasCaret = (control) => typeof control?.selectionStart === "number";

/** Return a cell's value as a person would write it, without its note or error. */
export function textOf(cell) {
  if (!cell || cell.classList.contains("file")) return "";
  const control = controlIn(cell);
  if (control?.localName === "select") return control.value && control.selectedOptions[0].label;
  const nodes = control === null ? [...(cell.localName === "th" ? cell : cell.lastElementChild).childNodes] : [];
  const text = control === null ? nodes.filter((node) => node.localName !== "small").map((node) => node.textContent).join("").trim() : valueOf(control);
  if (!cell.classList.contains("yes")) return text;
  return text ? t("Có", "Yes") : t("Không", "No");
}

/** Show `text` in a control. A box or a list stays as it is if only the server can read the text. */
export function enter(control, text) {
  if (control.type === "checkbox") control.checked = text === YES || (text !== "" && control.checked);
  else if (control.type === "file") control.dataset.file = text;
  else if (hasCaret(control) || [...control.options].some(({ value }) => value === text)) control.value = text;
  if (control === document.activeElement && hasCaret(control)) control.select();
}

/** Show the errors of the cells that the user has not touched, too. */
export function revealErrors(root) {
  for (const cell of root.querySelectorAll("td.untouched")) {
    cell.classList.replace("untouched", "invalid");
    controlIn(cell)?.setAttribute("aria-invalid", "true");
  }
}

const slotsOf = (root) => [...root.querySelectorAll("[data-slot]")];
const layoutOf = (root) => `${root.children.length} ${slotsOf(root).map((cell) => `${cell.dataset.slot} ${controlIn(cell)?.type}`)}`;

/** Update the cells in place if `fresh` has the same ones, and return whether it has. The control `typedIn` keeps its text. */
export function updateCells(root, fresh, typedIn) {
  if (layoutOf(fresh) !== layoutOf(root)) return false;
  const cells = slotsOf(root);
  slotsOf(fresh).forEach((source, index) => {
    const [cell, control, given] = [cells[index], controlIn(cells[index]), controlIn(source)];
    if (cell.className !== source.className) cell.className = source.className;
    if (!cell.lastElementChild.isEqualNode(source.lastElementChild)) cell.lastElementChild.replaceWith(source.lastElementChild);
    if (control === null) return;
    for (const name of COPIED_ATTRIBUTES.filter((one) => given.getAttribute(one) !== control.getAttribute(one))) {
      if (given.hasAttribute(name)) control.setAttribute(name, given.getAttribute(name));
      else control.removeAttribute(name);
    }
    const value = valueOf(given);
    if (control.localName === "select" && control.textContent !== given.textContent) control.replaceChildren(...given.childNodes);
    if (control !== typedIn && valueOf(control) !== value) enter(control, value);
  });
  const printed = root.querySelectorAll(".print-group");
  fresh.querySelectorAll(".print-group").forEach((source, index) => printed[index].replaceWith(source));
  const headings = root.querySelectorAll(".table tbody th");
  fresh.querySelectorAll(".table tbody th").forEach((source, index) => headings[index].textContent === source.textContent || headings[index].replaceWith(source));
  return true;
}

/** Replace the tables, and keep the focus. The successor of the control `typedIn` gets its text and caret. */
export function replaceCells(root, fresh, typedIn) {
  const active = document.activeElement;
  root.replaceChildren(...fresh.childNodes);
  const again = active.name && [...document.getElementsByName(active.name)].find((control) => root.contains(control));
  if (!again) return;
  again.focus({ preventScroll: true });
  if (!hasCaret(again)) return;
  if (active === typedIn) again.value = active.value;
  if (again.value === active.value) again.setSelectionRange(active.selectionStart, active.selectionEnd);
  else again.select();
}
