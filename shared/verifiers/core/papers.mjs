// Check V11 for papers: the log continues the unsigned checkpoint in a paper's QR code.

import { rootsAtSizes } from "./archive.mjs";
import { areEqual } from "./bytes.mjs";

const PAPER_CODE = /^(\S{1,128}) ([1-9][0-9]{0,14}) ([A-Za-z0-9+/]{43}=)$/;

// Parse the texts of one or more QR codes, and return none if any is malformed. Scanners differ in their line breaks.
export function parsePaperCodes(text) {
  const words = text.trim().split(/\s+/);
  const checkpoints = [];
  for (let first = 0; first < words.length; first += 3) {
    const found = PAPER_CODE.exec(words.slice(first, first + 3).join(" "));
    if (!found) return [];
    checkpoints.push({ origin: found[1], size: Number(found[2]), root: Uint8Array.from(atob(found[3]), (letter) => letter.charCodeAt(0)) });
  }
  return checkpoints;
}

async function comparePaper(checkpoint, { origin, leaves, causes }) {
  if (!checkpoint) {
    return {
      state: "unreadable",
      vi: "Không đọc được mã xác nhận: nội dung mỗi mã QR phải gồm tên sổ, số mục và mã băm.",
      en: "Its checkpoint cannot be read: the text of a QR code has the log's name, size and root.",
    };
  }
  const { size, root } = checkpoint;
  if (checkpoint.origin !== origin) return { state: "other-log", vi: "Văn bản ghi tên một sổ khác.", en: "The paper names another log." };
  if (size > leaves.length) {
    return {
      state: "beyond-copy",
      vi: `Văn bản lập khi sổ có ${size} mục, nhưng bản sao chỉ có ${leaves.length} mục. Hãy tải lại; nếu sổ vẫn ngắn hơn, yêu cầu đơn vị vận hành giải trình.`,
      en: `The paper was made from ${size} entries, but this copy has only ${leaves.length}. Copy the log again; if it stays shorter, ask the operator why.`,
    };
  }
  if (areEqual((await rootsAtSizes(leaves, [size])).get(size), root)) {
    return {
      state: "continued",
      vi: `Sổ khớp với mã xác nhận trên văn bản (${size} mục đầu). Mã này không xác nhận các mục ghi sau đó. Nội dung văn bản CHƯA được xác nhận.`,
      en: `The log continues the paper's checkpoint (the first ${size} entries). Later entries are not covered. The text was NOT confirmed.`,
    };
  }
  const vi = `Văn bản và sổ không khớp nhau về ${size} mục đầu.`;
  const en = `The paper and the log disagree about the first ${size} entries.`;
  const cause = causes.find({ position: size, seen: 0 });
  if (cause) return { state: "restored", vi: `${vi} Nguyên nhân có thể là ${cause.vi}.`, en: `${en} The cause could be ${cause.en}.` };
  return {
    state: "disagrees",
    vi: `${vi} Mã trên văn bản không có chữ ký số, nên chưa thể nói bên nào sai.`,
    en: `${en} The paper's checkpoint is unsigned, so this does not show which is false.`,
  };
}

// Compare each of `papers`, given as { name, read() }, with the log. Return the results, and add a caveat for each that does not pass.
export async function checkPapers(papers, log, caveats) {
  const results = [];
  for (const { name, read } of papers) {
    const checkpoints = parsePaperCodes(await read());
    if (!checkpoints.length) checkpoints.push(null);
    for (const checkpoint of checkpoints) {
      const { state, vi, en } = await comparePaper(checkpoint, log);
      results.push({ name, size: checkpoint?.size ?? null, state, text_confirmed: false, vi, en });
      if (state === "continued") continue;
      const summary = { vi: `${name}: ${vi}`, en: `${name}: ${en}` };
      caveats.add({ kind: `paper-${state}`, check: "V11", severity: state === "disagrees" ? "failure" : "inconclusive", ...summary, summary });
    }
  }
  return results;
}
