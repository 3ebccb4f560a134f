/** The slip that carries an invitation's link. */

import { momentOf } from "./problems.js";
import { drawQrCode } from "./qr_code.js";

const VALID_MS = 7 * 24 * 3600 * 1000;
const at = (id) => document.getElementById(id);

/** Show the slip of an invitation that was just issued; `time` is given only in a sandbox. */
export function addSlip(name, link, time) {
  const words = at("slip").dataset;
  const slip = at("slip").content.cloneNode(true);
  const part = (selector) => slip.querySelector(selector);
  part("h3").textContent = name;
  part("code").textContent = link;
  part("time").textContent = momentOf((time ? Date.parse(time) : Date.now()) + VALID_MS);
  drawQrCode(part("svg"), link);
  const [address, copy] = [part("code"), part("button")];
  copy.addEventListener("click", async () => {
    getSelection().selectAllChildren(address);
    // Without clipboard access the link stays selected for copying by hand.
    copy.textContent = await navigator.clipboard.writeText(link).then(() => words.copied, () => words.selected);
  });
  at("slips").append(slip);
  at("slips").hidden = false;
}
