/** Key status on key pages that need the user's own key, with in-place unlocking so that the input is preserved. */

import { holderLabel } from "./key_names.js";
import { attendOpening, isOfThisDesk } from "./key_opening.js";
import { at, tell, words } from "./key_parts.js";

attendOpening({
  say: (text, wrong) => tell("outcome", text, wrong),
  opened: () => at("own-key").focus(),
});

/** Show the key state reported by `watchKey`. */
export function showOwnKey({ open }) {
  at("own-key").textContent = open === null ? words.closed : `${words.open}: ${holderLabel(open)} ✓`;
  at("closed").hidden = isOfThisDesk(open);
}
