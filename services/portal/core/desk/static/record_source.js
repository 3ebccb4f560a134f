/**
 * Carry a record's date over to the next form of the same year, and its source document to the same unit's next form.
 *
 * Importing this module fills in the fields, so it must run before the form's attachments are displayed.
 */

const notice = document.getElementById("represented");
const form = document.getElementById("form");

function restore(key) {
  const last = JSON.parse(sessionStorage.getItem(key));
  const { stated, source_reference: reference } = form.elements;
  if (last === null || stated.value !== "" || document.getElementById("wrong") !== null) return;
  stated.value = last.stated;
  if (last.unit === notice.dataset.unit) {
    reference.value = last.reference;
    const file = Object.assign(document.createElement("input"), { type: "hidden", name: "source_file", value: last.file });
    form.querySelector('.files[data-name="source_file"] ul').append(file);
  }
  stated.after(Object.assign(document.createElement("p"), { className: "help", textContent: notice.dataset.remembered }));
}

function remember(key) {
  const fields = new FormData(form);
  const [stated, reference, file] = ["stated", "source_reference", "source_file"].map((name) => fields.get(name) ?? "");
  if (stated !== "") sessionStorage.setItem(key, JSON.stringify({ unit: notice.dataset.unit, stated, reference, file }));
}

/** Run `work` unless the browser denies access to its storage; the user then types the fields again. */
function withStorage(work) {
  try {
    work(`thidua/record-source/${form.dataset.source}/${form.dataset.subject}`);
  } catch (error) {
    if (!(error instanceof DOMException)) throw error;
  }
}

if (notice !== null) {
  withStorage(restore);
  form.addEventListener("submit", () => withStorage(remember));
}
