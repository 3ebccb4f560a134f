/** The page of this browser's keys: the unlocked key, and unlocking another. */

import { attendOpening, offerKeys } from "./key_opening.js";
import { at, registered, root, tell, words } from "./key_parts.js";
import { closeKey, forgetKey, watchKey } from "./keys.js";

const { keys: all, owners } = await registered();
const known = all.filter(({ status }) => status === "active");
const called = (source) => owners.find((one) => one.source === source)?.name ?? source;
const told = ({ kid, source }) => `${kid} – ${called(source)}`;

function show({ open, kept }) {
  at("open").hidden = open === null;
  at("closed").hidden = open !== null;
  if (open !== null) {
    at("open-name").textContent = told(open);
    at("open-use").textContent = open.use === "prepare" ? words.prepares : "";
    at("back").href = `${words.desk}/${open.source.split("/")[2]}`;
    const signing = known.filter(({ source, use }) => source === open.source && use === "sign");
    at("alone").hidden = signing.length !== 1;
    const bare = owners.filter(({ source, authority }) =>
      open.source === `/authorities/${authority}` && !known.some((one) => one.source === source && one.use === "sign"));
    at("without").hidden = bare.length === 0;
    at("without-keys").textContent = bare.map(({ name }) => name).join("; ");
  }
  offerKeys(kept, told);
}

attendOpening({
  registered: async () => all,
  say: (text, wrong) => tell("outcome", text, wrong),
  opened: () => at("open-title").focus(),
});

at("close").addEventListener("click", async () => {
  await closeKey(root);
  tell("outcome", words.closed);
});
at("forget").addEventListener("click", async () => {
  const kid = at("stored-kid").value;
  if (!confirm(words.forget.replace("{kid}", kid))) return;
  await forgetKey(root, kid);
  tell("outcome", words.forgotten);
});

await watchKey(root, show);
at("ready").hidden = true;
