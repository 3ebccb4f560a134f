/** The layout of long forms: subtotals of a score sheet's sections, and a steady view when rows are added. */

const form = document.getElementById("form");
const BUTTON_TOP = "thidua:added-rows-at";

function showSubtotals() {
  for (const section of form.querySelectorAll("details.part")) {
    const typed = [...section.querySelectorAll('input[name$="/points"]')].map(({ value }) => value.trim());
    const hundredths = typed.filter(Boolean).map((text) => Math.round(Number(text.replace(",", ".")) * 100));
    const total = hundredths.reduce((sum, points) => sum + points, 0) / 100;
    const tag = section.querySelector("summary .tag");
    const points = Number.isNaN(total) ? "–" : total.toLocaleString(document.documentElement.lang, { minimumFractionDigits: 1 });
    tag.textContent = `${tag.dataset.filled} ${hundredths.length}/${typed.length} · ${points} ${tag.dataset.points}`;
    tag.classList.toggle("success", hundredths.length === typed.length && !Number.isNaN(total));
  }
}

/** Put the first added row where the button that asked for it was. */
function showAddedRows() {
  const row = document.getElementById("them-dong");
  const top = sessionStorage.getItem(BUTTON_TOP);
  sessionStorage.removeItem(BUTTON_TOP);
  if (row === null || top === null) return;
  scrollBy(0, row.getBoundingClientRect().top - Number(top));
  row.querySelector("input:not([type=hidden]), select, textarea")?.focus({ preventScroll: true });
}

form.addEventListener("input", showSubtotals);
showSubtotals();
form.addEventListener("click", ({ target }) => {
  if (target.matches(".add-rows")) sessionStorage.setItem(BUTTON_TOP, target.getBoundingClientRect().top);
});
// Wait for the browser's own jump to the fragment, which is the fallback without this script.
if (document.readyState === "complete") showAddedRows();
else addEventListener("load", showAddedRows);
