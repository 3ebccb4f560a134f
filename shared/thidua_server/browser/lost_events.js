/** Finding this browser's events that a restore of the server has lost, and deciding when to resend them. */

import { Unanswered } from "./faults.js";
import { UNKNOWN, byAge, outboxId, requestJson, update } from "./outbox.js";
import { everything, keep } from "./store.js";

/** The event types that close or approve whatever the log has when they arrive. */
const SETTLING_TYPE = /(-closed|-concluded|ranking-approved|scores-accepted)\.v\d+$/;
/** The refusals that no other resent event can lift. */
const FINAL_CODES = ["DUPLICATE_ID", "NEWER_IN_FORCE", "POSITION_LOST"];
const WITHHOLDING = "text-withheld";

export const LOST = {
  code: "LOST_IN_RESTORE",
  title_vi: "Sổ đã được khôi phục và không còn văn bản này",
  detail_vi: "Không gửi lại nguyên bản đã ký được.",
  fix_vi: "Xem trên bàn làm việc: nếu chưa ai nộp lại thì nhập và ký lại.",
  title_en: "The log was restored and no longer has this",
  detail_en: "It cannot be resent as it was signed.",
  fix_en: "Check the desk: unless somebody has submitted it again, enter and sign it again.",
};
const ON_REQUEST = {
  code: "RESEND_ON_REQUEST",
  title_vi: "Việc này chốt số liệu đang có, nên không tự gửi lại",
  fix_vi: "Chỉ gửi lại khi cơ quan chủ trì và các đơn vị đã gửi lại xong, và số liệu đúng như trước.",
  title_en: "This settles the current figures, so it is not resent automatically",
  fix_en: "Resend it only once the authority and the units have resent theirs, and the figures are as before.",
};
const AWAITS_OTHERS = {
  fix_vi: "Có thể một việc có trước chưa được gửi lại. Trang sẽ tự gửi khi sổ nhận được; gửi ngay thì bị từ chối.",
  fix_en:
    "An earlier event may not be back yet. This page resends it once the log would accept it; sent now, it is refused.",
};
export const AWAITS_TURN = {
  code: "AWAITS_TURN",
  title_vi: "Sẽ tự gửi sau việc ở trên",
  fix_vi: "Nếu không chờ được, như khi thu hồi khóa hoặc gỡ nội dung, hãy nhập lại ngay.",
  title_en: "This is resent after the event above",
  fix_en: "If it cannot wait, like a revocation or a takedown, enter it again now.",
};

/**
 * Make the recorded events that a restored log lacks pending again. Call this before signing anything new.
 *
 * A restore loses the end of the log, so the search goes backwards and normally ends with its first request.
 */
export async function requeueLostEvents({ door, origin }) {
  const recorded = (await everything("outbox")).filter((item) => item.origin === origin && item.state === "recorded");
  const lost = [];
  try {
    for (const item of recorded.sort(byAge).reverse()) {
      const [, document] = await requestJson(door, `/v1/receipts/${item.answer.hash}`, UNKNOWN);
      if (document.code !== "RECEIPT_UNKNOWN") break;
      lost.unshift(item);
    }
  } catch (error) {
    if (!(error instanceof Unanswered)) throw error;
  }
  for (const item of lost) {
    const outcome = item.recordedToken
      ? { state: "waiting", token: item.recordedToken }
      : { state: "refused", answer: LOST };
    await keep("outbox", { ...item, ...outcome, wasLost: true, isRequested: false, told: false });
  }
}

/** Stop reporting the lost event with the id `eventId`. */
export const dismissLost = (origin, eventId) => update(outboxId(origin, eventId), { told: true });

/** Have the next attempt send the held event with the id `eventId`. */
export const resendLost = (origin, eventId) => update(outboxId(origin, eventId), { isRequested: true });

export function awaitsRequest({ wasLost, isRequested, event }) {
  return Boolean(wasLost) && !isRequested && SETTLING_TYPE.test(event.type);
}

/** Return the problem for which a lost event is not resent yet, or null. A refusal would be final. */
export async function reasonToHold(item, isPatient) {
  const refusal = isPatient && item.wasLost && !item.isRequested ? await refusalOf(item) : null;
  if (refusal === null) return awaitsRequest(item) ? ON_REQUEST : null;
  return FINAL_CODES.includes(refusal.code) ? null : { ...refusal, ...AWAITS_OTHERS };
}

/**
 * Return whether resending a lost event would hide or show another entry than it did.
 *
 * Not every log refuses that. If this one does, the event is sent, so that the key's later events can follow it in the chain.
 */
export async function wouldHitAnotherEntry(item) {
  return (await namesAnotherEntry(item)) && (await refusalOf(item)) === null;
}

/** Return the refusal that the rules would now give a signed event, or null. Nothing is recorded. */
async function refusalOf({ door, token }) {
  const options = { method: "POST", headers: { "content-type": "application/jose" }, body: token };
  const [, document] = await requestJson(door, "/v1/events?dry_run=true", UNKNOWN, options);
  return document.outcome === "refused" ? document : null;
}

/** Return whether a lost event withholds or shows the text at a position where the log no longer has the same entry. */
async function namesAnotherEntry({ door, event: { type, data }, answer }) {
  if (type.split(".")[2] !== WITHHOLDING && data.event !== WITHHOLDING) return false;
  const [status, entry] = await requestJson(door, `/v1/entries/${(data.item ?? data).position}`, UNKNOWN);
  if (status !== 200 && status !== 404) throw new Unanswered(UNKNOWN);
  return status === 404 || !(entry.rx <= answer.rx);
}
