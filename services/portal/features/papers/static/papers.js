/** The list of papers. A paper's button gives its file, but first opens the paper if it has something to ask or to show. */

import { fields } from "./details.js";

const list = document.getElementById("papers");
const words = list.dataset;
const papers = [...list.querySelectorAll("details:has(form)")];
const seen = new Set();

const labelOf = (field) => field.closest("label");
const isMissing = (field) => "needed" in field.dataset && field.value.trim() === "";
const isGuess = (field) => labelOf(field).querySelector(":is([data-assumed], [data-carried]):not([hidden])") !== null;
const guessOf = (field) => `${field.name}=${field.value}`;

function showStates() {
  for (const paper of papers) {
    const tag = paper.querySelector("[data-state]");
    if (tag === null) continue;
    const missing = fields(paper).filter(isMissing).length;
    const guesses = fields(paper).filter(isGuess).length;
    tag.className = `tag ${missing > 0 ? "warning" : "success"}`;
    tag.textContent = missing > 0 ? words.missing.replace("#", missing) : (guesses > 0 ? words.assumed : words.ready).replace("#", guesses);
  }
}

/** Replace the shared fields that are already typed by a line with their texts. */
function foldAnswered(paper) {
  const answered = fields(paper).filter((field) => "shared" in field.dataset && field.value !== "" && !isGuess(field));
  for (const field of fields(paper)) labelOf(field).hidden = answered.includes(field);
  const line = paper.querySelector("[data-answered]");
  line.hidden = answered.length === 0;
  line.querySelector("span").textContent = answered.map((field) => field.value).join("; ");
}

function openAddressed() {
  const paper = document.getElementById(location.hash.slice(1))?.closest("#papers > li")?.querySelector("details");
  if (paper) paper.open = true;
}

for (const paper of papers) {
  paper.addEventListener("toggle", () => foldAnswered(paper));
  paper.querySelector("[data-answered] button").addEventListener("click", ({ target }) => {
    const folded = fields(paper).filter((field) => labelOf(field).hidden);
    for (const field of folded) labelOf(field).hidden = false;
    target.parentElement.hidden = true;
    folded[0].focus();
  });
  paper.querySelector("form").addEventListener("submit", (event) => {
    const guesses = fields(paper).filter(isGuess);
    const asked = fields(paper).find(isMissing) ?? guesses.find((field) => !seen.has(guessOf(field))) ?? paper.querySelector("select");
    if (!paper.open && asked) {
      event.preventDefault();
      paper.open = true;
      asked.focus();
      return;
    }
    for (const field of guesses) seen.add(guessOf(field));
  });
}
document.addEventListener("details", () => {
  showStates();
  // A loaded or deleted file changes what is answered, but a field must not vanish while the user is in its paper.
  for (const paper of papers) if (paper.open && !paper.contains(document.activeElement)) foldAnswered(paper);
});
addEventListener("hashchange", openAddressed);
showStates();
openAddressed();
