/** Adding keys to a code without an invitation: for the office of a key file, and for a secretary's own unit. */

import { askOwnCode, chosenCode, finishCode, keyFields, nameCode } from "./code_form.js";
import { showOwnKey } from "./key_here.js";
import { freeKid, officeName, postSlug } from "./key_names.js";
import { keyWithoutCode, keyWithoutUnit } from "./key_offers.js";
import { at, onSubmit, root, tell, usedKids, words } from "./key_parts.js";
import { isActive, officeOf, watchKey } from "./keys.js";
import { withOwnKey } from "./registry_signing.js";

/** The keys on offer, each with its `office` and the `registrar`, an unlocked key that may register it. */
let offers = [];

function offer({ held }) {
  if (at("code-form") === null) return;
  const fromFile = keyWithoutCode(held);
  const secretary = keyWithoutUnit(held);
  const current = [];
  if (fromFile) current.push({ office: fromFile, registrar: fromFile });
  if (secretary) current.push({ office: secretary.offers.unit, registrar: secretary });
  at("add").hidden = current.length === 0;
  at("nothing").hidden = current.length > 0 || !held.some(isActive);
  if (current.length === 0 || JSON.stringify(current) === JSON.stringify(offers)) return;
  offers = current;
  at("offices").replaceChildren(...offers.map(({ office }) => {
    const label = Object.assign(document.createElement("label"), { className: "pick" });
    label.append(Object.assign(document.createElement("input"), { type: "checkbox", checked: true }), " ", officeName(office));
    return label;
  }));
  nameCode(officeName(offers[0].office));
  askOwnCode(fromFile === undefined);
}

onSubmit("add", async () => {
  const boxes = at("offices").querySelectorAll("input");
  const wanted = offers.filter((_, index) => boxes[index].checked);
  if (wanted.length === 0) return tell("outcome", words.noChoice, true);
  const chosen = await chosenCode(wanted.length);
  if (chosen === null) return undefined;
  const used = await usedKids();
  let last = chosen.signers.at(-1);
  for (const { office, registrar } of wanted) {
    if (chosen.signers.some((key) => key.source === office.source && key.use === "sign" && isActive(key))) continue;
    last = chosen.free.shift();
    const kid = freeKid(officeOf(office), postSlug(registrar.kid), used);
    const data = { kid, owner: office.source, use: "sign", ...(await keyFields(last, kid)) };
    const registry = registrar.source.startsWith("/authorities/") ? officeOf(registrar) : registrar.authority;
    if (!(await withOwnKey(registrar.source, (publish) => publish("key-registered.v2", registry, data)))) return undefined;
  }
  await finishCode(chosen, last.spki, true);
  at("nothing").hidden = true;
  at("next").href = `${words.desk}/${officeOf(wanted.at(-1).office)}`;
  at("next").hidden = false;
  return tell("outcome", words.done);
});

await watchKey(root, showOwnKey);
await watchKey(root, offer);
at("ready").hidden = true;
