/** The list of drafts awaiting a signature or returned to their author, shown once a key of the unit is unlocked. */

import { draftOf, dropDraft, formsWithDraft, keepHandover, postDraft, withoutControlFields } from "./drafts.js";
import { Unanswered } from "./faults.js";
import { removeDraft, waitingDraft, waitingDrafts } from "./handed.js";
import { postOf } from "./key_names.js";
import { openStoredKey, watchKey } from "./keys.js";
import { linkRefusal, momentOf, sentences } from "./problems.js";

const AGAIN_MS = 10_000;
const section = document.getElementById("to-sign");
const { origin, root, source, code, desk, ended, replace, remove } = section.dataset;
const list = section.querySelector("ul");
const outcome = document.getElementById("to-sign-outcome");

const element = (name, properties, ...children) => {
  const created = Object.assign(document.createElement(name), properties);
  created.append(...children);
  return created;
};

async function open(signer, { id }) {
  const stored = await waitingDraft(origin, signer, id);
  const form = `${code}/${stored.task}`;
  const local = draftOf(form);
  const { version, by, at: when, reason, before } = stored;
  // Local edits made since the handover are newer than the waiting draft.
  const isContinued = local?.id === id && local.handed?.version === version;
  const differs = local !== null && JSON.stringify(local.fields) !== JSON.stringify(stored.fields);
  if (!isContinued && differs && local.fields.length > 0 && !confirm(replace.replace("{at}", momentOf(local.at)))) return;
  const fields = isContinued ? withoutControlFields(local.fields) : stored.fields;
  keepHandover(form, { id, fields, at: Date.now(), handed: { version, by, at: when, reason } });
  // A returned draft opens in its form, any other on the review page.
  postDraft(`${desk}/${form}`, form, fields, { review: !reason, before });
}

function listItem(signer, draft) {
  const taskMarker = document.querySelector(`[data-draft="${code}/${draft.task}"]`);
  const onClick = (button, work) => button.addEventListener("click", () => work().catch((error) => {
    outcome.textContent = sentences(error);
    linkRefusal(outcome, error);
    outcome.focus();
  }));
  const words = section.dataset[draft.reason ? "returned" : "prepared"].replace("{kid}", postOf(draft.by));
  const item = element("li", {}, element("strong", { textContent: draft.title }), element("span", { textContent: `${words} ${momentOf(draft.at)}${draft.reason ? `: ${draft.reason}` : ""}` }));
  if (draft.key !== "active") item.append(element("span", { className: "fault", textContent: ended }));
  if (taskMarker !== null) {
    // Point out the prepared draft, so that nobody starts the task again.
    taskMarker.textContent = section.dataset.there;
    taskMarker.hidden = false;
  }
  // The task may have changed or closed since; the server then shows what became of the text.
  const openButton = element("button", { type: "button", className: "main", textContent: section.dataset[draft.reason ? "mend" : "see"] });
  onClick(openButton, () => open(signer, draft));
  item.append(openButton);
  const removeButton = element("button", { type: "button", textContent: remove });
  removeButton.setAttribute("aria-label", `${remove}: ${draft.title}`);
  onClick(removeButton, async () => {
    if (!confirm(section.dataset.sure.replace("{title}", draft.title))) return;
    await removeDraft(origin, signer, draft.id);
    await show();
  });
  item.append(removeButton);
  return item;
}

/** Delete the local copies of handed-over drafts that have since been signed. */
async function dropSignedCopies(signer, waiting) {
  for (const form of formsWithDraft(code)) {
    const { id, handed } = draftOf(form);
    if (handed === undefined || waiting.some((draft) => draft.id === id)) continue;
    await waitingDraft(origin, signer, id).catch(({ problem }) => {
      if (problem?.code === "DRAFT_SIGNED") dropDraft(form);
    });
  }
}

async function show() {
  const signer = await openStoredKey(root);
  const isOwnKey = signer !== null && signer.source === source;
  document.getElementById("unseen").hidden = isOwnKey;
  const waiting = isOwnKey ? await waitingDrafts(origin, signer) : [];
  list.replaceChildren(...waiting.map((draft) => listItem(signer, draft)));
  const seen = document.getElementById("seen");
  for (const counter of [seen, section]) {
    counter.querySelector("span").textContent = waiting.length;
    counter.hidden = waiting.length === 0;
  }
  if (isOwnKey) await dropSignedCopies(signer, waiting);
}

/** Keep the list current for the unlocked key, retrying while the door is unreachable. */
export function watchWaitingDrafts() {
  let timer = 0;
  const refresh = async () => {
    clearTimeout(timer);
    try {
      await show();
      if (timer !== 0) outcome.textContent = "";
      timer = 0;
    } catch (error) {
      outcome.textContent = sentences(error);
      linkRefusal(outcome, error);
      section.hidden = false;
      if (error instanceof Unanswered) timer = setTimeout(refresh, AGAIN_MS);
    }
  };
  watchKey(root, refresh);
}
