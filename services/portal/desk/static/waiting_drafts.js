/** The list of drafts awaiting a signature or returned to their author, shown once a key of the unit is unlocked. */

import { draftOf, dropDraft, formsWithDraft, keepHanded, withoutBeside } from "./drafts.js";
import { Unanswered } from "./faults.js";
import { removeDraft, waitingDraft, waitingDrafts } from "./handed.js";
import { openStoredKey, watchKey } from "./keys.js";
import { momentOf, sentences } from "./problems.js";

const AGAIN_MS = 10_000;
/** The names of corrections and withdrawals, which the desk does not list as tasks. */
const REMEDY = /^(dinh-chinh|rut-lai)\./;
const at = document.getElementById("to-sign");
const { origin, root, source, code, desk, ended, over, replace, remove } = at.dataset;
const list = at.querySelector("ul");
const outcome = document.getElementById("to-sign-outcome");

const node = (name, given, ...inside) => {
  const made = Object.assign(document.createElement(name), given);
  made.append(...inside);
  return made;
};

/** Submit a draft as if it had just been filled in: to the review page, or to its form if it was returned. */
function send({ task, reason, fields, before }) {
  const form = node("form", { method: "post", action: `${desk}/${code}/${task}`, hidden: true });
  const beside = [...(reason ? [["sua", "1"]] : []), ...(before ? [["truoc", JSON.stringify(before)]] : [])];
  for (const [name, value] of [...fields, ...beside]) form.append(node("textarea", { name, value }));
  document.body.append(form);
  form.submit();
}

async function open(signer, { id }) {
  const whole = await waitingDraft(origin, signer, id);
  const form = `${code}/${whole.task}`;
  const mine = draftOf(form);
  const { version, by, at: when, reason, before } = whole;
  // Local edits made since the handover are newer than the waiting draft.
  const goesOn = mine?.id === id && mine.handed?.version === version;
  const differs = mine !== null && JSON.stringify(mine.fields) !== JSON.stringify(whole.fields);
  if (!goesOn && differs && mine.fields.length > 0 && !confirm(replace.replace("{at}", momentOf(mine.at)))) return;
  const fields = goesOn ? withoutBeside(mine.fields) : whole.fields;
  keepHanded(form, { id, fields, at: Date.now(), handed: { version, by, at: when, reason } });
  send({ task: whole.task, reason, fields, before });
}

function line(signer, one) {
  const duty = document.querySelector(`[data-draft="${code}/${one.task}"]`);
  const doing = (button, work) => button.addEventListener("click", () => work().catch((error) => {
    outcome.textContent = sentences(error);
    outcome.focus();
  }));
  const words = at.dataset[one.reason ? "returned" : "prepared"].replace("{kid}", one.by);
  const item = node("li", {}, node("strong", { textContent: one.title }), node("span", { textContent: `${words} ${momentOf(one.at)}${one.reason ? `: ${one.reason}` : ""}` }));
  if (one.key !== "active") item.append(node("span", { className: "fault", textContent: ended }));
  if (duty !== null) {
    // Point out the prepared draft, so that nobody starts the task again.
    duty.textContent = at.dataset.there;
    duty.hidden = false;
  }
  if (duty !== null || "partial" in at.dataset || REMEDY.test(one.task)) {
    const see = node("button", { type: "button", className: "main", textContent: at.dataset[one.reason ? "mend" : "see"] });
    doing(see, () => open(signer, one));
    item.append(see);
  } else {
    item.append(node("span", { textContent: over }));
  }
  const drop = node("button", { type: "button", textContent: remove });
  drop.setAttribute("aria-label", `${remove}: ${one.title}`);
  doing(drop, async () => {
    if (!confirm(at.dataset.sure.replace("{title}", one.title))) return;
    await removeDraft(origin, signer, one.id);
    await show();
  });
  item.append(drop);
  return item;
}

/** Delete the local copies of handed-over drafts that have since been signed. */
async function tidy(signer, waiting) {
  for (const form of formsWithDraft(code)) {
    const { id, handed } = draftOf(form);
    if (handed === undefined || waiting.some((one) => one.id === id)) continue;
    await waitingDraft(origin, signer, id).catch(({ problem }) => {
      if (problem?.code === "DRAFT_SIGNED") dropDraft(form);
    });
  }
}

async function show() {
  const signer = await openStoredKey(root);
  const mine = signer !== null && signer.source === source;
  document.getElementById("unseen").hidden = mine;
  const waiting = mine ? await waitingDrafts(origin, signer) : [];
  list.replaceChildren(...waiting.map((one) => line(signer, one)));
  const seen = document.getElementById("seen");
  for (const one of [seen, at]) {
    one.querySelector("span").textContent = waiting.length;
    one.hidden = waiting.length === 0;
  }
  if (mine) await tidy(signer, waiting);
}

/** Keep the list current for the unlocked key, retrying while the door is unreachable. */
export function tellWaitingDrafts() {
  let timer = 0;
  const look = async () => {
    clearTimeout(timer);
    try {
      await show();
      if (timer !== 0) outcome.textContent = "";
      timer = 0;
    } catch (error) {
      outcome.textContent = sentences(error);
      at.hidden = false;
      if (error instanceof Unanswered) timer = setTimeout(look, AGAIN_MS);
    }
  };
  watchKey(root, look);
}
