/** Saving the signed receipts that this browser has kept, as a file for an auditor. */

import { at, origin } from "./key_parts.js";
import { everything } from "./store.js";

/** Make the section `receipts` offer the file, or say that there is nothing to save. */
export async function offerReceipts() {
  const tokens = (await everything("receipts")).filter((receipt) => receipt.origin === origin).map(({ token }) => token);
  const link = at("save-receipts");
  link.href = URL.createObjectURL(new Blob([`${tokens.join("\n")}\n`], { type: "text/plain" }));
  link.hidden = tokens.length === 0;
  at("no-receipts").hidden = tokens.length > 0;
}
