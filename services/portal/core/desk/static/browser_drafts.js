/** The list of this browser's drafts, through which a draft stays reachable after its form has changed or closed. */

import { draftOf, dropDraft, formsWithDraft, postDraft, withoutControlFields } from "./drafts.js";
import { momentOf } from "./problems.js";

const EXCERPT_LENGTH = 80;
const section = document.getElementById("browser-drafts");
const { code, desk, closedForm, untitled, open, remove, question } = section.dataset;

const element = (name, properties) => Object.assign(document.createElement(name), properties);
const openDraft = (form) => postDraft(`${desk}/${form}#nhap`, form, draftOf(form).fields);

/** Return a draft's title; drafts of release 0.2.0 have none, so their longest text stands in. */
function titleOf({ title, fields }) {
  if (title) return title;
  const texts = withoutControlFields(fields).map(([, text]) => text).filter((text) => !text.startsWith("{"));
  const [longest = ""] = texts.sort((first, second) => second.length - first.length);
  return `${untitled}: ${longest.slice(0, EXCERPT_LENGTH)}`;
}

function listItem(form) {
  const draft = draftOf(form);
  const title = titleOf(draft);
  const label = element("span", { className: "task", textContent: `${title} ` });
  label.append(element("small", { textContent: momentOf(draft.at) }));
  const button = (text, action) => {
    const control = element("button", { type: "button", textContent: text });
    control.setAttribute("aria-label", `${text}: ${title}`);
    control.addEventListener("click", action);
    return control;
  };
  const deleteDraft = () => {
    if (!confirm(question.replace("{title}", title))) return;
    dropDraft(form);
    showList();
  };
  const item = element("li");
  item.append(label, button(open, () => openDraft(form)), button(remove, deleteDraft));
  return item;
}

function showList() {
  const forms = formsWithDraft(code);
  section.querySelector("ul").replaceChildren(...forms.map(listItem));
  section.querySelector("summary span").textContent = forms.length;
  section.hidden = forms.length === 0;
  // The server cannot know of these drafts.
  document.getElementById("nothing-to-do")?.toggleAttribute("hidden", forms.length > 0);
}

if (closedForm && draftOf(closedForm) !== null) openDraft(closedForm);
else showList();
