/** The import pages: the user's answers, the remembered meanings of columns, and the change of a year's draft. */

import { startControls } from "./import_controls.js";
import { YearDraft } from "./year_draft.js";

const LAYOUTS = "thidua/layouts";
const MAX_REMEMBERED = 500;

const form = document.getElementById("import");

function remembered() {
  try {
    return JSON.parse(localStorage.getItem(LAYOUTS)) ?? {};
  } catch {
    return {};
  }
}

/** Keep the meanings of columns. Their keys name the layout, so they apply only to a file with the same headings. */
function remember(answers) {
  const columns = Object.entries(answers).filter(([key]) => key.startsWith("cot/"));
  const all = Object.entries({ ...remembered(), ...Object.fromEntries(columns) });
  try {
    localStorage.setItem(LAYOUTS, JSON.stringify(Object.fromEntries(all.slice(-MAX_REMEMBERED))));
  } catch {
    // The next file then gets the same highlights.
  }
}

function draftOf(cycle) {
  const { code, title = cycle } = form.dataset;
  return new YearDraft({ draft: `${code}/nam/${cycle}`, title });
}

function send(answers, { isConfirmed = true } = {}) {
  if (!isConfirmed) form.elements["da-xem"]?.remove();
  form.elements["tra-loi"].value = JSON.stringify(answers);
  for (const field of form.querySelectorAll("[data-of-draft]")) field.remove();
  for (const [name, value] of form.dataset.cycle ? draftOf(form.dataset.cycle).fields : []) {
    const field = Object.assign(document.createElement("input"), { type: "hidden", name, value });
    field.dataset.ofDraft = "";
    form.append(field);
  }
  form.submit();
}

function startUpload() {
  const { tep: files, html, "noi-dung": text } = form.elements;
  const read = () => send(remembered());
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    html.value = "";
    read();
  });
  files.addEventListener("change", () => files.files.length > 0 && read());
  text?.addEventListener("paste", (event) => {
    // Plain text loses merged cells and line breaks, and some programs put each cell on a line.
    const markup = event.clipboardData.getData("text/html");
    if (!/<td\b/i.test(markup) || text.value !== "") return;
    event.preventDefault();
    files.value = "";
    html.value = markup.slice(markup.indexOf("<"));
    read();
  });
  addEventListener("dragover", (event) => event.preventDefault());
  addEventListener("drop", (event) => {
    if (event.dataTransfer.files.length === 0) return;
    event.preventDefault();
    files.files = event.dataTransfer.files;
    read();
  });
  // Without this script, the form would be sent without the draft, and so without its units and criteria.
  document.getElementById("doc")?.removeAttribute("disabled");
  // A file may have been chosen before this script arrived.
  if (files.files.length > 0) read();
}

function isChanged(control) {
  if (control.type === "checkbox") return control.checked !== control.defaultChecked;
  if (control.dataset.always !== undefined) return true;
  const initial = control.options === undefined ? control.defaultValue : [...control.options].find((option) => option.defaultSelected)?.value;
  return control.value !== (initial ?? "");
}

function startPreview() {
  const shown = form.elements["tra-loi"].value;
  const next = document.getElementById("tiep");
  const label = next.textContent;

  /** Copy the controls that the user has changed into `answers`, and return whether there are any. */
  function collectAnswers(answers) {
    const changed = [...form.querySelectorAll("[data-answer]")].filter(isChanged);
    for (const { type, checked, value, dataset } of changed) {
      if (type === "checkbox" && !checked && dataset.off !== undefined) answers[dataset.answer] = dataset.off;
      else if (type === "checkbox" ? !checked : type === "select-one" && value === "") delete answers[dataset.answer];
      else answers[dataset.answer] = value;
    }
    return changed.length > 0;
  }

  form.addEventListener("input", ({ target }) => {
    if (target.dataset.atOnce !== undefined) {
      form.action = `${form.action.split("#")[0]}#${target.closest("[id^='bang-']").id}`;
      next.click();
    } else if (target.dataset.answer !== undefined || target.dataset.adds !== undefined) next.textContent = collectAnswers({}) ? form.dataset.again : label;
  });

  form.addEventListener("submit", (event) => {
    event.preventDefault();
    const changed = JSON.parse(shown);
    // A change is read again first, and the other guesses stay highlighted until the user confirms the page as it is.
    if (collectAnswers(changed) || form.dataset.confirmed === undefined) return send(changed, { isConfirmed: false });
    const answers = JSON.parse(form.dataset.confirmed);
    remember(answers);
    if (form.dataset.drafts === undefined) return send(answers);
    const drafts = Object.entries(JSON.parse(form.dataset.drafts)).map(([cycle, changes]) => {
      const draft = draftOf(cycle);
      draft.change(changes, { isSeenAnew: true, step: { kind: "import", place: form.dataset.next?.split("/").pop() ?? "quy-che" } });
      return draft;
    });
    if (form.dataset.next === undefined) return send(answers);
    if (drafts.every((draft) => draft.unsaved === null)) return location.assign(form.dataset.next);
    document.getElementById("not-kept").hidden = false;
  });
  if (form.dataset.confirmed !== undefined) startControls(form, JSON.parse(shown));
  next.disabled = false;
}

if (form !== null) (form.elements.tep === undefined ? startPreview : startUpload)();
