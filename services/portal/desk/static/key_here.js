/** On a page of keys that needs one of somebody's own: says which is open, and opens one there, so that what was typed stays. */

import { attendOpening, offerKeys } from "./key_opening.js";
import { at, registered, tell, words } from "./key_parts.js";

attendOpening({
  registered: async () => (await registered()).keys,
  say: (text, wrong) => tell("outcome", text, wrong),
  opened: () => at("own-key").focus(),
});

/** Shows what `watchKey` tells. */
export function showOwnKey({ open, kept }) {
  at("own-key").textContent = open === null ? words.closed : `${words.open}: ${open.kid} ✓`;
  at("closed").hidden = open !== null;
  offerKeys(kept, ({ kid }) => kid);
}
