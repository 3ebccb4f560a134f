/** The demo's "Work as" buttons. */

import { registrationsOf } from "./code_keys.js";
import { DEMO_KEYS } from "./demo_keys.js";
import { officeName } from "./key_names.js";
import { holdKeys, isActive } from "./keys.js";
import { readKeyFile } from "./pkcs8.js";
import { office, root, signIn } from "./signed_in.js";
import { openKey, publicHalfOf } from "./signing.js";

/** Return `{ name, signIn }` for the office `code`, or for each office if that is "". */
export async function findDemoOffices(code, say) {
  const found = [];
  for (const { pem } of DEMO_KEYS.filter((key) => code === "" || key.office === code)) {
    const raw = await readKeyFile(pem);
    const key = (await registrationsOf(await publicHalfOf(raw), say)).find(isActive);
    if (key === undefined) continue;
    found.push({
      name: officeName(key),
      async signIn() {
        await holdKeys(root, [await openKey(raw, [key])]);
        await signIn();
      },
    });
  }
  return found;
}

/** Add to `place` a button for the office whose desk is open, or on other pages for each office. */
export async function offerDemoKeys(place, { say, opened }) {
  for (const offered of await findDemoOffices(office, say)) {
    const textContent = `${place.dataset.label} ${offered.name}`;
    const button = Object.assign(document.createElement("button"), { type: "button", className: office === "" ? "" : "main", textContent });
    button.addEventListener("click", async () => {
      await offered.signIn();
      opened();
    });
    place.append(button);
  }
}
