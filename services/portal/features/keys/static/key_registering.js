/** Registration of another person's key from its request line, after the check code is confirmed by telephone. */

import { checkCode, readLine } from "./key_line.js";
import { showOwnKey } from "./key_here.js";
import { at, onSubmit, origin, registered, root, tell, tellFault, time, words } from "./key_parts.js";
import { openStoredKey, watchKey } from "./keys.js";
import { signAndSend } from "./sending.js";

const V1 = "thidua.units.key-registered.v1";
const V2 = "thidua.units.key-registered.v2";
const MAX_FILE_BYTES = 65536;
const { owners } = await registered();
let asked = null;
let id = null;

onSubmit("ask", async ({ line }) => {
  asked = null;
  at("confirm").hidden = true;
  tell("outcome", "");
  try {
    const read = readLine(line.value, origin);
    const owner = owners.find(({ source }) => source === read.owner);
    if (owner === undefined) return tell("outcome", words.noOwner, true);
    asked = { ...read, authority: owner.authority, code: await checkCode(read) };
    id = crypto.randomUUID();
    at("asked-owner").textContent = owner.name;
    at("asked-kid").textContent = read.kid;
    at("asked-use").textContent = read.use === "sign" ? words.signs : words.prepares;
    at("confirm").hidden = false;
    at("heard").focus();
  } catch (error) {
    tellFault("outcome", error, { line: words.noLine });
  }
  return undefined;
});

at("request-file").addEventListener("change", async ({ target }) => {
  const [file] = target.files;
  if (file === undefined) return;
  const bytes = new Uint8Array(await file.slice(0, MAX_FILE_BYTES).arrayBuffer());
  // PowerShell 5 redirects output as UTF-16.
  const text = new TextDecoder(bytes[0] === 0xff ? "utf-16le" : "utf-8").decode(bytes);
  // A private key that was chosen by mistake must not appear on the screen.
  at("line").value = text.includes("PRIVATE KEY") ? "" : text;
  at("ask").querySelector("button").click();
});

onSubmit("confirm", async ({ heard }) => {
  const letters = heard.value.toUpperCase().replace(/[^A-Z]/g, "");
  if (letters !== asked.code.replaceAll("-", "")) return tell("outcome", words.otherCode, true);
  const signer = await openStoredKey(root, { office: asked.owner.split("/")[2] });
  if (signer === null) return tell("outcome", words.closed, true);
  // A further authority gets its first key from the log's first authority, and then keeps its own.
  const authority = signer.source === asked.owner && asked.owner.startsWith("/authorities/") ? asked.owner.split("/")[2] : asked.authority;
  const byAuthority = signer.source === `/authorities/${authority}`;
  if (!byAuthority && signer.source !== asked.owner) return tell("outcome", words.notYours, true);
  const { owner, kid, use, alg, spki, proof } = asked;
  // Every judge version accepts version 1 of the event.
  const first = byAuthority && use === "sign";
  const data = { kid, owner, alg, spki, proof, ...(first ? {} : { use }) };
  const event = { id, type: first ? V1 : V2, subject: authority, time, data };
  tell("outcome", words.signing);
  try {
    const receipt = await signAndSend({ door: "", origin, event, called: document.querySelector("h1").textContent }, signer);
    for (const form of ["ask", "confirm"]) at(form).reset();
    at("confirm").hidden = true;
    tell("outcome", `${words.done.replace("{kid}", kid)} ${receipt.position}.`);
  } catch (error) {
    tellFault("outcome", error);
  }
  return undefined;
});
await watchKey(root, showOwnKey);
at("ready").hidden = true;
