/** Key status on key pages that need the user's own key, with in-place unlocking so that the input is preserved. */

import { keyLabel } from "./key_names.js";
import { attendOpening, offerKeys } from "./key_opening.js";
import { at, tell, words } from "./key_parts.js";

attendOpening({
  say: (text, wrong) => tell("outcome", text, wrong),
  opened: () => at("own-key").focus(),
});

/** Show the key state reported by `watchKey`. */
export function showOwnKey({ open, kept }) {
  at("own-key").textContent = open === null ? words.closed : `${words.open}: ${keyLabel(open.kid)} ✓`;
  at("closed").hidden = open !== null;
  offerKeys(kept, ({ kid }) => kid);
}
