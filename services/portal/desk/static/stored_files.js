/**
 * Stored documents: download with the unlocked key, hash verification, descriptive file names,
 * and the signers named in their digital signatures.
 */

import { withFiles } from "./archive.js";
import { openStoredKey } from "./keys.js";
import { momentOf, sentences } from "./problems.js";
import { fetchFile, fetchSignatures } from "./uploading.js";

const told = document.getElementById("told");
const { origin, root, opening, saved, closed, states, unsigned, by, at } = told.dataset;

const NOT_MADE = {
  title_vi: "Chưa lập được hồ sơ", fix_vi: "Hãy thử lại sau ít phút",
  title_en: "The dossier could not be made", fix_en: "Try again in a few minutes",
};
const TOO_LARGE = {
  title_vi: "Các tệp của hồ sơ quá lớn để gộp thành một", fix_vi: "Hãy tải từng tệp",
  title_en: "The files are too large for one archive", fix_en: "Download them one by one",
};
const fault = (problem) => Object.assign(new Error(problem.title_en), { problem });

/** Detect a file's extension from its content, because the store keeps no names. */
async function endingOf(blob) {
  const text = new TextDecoder("latin1").decode(await blob.arrayBuffer());
  const begins = { "%PDF": "pdf", "\x89PNG": "png", "ÿØÿ": "jpg" };
  const known = Object.entries(begins).find(([start]) => text.startsWith(start));
  if (known !== undefined) return known[1];
  if (text.startsWith("PK")) return text.includes("word/document") ? "docx" : text.includes("xl/workbook") ? "xlsx" : "zip";
  return "bin";
}

function download(blob, name) {
  const link = Object.assign(document.createElement("a"), { href: URL.createObjectURL(blob), download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
  return `${saved} ${name}`;
}

async function one({ sha256, file }, signer) {
  const blob = await fetchFile({ door: "", origin }, sha256, signer);
  return download(blob, `${file}.${await endingOf(blob)}`);
}

/** Build the full dossier: the server's public archive plus the unit's access-restricted uploads. */
async function whole({ archive, parts, most }, signer) {
  const answer = await fetch(archive, { cache: "no-store" }).catch(() => null);
  const made = answer?.ok ? await answer.arrayBuffer().catch(() => null) : null;
  if (made === null) throw fault(NOT_MADE);
  const files = [];
  let size = 0;
  for (const { name, sha256 } of JSON.parse(parts)) {
    const blob = await fetchFile({ door: "", origin }, sha256, signer);
    size += blob.size;
    if (size > Number(most)) throw fault(TOO_LARGE);
    files.push({ name, bytes: new Uint8Array(await blob.arrayBuffer()) });
  }
  const name = answer.headers.get("content-disposition").split('"')[1];
  return download(await withFiles(new Uint8Array(made), files), name);
}

/** Describe each signature; a certificate's owner name is untrusted text from the file. */
async function signers({ signatures }, signer) {
  const found = await fetchSignatures({ door: "", origin }, signatures, signer);
  const words = JSON.parse(states);
  const each = found.map(({ state, signer: name, issuer, signed }) => {
    const when = signed && `${at} ${momentOf(signed)}`;
    return [name, issuer && `${by} ${issuer}`, when, words[state]].filter(Boolean).join("; ");
  });
  return each.join("\n") || unsigned;
}

async function save(button) {
  const signer = await openStoredKey(root);
  if (signer === null) return closed;
  told.textContent = opening;
  const work = "archive" in button.dataset ? whole : "signatures" in button.dataset ? signers : one;
  return work(button.dataset, signer);
}

// Use event delegation, because the review page creates its buttons later.
document.addEventListener("click", async ({ target }) => {
  const button = target.closest("button:is([data-sha256], [data-archive], [data-signatures])");
  if (button === null) return;
  button.disabled = true;
  told.textContent = await save(button).catch(sentences);
  button.disabled = false;
  told.focus();
});
