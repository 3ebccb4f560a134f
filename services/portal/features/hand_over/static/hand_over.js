/** The hand-over form. The one-time key of the successor's invitation is made here, and the server gets only its public half. */

import { newOneTimeKey } from "./invitation_link.js";
import { possession } from "./key_line.js";
import { tellKey } from "./key_state.js";
import { office, origin, signIn } from "./signed_in.js";

const form = document.getElementById("hand-over");

async function prepareInvitation(field) {
  const oneTime = await newOneTimeKey(office);
  const { kid, alg, spki, link } = oneTime;
  field.value = JSON.stringify({ kid, owner: `/authorities/${office}`, alg, spki, proof: await possession(origin, oneTime) });
  sessionStorage.setItem(`thidua/invitation/${kid}`, link);
}

tellKey();
// The form asks about the signer's key, so it is shown again, with what was typed, once that key is known.
addEventListener("thidua-signed-in", async () => {
  await signIn();
  form?.append(Object.assign(document.createElement("input"), { type: "hidden", name: "sua", value: "1" }));
  form?.elements["ban-giao/don-vi"]?.remove();
  form?.submit();
});
form?.addEventListener("submit", async (event) => {
  if (!form.elements["ban-giao/thu-ky"]?.checked) return;
  event.preventDefault();
  await prepareInvitation(form.elements["giay-moi"]);
  form.submit();
});
if (form !== null) form.querySelector("[type=submit]").disabled = false;
