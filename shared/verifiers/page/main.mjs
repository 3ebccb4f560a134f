// The form: it collects the files and the key fingerprint, runs the checks and shows the report.

import { decodeTextFile, toText } from "../core/bytes.mjs";
import { verifyArchive } from "../core/checks.mjs";
import { CheckFailure, UnreadableError } from "../core/errors.mjs";
import { parsePaperCodes } from "../core/papers.mjs";
import { findPolicy, hasFingerprint, LOG_KEY, parseKeyFingerprint, parsePolicy, readClaimedPolicy } from "../core/policy.mjs";
import { parseReceiptFiles } from "../core/receipts.mjs";
import { element, renderOtherKeysReport, renderReport } from "./report.mjs";
import { InputError, openFolder, openZip, readSlice } from "./sources.mjs";

const MAX_TEXT_FILE_BYTES = 64 << 20;
const KIND_LABELS = { archive: "Kho lưu", policy: "Tệp chính sách", receipts: "Biên nhận", paper: "Mã QR của văn bản" };
const byId = (id) => document.getElementById(id);
// The chosen files, each as { kind, name } with the archive, the policy or a read() function.
let chosen = [];
let lastAction = Promise.resolve();

async function identifyFile(file) {
  const { name } = file;
  const start = await readSlice(file, 0, 2).catch(() => {
    throw new InputError(`Không đọc được ${name}. Nếu đó là thư mục, hãy dùng nút “Chọn thư mục đã giải nén”.`);
  });
  if (/\.(docx|xlsx)$/i.test(name)) throw new InputError(`Công cụ này không đọc tệp Word, Excel. Hãy quét mã QR trên ${name} rồi dán nội dung vào bước 3.`);
  if (toText(start) === "PK") return { kind: "archive", name, archive: await openZip(file) };
  const text = file.size > MAX_TEXT_FILE_BYTES ? "" : decodeTextFile(await readSlice(file, 0, file.size));
  if (parsePaperCodes(text).length) return { kind: "paper", name, read: () => text };
  try {
    if (/^log \S+\+/m.test(text)) return { kind: "policy", name, policy: await parsePolicy(text) };
    const receipts = { kind: "receipts", name, read: () => text };
    await parseReceiptFiles([receipts]);
    return receipts;
  } catch {
    throw new InputError(`${name} không phải kho lưu (ZIP), tệp biên nhận hay tệp chính sách hợp lệ, nên không được thêm vào.`);
  }
}

// A report must never be shown beside other input than its own.
function setChosen(items) {
  chosen = items;
  byId("result").hidden = true;
  byId("chosen").replaceChildren(
    ...chosen.map((item) => {
      const remove = element("button", "", "Bỏ");
      remove.type = "button";
      remove.setAttribute("aria-label", `Bỏ ${item.name}`);
      remove.addEventListener("click", () => setChosen(chosen.filter((other) => other !== item)));
      return element("li", "", element("span", "", `${KIND_LABELS[item.kind]}: ${item.name}`), remove);
    }),
  );
}

// There is one archive and one policy. Units often give their receipts the same file name, so all are kept.
const choose = (item) => setChosen([...chosen.filter(({ kind }) => kind === "receipts" || kind === "paper" || kind !== item.kind), item]);

async function addFiles(files) {
  const messages = [];
  for (const file of files) {
    try {
      choose(await identifyFile(file));
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      messages.push(error.message);
    }
  }
  if (messages.length) throw new InputError(messages.join(" "));
}

async function loadClaimedPolicy(archive) {
  if (!archive.has(LOG_KEY)) {
    throw new InputError("Kho lưu này do phiên bản cũ tạo nên không kèm khóa của sổ. Hãy xin đơn vị vận hành tệp chính sách (policy.txt) và thêm vào bước 1; tệp đó sẽ được đối chiếu với mã nhận dạng sổ.");
  }
  return readClaimedPolicy(archive);
}

async function showProgress(done, total) {
  byId("status").textContent = `Đang kiểm tra: ${done}/${total} mục…`;
  await new Promise((resolve) => setTimeout(resolve));
}

async function buildReport() {
  const [source, given] = ["archive", "policy"].map((wanted) => chosen.find(({ kind }) => kind === wanted));
  if (!source) throw new InputError("Chưa có kho lưu. Hãy chọn tệp ZIP ở bước 1.");
  const fingerprint = await parseKeyFingerprint(byId("fingerprint").value);
  if (!fingerprint) throw new InputError("Mã nhận dạng sổ còn thiếu hoặc bị gõ sai. Hãy chép lại đủ 7 nhóm (8 nhóm nếu sổ đã thay khóa), mỗi nhóm 4 ký tự, từ biên bản.");
  const receipts = chosen.filter(({ kind }) => kind === "receipts");
  const papers = chosen.filter(({ kind }) => kind === "paper");
  const pasted = byId("papers").value.trim();
  if (pasted) papers.push({ name: "Mã QR đã dán", read: () => pasted });
  const input = { fingerprint, source: source.name, damaged: source.archive.damaged, policyName: given?.name, receiptNames: receipts.map(({ name }) => name) };
  byId("status").textContent = "Đang kiểm tra…";
  let loadPolicy;
  try {
    const policy = given?.policy ?? (await findPolicy(source.archive, await loadClaimedPolicy(source.archive), fingerprint));
    if (!policy || !(await hasFingerprint(policy, fingerprint))) return renderOtherKeysReport(input, Date.now());
    loadPolicy = () => policy;
  } catch (error) {
    if (!(error instanceof CheckFailure || error instanceof UnreadableError)) throw error;
    // An archive whose keys cannot be read still gets a report.
    loadPolicy = () => Promise.reject(error);
  }
  return renderReport(await verifyArchive({ archive: source.archive, loadPolicy, receipts, papers, onProgress: showProgress }), input, Date.now());
}

async function showReport() {
  byId("result").hidden = true;
  byId("report").replaceChildren(...(await buildReport()));
  byId("result").hidden = false;
  byId("result").focus();
}

// Run the user's actions one after another with the form disabled, and show their errors.
function runAction(action) {
  lastAction = lastAction.then(async () => {
    byId("error").textContent = "";
    byId("fields").disabled = true;
    try {
      await action();
    } catch (error) {
      byId("error").textContent = error instanceof InputError ? error.message : `Không kiểm tra được (${error.message}). Hãy chọn lại tệp, hoặc thử trình duyệt khác.`;
      byId("error").scrollIntoView({ block: "nearest" });
    }
    byId("fields").disabled = false;
    byId("status").textContent = "";
  });
}

function onFilesChosen(id, action) {
  byId(id).addEventListener("change", ({ target }) => {
    const files = [...target.files];
    target.value = "";
    if (files.length) runAction(() => action(files));
  });
}

onFilesChosen("files", addFiles);
onFilesChosen("folder", (files) => choose({ kind: "archive", name: files[0].webkitRelativePath.split("/")[0], archive: openFolder(files) }));
addEventListener("dragover", (event) => event.preventDefault());
addEventListener("drop", (event) => {
  event.preventDefault();
  const files = [...event.dataTransfer.files];
  runAction(() => addFiles(files));
});
for (const id of ["fingerprint", "papers"]) byId(id).addEventListener("input", () => (byId("result").hidden = true));
byId("form").addEventListener("submit", (event) => {
  event.preventDefault();
  runAction(showReport);
});
byId("print").addEventListener("click", () => print());
if (globalThis.crypto?.subtle) {
  byId("unsupported").hidden = true;
  byId("fields").disabled = false;
}
