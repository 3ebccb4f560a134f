/** Draft handover on the form and review pages: showing the author, handing over and returning a draft. */

import { draftOf, dropDraft, idOf, keepDraft, keepHanded, withoutBeside } from "./drafts.js";
import { putDraft, waitingDraft } from "./handed.js";
import { askKey } from "./key_state.js";
import { openStoredKey, watchKey } from "./keys.js";
import { momentOf, sentences } from "./problems.js";

const at = document.getElementById("handing");
const { origin, root, source, draft, task, title, closed, prepared, returned, over, back, newer } = at?.dataset ?? {};
const outcome = document.getElementById("handing-outcome");

function tell(text, wrong = false) {
  outcome.textContent = text;
  outcome.className = wrong ? "wrong" : "result";
  outcome.focus();
}

/** Show who prepared the draft or why it was returned; only another person can return it. */
function show({ open }) {
  const { handed } = draftOf(draft) ?? {};
  const came = document.getElementById("came");
  came.hidden = handed === undefined;
  const isOthers = open?.source === source && handed !== undefined && handed.by !== open.kid;
  document.getElementById("return").hidden = !isOthers || handed.reason !== undefined;
  document.getElementById("hand-over").classList.toggle("main", open?.use === "prepare");
  if (handed === undefined) return;
  const words = handed.reason === undefined ? prepared : returned;
  came.textContent = `${words.replace("{kid}", handed.by)} ${momentOf(handed.at)}${handed.reason ? `: ${handed.reason}` : "."}`;
}

/** Store the draft at the door; after a conflict, the next attempt replaces the other person's version. */
async function put(fields, reason) {
  const signer = await openStoredKey(root);
  if (signer === null || signer.source !== source) {
    askKey();
    return tell(closed, true);
  }
  const typed = withoutBeside(fields);
  const id = keepDraft(draft, typed) ?? idOf(draft);
  const after = draftOf(draft).handed?.version ?? 0;
  const given = { task, title, fields: typed, after, reason };
  try {
    const { version, by, at: when } = await putDraft(origin, signer, id, given);
    if (reason) {
      dropDraft(draft);
      for (const name of ["buttons", "hand-over", "return"]) document.getElementById(name)?.setAttribute("hidden", "");
    } else {
      keepHanded(draft, { handed: { version, by, at: when } });
    }
    tell(reason ? back : over);
  } catch (error) {
    const said = sentences(error);
    if (error.problem.code === "DRAFT_CHANGED") {
      const { version, by, at: when } = await waitingDraft(origin, signer, id);
      keepHanded(draft, { handed: { version, by, at: when } });
    }
    tell(said, true);
  }
  return undefined;
}

/** Enable handing over the fields that `pairs` returns as names and texts. */
export function attendHanding(pairs) {
  // Batches cannot be handed over.
  if (at === null) return;
  watchKey(root, show);
  const once = (button, work) => button.addEventListener("click", async () => {
    button.disabled = true;
    await work().finally(() => {
      button.disabled = false;
    });
  });
  once(document.getElementById("hand-over"), () => put(pairs()));
  once(document.getElementById("send-back"), async () => {
    const reason = document.getElementById("reason").value.trim();
    return reason ? put(pairs(), reason) : document.getElementById("reason").focus();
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
  tell(`${newer.replace("{kid}", now.by)} ${momentOf(now.at)}.`, true);
  return false;
}
