/** The page of mail addresses, which only the holder of an entitled key can fetch. */

import { showOwnKey } from "./key_here.js";
import { at, onSubmit, option, origin, root, tell, tellFault, words } from "./key_parts.js";
import { openStoredKey, watchKey } from "./keys.js";
import { callNotifications } from "./notifications.js";

const TAG_BY_STATE = { active: "success", unsubscribed: "neutral", refused: "error" };
const table = at("addresses").querySelector("table");

function element(name, properties, ...children) {
  const created = Object.assign(document.createElement(name), properties);
  created.append(...children);
  return created;
}

/** Send a request and show the addresses in the response; return whether it succeeded. */
async function update(method, path, content) {
  const signer = await openStoredKey(root);
  if (signer?.source !== words.source) {
    at("addresses").hidden = true;
    table.tBodies[0].replaceChildren();
    tell("outcome", signer === null ? "" : words.notYours, true);
    return false;
  }
  try {
    const { owners } = await callNotifications(origin, signer, method, path, content);
    (words.since ? showSuspects : show)(owners);
    at("addresses").hidden = false;
    return true;
  } catch (error) {
    tellFault("outcome", error);
    return false;
  }
}

function addressRow(owner, { id, address, state, added_by: addedBy }) {
  const erase = element("button", { type: "button" }, words.erase, element("span", { className: "visually-hidden" }, ` ${address}`));
  erase.addEventListener("click", async () => {
    if (!confirm(words.question.replace("{address}", address))) return;
    if (await update("DELETE", `/addresses/${id}`)) tell("outcome", words.erased.replace("{address}", address));
  });
  return row(owner, [address, element("span", { className: `tag ${TAG_BY_STATE[state]}` }, words[state]), addedBy, erase]);
}

function row(owner, contents) {
  const cells = contents.map((content) => element("td", {}, content));
  if (contents[2] !== "") cells[2].dataset.head = table.tHead.rows[0].cells[3].textContent;
  return element("tr", {}, element("th", { scope: "row" }, owner.name), ...cells);
}

function show(owners) {
  table.tBodies[0].replaceChildren(...owners.flatMap((owner) => (owner.addresses.length === 0
    ? [row(owner, ["", at("no-address").content.cloneNode(true), "", ""])]
    : owner.addresses.map((address) => addressRow(owner, address)))));
  const selected = at("owner").value;
  at("owner").replaceChildren(...owners.map(({ code, name }) => option(code, name)));
  if (owners.some(({ code }) => code === selected)) at("owner").value = selected;
  at("owner").closest(".field").hidden = owners.length === 1;
}

/** Show the addresses that may have come from a leaked key. The service knows only which office added each, and when. */
function showSuspects(owners) {
  const isSuspect = (address) => address.added_on >= words.since && words.offices.split(" ").includes(address.added_by_code);
  const rows = owners.flatMap((owner) => owner.addresses.filter(isSuspect).map((address) => addressRow(owner, address)));
  table.tBodies[0].replaceChildren(...rows);
  table.hidden = rows.length === 0;
  at("no-suspect").hidden = rows.length > 0;
}

async function add(fields) {
  const address = fields.address.value.trim();
  if (!(await update("POST", "/addresses", { owner: fields.owner.value, address }))) return;
  fields.address.value = "";
  tell("outcome", words.added.replace("{address}", address));
}

if (!words.since) onSubmit("add", add);

await watchKey(root, (state) => {
  showOwnKey(state);
  update("GET", "/addresses");
});
at("ready").hidden = true;
