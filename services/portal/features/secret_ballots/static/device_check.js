/** Shows the warnings of device_check.html if this device lacks its office's share or credential. */

import { credentialRecordId } from "./device_secrets.js";
import { hasSecrets, seatRecords } from "./seat_records.js";
import { root } from "./signed_in.js";
import { kept } from "./store.js";

async function hasShare({ cycle, certificates }) {
  const held = (await seatRecords(root, cycle)).filter(hasSecrets);
  return held.some(({ committed }) => certificates.split(" ").includes(committed.certificate));
}

async function hasCredential({ credential }) {
  return (await kept("ballots", credentialRecordId(credential))) !== undefined;
}

const CHECKS = { share: hasShare, credential: hasCredential };

async function check() {
  for (const warning of document.querySelectorAll("[data-missing]")) {
    // A voting page at another origin has its own storage, and gives its own warning.
    if (warning.querySelector("a").origin !== location.origin) continue;
    // A browser that blocks storage has neither.
    warning.hidden = await CHECKS[warning.dataset.missing](warning.dataset).catch(() => false);
  }
}

document.addEventListener("thidua-refreshed", check, { capture: true });
document.addEventListener("visibilitychange", check);
check();
