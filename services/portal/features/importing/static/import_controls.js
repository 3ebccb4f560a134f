/** The controls of the review page: shared lists of options, the editors of cells, and the way from one highlight to the next. */

/** Filling more lists than this at once makes a long table slow to open, so the others are filled when they are used. */
const MAX_FILLED_AT_ONCE = 300;

function fill(select) {
  const template = document.getElementById(select?.dataset.options);
  if (template === null) return;
  const { value } = select;
  delete select.dataset.options;
  select.replaceChildren(...(value === "" ? select.options : []), template.content.cloneNode(true));
  for (const option of select.options) option.defaultSelected = option.value === value;
  select.value = value;
}

/** Return the lists that split a cell of the file, or its whole column. */
function splitters(key, answers) {
  const [kind, grid, row, column] = key.split("/");
  if (kind !== "o") return [];
  const lists = document.getElementById("tach").content.cloneNode(true);
  for (const select of lists.querySelectorAll("select")) {
    select.dataset.answer = `tach/${grid}/${select.dataset.scope === "cell" ? row.split("-")[0] : "*"}/${column}`;
    const chosen = answers[select.dataset.answer] ?? "";
    for (const option of select.options) option.defaultSelected = option.value === chosen;
    select.value = chosen;
  }
  return [...lists.children];
}

function edit(cell, answers) {
  const editor = Object.assign(document.createElement("textarea"), { defaultValue: cell.textContent, rows: 2 });
  editor.dataset.answer = cell.dataset.cell;
  editor.setAttribute("aria-label", editor.value || cell.dataset.cell);
  cell.replaceChildren(editor, Object.assign(document.createElement("small"), { textContent: cell.title }), ...splitters(cell.dataset.cell, answers));
  editor.focus();
}

/** Scroll to an element, which may be inside a folded table. */
function reveal(element) {
  for (let folded = element.closest("details"); folded !== null; folded = folded.parentElement.closest("details")) folded.open = true;
  element.scrollIntoView({ block: "center", inline: "center" });
}

export function startControls(form, answers) {
  for (const select of [...form.querySelectorAll("[data-options]")].slice(0, MAX_FILLED_AT_ONCE)) fill(select);
  for (const type of ["pointerover", "focusin"]) {
    form.addEventListener(type, ({ target }) => {
      if (target.dataset.options !== undefined) fill(target);
    });
  }

  form.addEventListener("input", ({ target }) => {
    if (target.matches(".wrapping > select")) target.parentElement.dataset.chosen = target.selectedOptions[0].text;
  });

  // A row's cells become stops for the keyboard only when the row is reached, so that a large table has few.
  for (const row of form.querySelectorAll(".import-result tr")) row.querySelector("[data-cell]")?.setAttribute("tabindex", "0");
  form.addEventListener("focusin", ({ target }) => {
    for (const cell of target.closest("tr")?.querySelectorAll("[data-cell]") ?? []) cell.tabIndex = 0;
  });
  form.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || event.target.dataset.cell === undefined) return;
    event.preventDefault();
    event.target.click();
  });
  form.addEventListener("click", ({ target }) => {
    const cell = target.closest("[data-cell]");
    if (cell !== null && cell.childElementCount === 0) edit(cell, answers);
    const linked = target.closest("a[href^='#']");
    const place = linked && document.getElementById(linked.hash.slice(1));
    if (place) reveal(place);
  });

  // The list of missing fields names the answer that the text beside it gives.
  form.addEventListener("input", ({ target }) => {
    if (target.dataset.adds === undefined) return;
    const input = target.nextElementSibling;
    if (target.value === "") delete input.dataset.answer;
    else Object.assign(input.dataset, { answer: target.value, always: "" });
  });

  const highlights = [...form.querySelectorAll("[id^='hoi-']")];
  let next = 0;
  document.getElementById("cho-tiep")?.addEventListener("click", () => {
    const highlight = highlights[next++ % highlights.length];
    reveal(highlight);
    const own = form.querySelector(`[aria-describedby="${highlight.id}"]`) ?? highlight.closest(".unclear").querySelector("select, input");
    own?.focus({ preventScroll: true });
  });
}
