/** A draft between two people, on its form and on its review: who prepared it, handing it over, returning it. */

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

/** Says who prepared what is on this page, or why it came back; only somebody else can return it. */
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

/** Keeps the draft at the door; when somebody else was faster, the next try takes the place of theirs. */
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

/** Lets people hand over what `pairs` gives: the fields of this page with their texts. */
export function attendHanding(pairs) {
  // What is done for many at once is not handed over.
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

/** Whether whoever prepared this has not changed it since; if they have, that is said. */
export async function isNewest(signer) {
  const { id, handed } = draftOf(draft) ?? {};
  if (handed === undefined) return true;
  const now = await waitingDraft(origin, signer, id).catch((error) => {
    // One that the door has lost may be signed as it stands here.
    if (error.problem?.code === "NOT_FOUND") return null;
    throw error;
  });
  if (now === null || now.version <= handed.version) return true;
  tell(`${newer.replace("{kid}", now.by)} ${momentOf(now.at)}.`, true);
  return false;
}
