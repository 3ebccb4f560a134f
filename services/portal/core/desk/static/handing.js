/** Draft handover on the form and review pages: showing the author, handing over and returning a draft. */

import { draftOf, dropDraft, idOf, keepDraft, keepHandover, withoutControlFields } from "./drafts.js";
import { putDraft, waitingDraft } from "./handed.js";
import { postOf } from "./key_names.js";
import { askKey } from "./key_state.js";
import { openStoredKey, watchKey } from "./keys.js";
import { linkRefusal, momentOf, sentences } from "./problems.js";

const section = document.getElementById("handing");
const { origin, root, source, draft, task, title, closed, prepared, returned, over, back, newer } = section?.dataset ?? {};
const outcome = document.getElementById("handing-outcome");

function report(text, wrong = false) {
  outcome.textContent = text;
  outcome.className = wrong ? "wrong" : "result";
  outcome.focus();
}

/** Show who prepared the draft or why it was returned; only another person can return it. */
function show({ open }) {
  const { handed } = draftOf(draft) ?? {};
  const authorNote = document.getElementById("came");
  authorNote.hidden = handed === undefined;
  const isOthers = open?.source === source && handed !== undefined && handed.by !== open.kid;
  document.getElementById("return").hidden = !isOthers || handed.reason !== undefined;
  document.getElementById("hand-over").classList.toggle("main", open?.use === "prepare");
  if (handed === undefined) return;
  const words = handed.reason === undefined ? prepared : returned;
  authorNote.textContent = `${words.replace("{kid}", postOf(handed.by))} ${momentOf(handed.at)}${handed.reason ? `: ${handed.reason}` : "."}`;
}

/** Store the draft at the door; after a conflict, the next attempt replaces the other person's version. */
async function upload(fields, reason) {
  const signer = await openStoredKey(root);
  if (signer === null || signer.source !== source) {
    askKey();
    return report(closed, true);
  }
  const typed = withoutControlFields(fields);
  const id = keepDraft(draft, typed) ?? idOf(draft);
  const after = draftOf(draft).handed?.version ?? 0;
  const request = { task, title, fields: typed, after, reason };
  try {
    const { version, by, at: when } = await putDraft(origin, signer, id, request);
    if (reason) {
      dropDraft(draft);
      for (const name of ["buttons", "hand-over", "return"]) document.getElementById(name)?.setAttribute("hidden", "");
    } else {
      keepHandover(draft, { handed: { version, by, at: when } });
    }
    report(reason ? back : over);
  } catch (error) {
    const message = sentences(error);
    if (error.problem.code === "DRAFT_CHANGED") {
      const { version, by, at: when } = await waitingDraft(origin, signer, id);
      keepHandover(draft, { handed: { version, by, at: when } });
    }
    report(message, true);
    linkRefusal(outcome, error);
  }
  return undefined;
}

/** Enable handing over the fields that `pairs` returns as names and texts. */
export function attendHanding(pairs) {
  // Batches cannot be handed over.
  if (section === null) return;
  watchKey(root, show);
  const onClick = (button, work) => button.addEventListener("click", async () => {
    button.disabled = true;
    await work().finally(() => {
      button.disabled = false;
    });
  });
  onClick(document.getElementById("hand-over"), () => upload(pairs()));
  onClick(document.getElementById("send-back"), async () => {
    const reason = document.getElementById("reason").value.trim();
    return reason ? upload(pairs(), reason) : document.getElementById("reason").focus();
  });
}

/** Return whether the draft is still its author's latest version, and show a message if it is not. */
export async function isNewest(signer) {
  const { id, handed } = draftOf(draft) ?? {};
  if (handed === undefined) return true;
  const now = await waitingDraft(origin, signer, id).catch((error) => {
    // If the door has lost the draft, the version shown here may be signed.
    if (error.problem?.code === "NOT_FOUND") return null;
    throw error;
  });
  if (now === null || now.version <= handed.version) return true;
  report(`${newer.replace("{kid}", postOf(now.by))} ${momentOf(now.at)}.`, true);
  return false;
}
