/** The events that this browser has signed, and the requests that ask the door about them. */

import { fetchInTime } from "./deadline.js";
import { Unanswered } from "./faults.js";
import { everything, keep, kept } from "./store.js";

export const UNKNOWN = {
  code: "ANSWER_PENDING",
  title_vi: "Đã ký, chưa biết sổ đã ghi hay chưa",
  detail_vi: "Văn bản đã ký được giữ trong trình duyệt này.",
  fix_vi:
    "Đừng nhập lại. Khi có mạng, trang tự gửi lại đúng văn bản đó, không thành hai lần. Kết quả hiện ở đây, hoặc khi anh chị mở lại trang.",
  title_en: "Signed, but not yet confirmed as recorded",
  detail_en: "What you signed is kept in this browser.",
  fix_en:
    "Do not enter it again. It will be resent automatically when the connection returns, and recorded only once. The result appears here, or when you reopen the page.",
};

export const outboxId = (origin, id) => `${origin} ${id}`;
export const byAge = (first, second) =>
  first.at - second.at || (first.answer?.position ?? 0) - (second.answer?.position ?? 0);

export async function pendingEvents(origin) {
  const all = await everything("outbox");
  return all.filter((one) => one.origin === origin && one.state === "waiting").sort(byAge);
}

export async function update(id, changes) {
  const item = await kept("outbox", id);
  if (item !== undefined) await keep("outbox", { ...item, ...changes });
}

/** Send a request and return its status, its JSON body, and the milliseconds by which the door's clock is ahead. */
export async function requestJson(door, path, away, options = {}) {
  try {
    // Cookies carry the session, and an office's login proxy may need its own.
    const response = await fetchInTime(`${door}${path}`, { ...options, credentials: "same-origin" });
    const ahead = Date.parse(response.headers.get("date")) - Date.now();
    return [response.status, await response.json(), ahead || 0];
  } catch {
    // The connection failed, or something other than the door responded.
    throw new Unanswered(away);
  }
}
