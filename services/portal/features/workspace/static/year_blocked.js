/** The page that lists what stops a draft from being signed: settling conflicts, and the source document's file. */

import { linkRefusal, sentences } from "./problems.js";
import { YearDraft } from "./year_draft.js";

const blocked = document.getElementById("blocked");
const draft = new YearDraft(blocked.dataset);

sessionStorage.removeItem("thidua/planned-again");
document.getElementById("wrong")?.focus();
blocked.addEventListener("click", ({ target }) => {
  const { key, text, seen } = target.dataset;
  if (key === undefined) return;
  const place = target.closest("li")?.querySelector("a").pathname.split("/").pop() ?? blocked.dataset.tab;
  draft.change(key.split(" ").map((one) => [one, text, seen]), { isSeenAnew: true, step: { kind: text === undefined ? "discard" : "typing", place } });
  draft.review();
});
const file = document.getElementById("source-file");
if (file !== null) {
  // That module needs the key's status line, which this page has only beside the file.
  import("./key_state.js").then(({ tellKey }) => tellKey());
  const send = async () => {
    if (file.files.length === 0) return;
    try {
      const stored = await draft.store(file.files[0]);
      if (stored === null) {
        (await import("./key_state.js")).askKey();
        return;
      }
      draft.change([[file.name, stored]]);
      draft.review();
    } catch (error) {
      const state = document.getElementById("upload-state");
      state.textContent = sentences(error);
      linkRefusal(state, error);
    }
    file.value = "";
  };
  file.addEventListener("change", send);
  addEventListener("thidua-signed-in", send);
}
// Until now, a click would have been lost.
for (const control of blocked.querySelectorAll("[data-key], #source-file")) control.disabled = false;
