/** This browser's events that a restore of the server has lost. Only a person resends one or gives it up. */

import { Unanswered } from "./faults.js";
import { UNKNOWN, byAge, outboxId, requestJson, update } from "./outbox.js";
import { everything, keep, kept } from "./store.js";

const WITHHOLDING = "text-withheld";
const DAY = new Intl.DateTimeFormat("en-GB", { timeZone: "Asia/Ho_Chi_Minh" });

/** Return the problem that describes a lost event, with the day on which it first arrived. */
export function lossOf({ answer, event }) {
  const day = DAY.format(new Date(answer?.rx ?? event.time));
  return {
    code: "LOST_IN_RESTORE",
    title_vi: `Sổ đã nhận ngày ${day}, nhưng nay không còn`,
    fix_vi:
      "Nếu gửi lại, việc này tính là đến hôm nay. Nếu cần giữ ngày cũ, hãy đề nghị cơ quan chủ trì ghi thay với ngày đó. " +
      "Việc kết thúc hoặc phê duyệt thì chỉ gửi lại khi số liệu đã đúng như trước.",
    title_en: `The log received this on ${day}, but no longer has it`,
    fix_en:
      "If you resend it, it counts as arriving today. If the day matters, ask the authority to record it for you with that day. " +
      "Resend a closing or an approval only once the figures are as before.",
  };
}

/** Return whether an event may be resent. A withholding names a position, which another entry may have by now. */
export const canResend = ({ type, data }) => type.split(".")[2] !== WITHHOLDING && data?.event !== WITHHOLDING;

/** Return whether the log lacks a recorded event. Throws Unanswered if the door does not say. */
async function isMissing(door, { answer }) {
  const [, document] = await requestJson(door, `/v1/receipts/${answer.hash}`, UNKNOWN);
  if (document.code === "RECEIPT_UNKNOWN") return true;
  if (document.position === undefined) throw new Unanswered(UNKNOWN);
  return false;
}

/**
 * Mark the recorded events that a restored log lacks, and those that a later recovery has brought back.
 *
 * A chain is lost from its end, so the search goes backwards and normally ends with each chain's first request.
 */
export async function markLostEvents({ door, origin }) {
  const items = (await everything("outbox")).filter((item) => item.origin === origin);
  const wholeChains = new Set();
  try {
    for (const item of items.sort(byAge).reverse()) {
      const chain = `${item.kid} ${item.service}`;
      if (item.wasLost && item.state === "waiting") {
        // Release 0.14.0 kept a lost event as pending, to send it by itself.
        await keep("outbox", { ...item, state: "lost", token: null, wasLost: false, told: false });
      } else if (item.state === "lost" && !item.told && !(await isMissing(door, item))) {
        await keep("outbox", { ...item, state: "recorded", told: true });
      } else if (item.state === "recorded" && !wholeChains.has(chain)) {
        if (await isMissing(door, item)) await keep("outbox", { ...item, state: "lost", told: false });
        else wholeChains.add(chain);
      }
    }
  } catch (error) {
    if (!(error instanceof Unanswered)) throw error;
  }
}

/** Stop reporting the lost event with the id `eventId`. */
export const dismissLost = (origin, eventId) => update(outboxId(origin, eventId), { told: true });

/** Have the lost event with the id `eventId` signed anew by the key `kid`, with its first time and id. */
export async function resendLost(origin, eventId, kid) {
  const item = await kept("outbox", outboxId(origin, eventId));
  if (item?.state !== "lost") return;
  const event = { ...item.event };
  delete event.seen;
  const pending = { state: "waiting", token: null, hash: null, earlier: [], wasLost: false, wasResent: true };
  await keep("outbox", { ...item, ...pending, kid, event });
}
