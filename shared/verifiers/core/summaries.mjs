// Sentences that tell a reader who knows no check's number what went wrong, and with whose event.

import { VIETNAM_OFFSET_MS } from "./caveats.mjs";
import { EVENT_NAMES } from "./known.mjs";

const NOUNS = { "vote-cast": ["Phiếu biểu quyết", "vote"], "report-submitted": ["Báo cáo", "report"] };
const FAULTS = {
  V01: ["đã bị sửa sau khi niêm phong", "was changed after it was sealed"],
  V06: ["không có chữ ký hợp lệ", "does not have a valid signature"],
  V07: ["được ký bằng khóa không có hiệu lực", "was signed with a key that was not valid"],
  V08: ["không nối tiếp sự kiện trước đó của cùng khóa", "does not follow the previous event of its key"],
  V09: ["được ghi hai lần", "is recorded twice"],
  V10: ["được ghi nhận sớm hơn mục trước nó", "is dated before an earlier entry"],
  V12: ["không đúng cấu trúc", "is not in the log's format"],
  V20: ["không do đúng dịch vụ và phiên bản quy tắc xét", "was not decided by the right service and version of the rules"],
};
const printable = (text) => String(text).slice(0, 80).replace(/\p{C}/gu, "?");

export function formatDay(ms) {
  const format = (locale, month, day) => new Date(ms + VIETNAM_OFFSET_MS).toLocaleDateString(locale, { timeZone: "UTC", year: "numeric", month, day });
  return { vi: format("en-GB", "2-digit", "2-digit"), en: format("en-GB", "long", "numeric") };
}

// Return the name of the office that has the given source or code. `names` is keyed by code.
export function officeName(names, source) {
  const code = String(source).split("/").at(-1);
  return printable(names.get(code) ?? code);
}

// Return the beginning of a sentence about an event, such as "Sơn La's vote of 21 November 2020".
export function describeEvent(names, { type, source, onbehalfof, kid }, ms) {
  const kind = printable(String(type).split(".")[2]);
  const [vi, en] = NOUNS[kind] ?? [`Sự kiện “${EVENT_NAMES.get(type) ?? kind}”`, `event “${kind.replaceAll("-", " ")}”`];
  const day = formatDay(ms);
  if (String(source).startsWith("/services/")) return { vi: `${vi} do máy chủ ghi ngày ${day.vi}`, en: `The server's ${en} of ${day.en}` };
  const who = officeName(names, onbehalfof ?? source ?? String(kid).split("/")[0]);
  return { vi: `${vi} của ${who} ngày ${day.vi}`, en: `${who}'s ${en} of ${day.en}` };
}

// Return the main reason why a log did not pass, or null if only a check's own message tells it. `entryAt` reads an entry.
export async function summarise(checks, caveats, names, entryAt) {
  const fails = checks.some(({ verdict }) => verdict === "fails");
  const found = caveats.filter(({ severity, summary }) => summary && severity === (fails ? "failure" : "inconclusive"));
  const fault = checks.find(({ check, verdict }) => verdict === "fails" && !found.some((caveat) => caveat.check === check));
  if (fault) {
    if (!FAULTS[fault.check] || fault.position === null) return null;
    const entry = await entryAt(fault.position).catch(() => null);
    const what = entry ? describeEvent(names, entry.event, entry.rxMs) : { vi: "Một mục", en: "An entry" };
    return { vi: `${what.vi} (mục số ${fault.position}) ${FAULTS[fault.check][0]}.`, en: `${what.en} (entry ${fault.position}) ${FAULTS[fault.check][1]}.` };
  }
  // A receipt that only reaches beyond this copy says least, and a contradicted one names the event.
  const rank = ({ kind, check }) => (kind === "receipt-unproven" ? 2 : Number(check !== "V18"));
  const summary = found.sort((a, b) => rank(a) - rank(b))[0]?.summary ?? null;
  if (found.every((caveat) => caveat.summary.en === summary.en)) return summary;
  return { vi: `${summary.vi} Các nội dung khác được nêu dưới đây.`, en: `${summary.en} More findings follow.` };
}
