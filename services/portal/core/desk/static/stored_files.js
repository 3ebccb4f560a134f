/** Stored files on desk pages: download with the unlocked key, alone or in a ZIP, and the signers of their digital signatures. */

import { withFiles } from "./archive.js";
import { fetchInTime } from "./deadline.js";
import { askKey } from "./key_state.js";
import { openStoredKey } from "./keys.js";
import { linkRefusal, momentOf, sentences } from "./problems.js";
import { fetchFile, fetchSignatures } from "./uploading.js";

const { origin, root } = document.querySelector("meta[name=thidua-log]").dataset;
const log = { door: "", origin };
const t = (vietnamese, english) => (document.documentElement.lang === "en" ? english : vietnamese);
/** The server makes every paper of a ZIP before it answers. */
const ARCHIVE_SECONDS = 160;
const OBJECT_URL_LIFETIME_MS = 60_000;

const ARCHIVE_UNAVAILABLE = {
  title_vi: "Chưa lập được tệp ZIP", fix_vi: "Hãy thử lại sau ít phút",
  title_en: "The ZIP file could not be made", fix_en: "Try again in a few minutes",
};
const archiveTooLarge = (mebibytes) => ({
  title_vi: `Các tệp quá lớn để gộp thành một (nhiều nhất ${mebibytes} MiB)`, fix_vi: "Hãy tải từng tệp",
  title_en: `The files are too large for one archive (at most ${mebibytes} MiB)`, fix_en: "Download them one by one",
});
const problemError = (problem) => Object.assign(new Error(problem.title_en), { problem });

function save(blob, name) {
  const link = Object.assign(document.createElement("a"), { href: URL.createObjectURL(blob), download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), OBJECT_URL_LIFETIME_MS);
  return `${t("✓ Đã tải về:", "✓ Downloaded:")} ${name}`;
}

const extensionOf = (file) => file.name.split(".").pop();

async function downloadFile({ sha256, file: name }, signer) {
  const file = await fetchFile(log, sha256, signer);
  return save(file, `${name.replace(/[\\/:*?"<>|]/g, "-")}.${extensionOf(file)}`);
}

/** Download the server's public ZIP and add the restricted files; a part has a full `name`, or a `stem` without extension. */
async function downloadArchive({ archive, parts, most }, signer, report) {
  const response = await fetchInTime(archive, {}, ARCHIVE_SECONDS).catch(() => null);
  const publicPart = response?.ok ? await response.arrayBuffer().catch(() => null) : null;
  if (publicPart === null) throw problemError(ARCHIVE_UNAVAILABLE);
  const wanted = JSON.parse(parts);
  const files = [];
  let size = 0;
  for (const { name, stem, sha256 } of wanted) {
    report(`${t("Đang lấy tệp", "Fetching file")} ${files.length + 1}/${wanted.length}…`);
    const file = await fetchFile(log, sha256, signer);
    size += file.size;
    if (size > Number(most)) throw problemError(archiveTooLarge(Math.floor(Number(most) / 2 ** 20)));
    files.push({ name: name ?? `${stem}.${extensionOf(file)}`, bytes: new Uint8Array(await file.arrayBuffer()) });
  }
  return save(withFiles(new Uint8Array(publicPart), files), response.headers.get("content-disposition").split('"')[1]);
}

/** Describe each signature; a certificate's owner name is untrusted text from the file. */
async function describeSigners({ signatures: sha256, states }, signer) {
  const labels = JSON.parse(states);
  const lines = (await fetchSignatures(log, sha256, signer)).map(({ findings, signer: name, issuer, signed }) => {
    const certificate = issuer && `${t("chứng thư do", "certificate issued by")} ${issuer}`;
    const time = signed && `${t("ký lúc", "signed at")} ${momentOf(signed)}`;
    return [name, certificate, time, ...findings.map((finding) => labels[finding])].filter(Boolean).join("; ");
  });
  return lines.join("\n") || t("Tệp không có chữ ký số.", "The file has no digital signature.");
}

/** The page's one status message, which moves to the control that was used last. */
const status = Object.assign(document.createElement("span"), { id: "file-status", className: "written" });
status.setAttribute("role", "status");
const report = (text) => {
  status.textContent = text;
};
const busy = new WeakSet();

/** Do what a file link or button offers, and report the result beside it. */
export async function openStored(control) {
  if (busy.has(control)) return;
  control.after(status);
  const { dataset } = control;
  const action = "archive" in dataset ? downloadArchive : "signatures" in dataset ? describeSigners : downloadFile;
  busy.add(control);
  try {
    const signer = await openStoredKey(root);
    if (signer === null) {
      askForKey(control);
      return;
    }
    report(t("Đang lấy tệp…", "Fetching the file…"));
    report(await action(dataset, signer, report));
  } catch (error) {
    report(sentences(error));
    linkRefusal(status, error);
  } finally {
    busy.delete(control);
  }
}

function askForKey(control) {
  report(t("Hãy đăng nhập rồi bấm lại: chỉ cơ quan liên quan mới xem được tệp. ", "Sign in and try again: only the offices concerned may see the file. "));
  if (control.href && control.href !== location.href) {
    // A new tab keeps the form that the user may be filling in.
    const help = t("Cách xin quyền xem", "How to get access");
    status.append(Object.assign(document.createElement("a"), { href: control.href, target: "_blank", textContent: help }));
  }
  askKey();
}

// Use event delegation, because the review page creates its links later.
document.addEventListener("click", (event) => {
  const control = event.target.closest("[data-sha256], [data-archive], [data-signatures]");
  if (control === null) return;
  event.preventDefault();
  openStored(control);
});
