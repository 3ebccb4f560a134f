/**
 * Reliable event submission: each event is signed, stored, and resent until it is recorded or refused.
 *
 * A dropped connection, a suspended computer or a second tab neither loses nor duplicates an event.
 */

import { Refused, Unanswered, isKeyRefused, whyPending } from "./faults.js";
import { canResend, lossOf, markLostEvents } from "./lost_events.js";
import { UNKNOWN, outboxId, pendingEvents, requestJson } from "./outbox.js";
import { hasSession, renewSession } from "./session.js";
import { signEvent } from "./signing.js";
import { everything, keep, kept, remove } from "./store.js";

const EMPTY_CHAIN_HASH = "47DEQpj8HBSa-_TImW-5JCeuQeRkm5NMpJWZG3hSuFU";
const OUTCOME_TIMEOUT_MS = 60_000;
const RESEND_INTERVAL_MS = 20_000;
const MAX_ATTEMPTS = 5;
/** The clock difference above which the door's time is used instead of this machine's. */
const MAX_CLOCK_SKEW_MS = 60_000;
const RETENTION_MS = 90 * 24 * 3600 * 1000;
/** Refusal codes meaning that another tab or machine used the key's next sequence number, so the event was not logged. */
const CHAIN_CONFLICT_CODES = ["CHAIN_FORK", "CHAIN_EXPECTED"];

const UNSIGNED = {
  code: "DOOR_AWAY",
  title_vi: "Chưa gửi được: cổng tiếp nhận chưa trả lời",
  detail_vi: "Chưa ký gì. Nội dung vẫn còn trên trang này.",
  fix_vi: "Kiểm tra đường mạng rồi bấm lại sau ít phút.",
  title_en: "Not sent: the door is not responding",
  detail_en: "Nothing was signed. What you filled in is still on this page.",
  fix_en: "Check your connection and try again in a few minutes.",
};
const NEEDS_KEY = {
  code: "SIGN_AGAIN",
  title_vi: "Cần ký lại: máy khác vừa dùng khóa này",
  detail_vi: "Sổ chưa ghi văn bản này.",
  fix_vi: "Đăng nhập rồi bấm ký lại; nội dung vẫn còn, không phải nhập lại.",
  title_en: "Sign again: another machine has just used this key",
  detail_en: "The log has not recorded it.",
  fix_en: "Sign in and sign again; you do not need to re-enter anything.",
};
const CHANGED = {
  code: "SIGNED_BEFORE",
  title_vi: "Sổ đã ghi bản ký trước khi sửa",
  detail_vi: "Bản vừa sửa chưa được gửi.",
  fix_vi: "Xem bản đã ghi trong biên nhận. Muốn thay thì làm theo cách sửa sau khi ký của việc đó.",
  title_en: "The version signed before your change was recorded",
  detail_en: "The changed text was not sent.",
  fix_en: "See the receipt for what is recorded. To replace it, use this step's correction procedure.",
};

/**
 * Sign an event with the unlocked key, send it, and return the receipt with the event's `hash`.
 *
 * `event` is `{ id, type, subject, time, seen, data }`, plus the reason as `correction` if it corrects an earlier event.
 * Its id is generated with its form, and repeated calls with the same id
 * submit one event. `time` defaults to now, by the door's clock if this machine's is wrong. The key's pending events are
 * resolved first. `called` is a label for showing the outcome later.
 *
 * Throws Refused, or Unanswered if the caller should retry; in both, `problem` gives the cause and remedy.
 */
export function signAndSend({ door, origin, event, called = null }, signer) {
  const service = serviceOf(event.type);
  return withKeyLock(signer.kid, async () => {
    if (hasSession()) await renewSession(origin, signer);
    await markLostEvents({ door, origin });
    for (const waiting of await pendingEvents(origin)) {
      const ofThisChain = waiting.kid === signer.kid && waiting.service === service;
      if (ofThisChain && waiting.event.id !== event.id) await settle({ ...waiting, door }, signer);
    }
    const before = await kept("outbox", outboxId(origin, event.id));
    const same = before !== undefined && contentOf(before.event) === contentOf(event);
    if (before !== undefined && (before.state === "recorded" || before.token !== null)) {
      const settled = before.state === "recorded" ? before : await settle({ ...before, door }, same ? signer : null);
      if (settled.state === "recorded") return same ? told(settled) : refuse(CHANGED);
      if (same) return told(settled);
    }
    const start = { token: null, hash: null, earlier: before?.earlier ?? [], state: "waiting", at: Date.now() };
    const item = { id: outboxId(origin, event.id), origin, door, service, kid: signer.kid, event, called, ...start };
    return told(await settle(item, signer));
  });
}

/**
 * Resend this log's pending events and return the outcomes that have not been reported yet.
 *
 * Each item is `{ event, called, receipt }` if recorded, `{ event, called, problem }` if refused, or `{ …, waiting: true
 * }` if the outcome is unknown or the event needs a new signature. If the unlocked key is passed as `signer`, such events
 * are signed again.
 *
 * An event that a restore has lost `isLost`, and `canResend` until a resending has been refused. It is reported until
 * `dismissLost` is called, because it once counted, and nothing else says that it is missing.
 */
export async function settlePending({ door, origin }, signer = null) {
  const results = [];
  for (const kid of new Set((await pendingEvents(origin)).map((item) => item.kid))) {
    await withKeyLock(kid, async () => {
      for (const waiting of await pendingEvents(origin)) {
        if (waiting.kid !== kid) continue;
        try {
          const { state } = await settle({ ...waiting, door }, signer?.kid === kid ? signer : null);
          if (state === "waiting") results.push({ ...eventAndLabel(waiting), problem: NEEDS_KEY, waiting: true });
        } catch (error) {
          if (error.problem === undefined) throw error;
          results.push({ ...eventAndLabel(waiting), problem: error.problem, waiting: true });
          return;
        }
      }
    });
  }
  for (const one of await everything("outbox")) {
    if (one.origin !== origin || one.state === "waiting") continue;
    if (!one.told && one.state === "lost") {
      results.push({ ...eventAndLabel(one), problem: lossOf(one), isLost: true, canResend: canResend(one.event) });
    } else if (!one.told && (one.wasLost || one.wasResent) && one.state === "refused") {
      results.push({ ...eventAndLabel(one), problem: one.answer, isLost: true });
    } else if (!one.told) {
      const outcome = one.state === "recorded" ? { receipt: one.answer } : { problem: one.answer };
      results.push({ ...eventAndLabel(one), ...outcome });
      await keep("outbox", { ...one, told: true });
    } else if (one.at < Date.now() - RETENTION_MS) {
      await remove("outbox", one.id);
    }
  }
  return results;
}

/**
 * Resend pending events now, when the browser comes back online, and every 20 seconds while the page is open.
 *
 * `told` is called with each non-empty result of `settlePending`. `open` returns the unlocked key or null.
 */
export function watchPending(place, open, told) {
  let busy = false;
  const look = async () => {
    if (busy) return;
    busy = true;
    try {
      // Request the key only if an event needs a new signature, because that resets the key's idle timer.
      const waiting = await pendingEvents(place.origin);
      const signer = waiting.some(({ token }) => token === null) ? await open() : null;
      const results = await settlePending(place, signer);
      if (results.length > 0) told(results);
    } finally {
      busy = false;
    }
  };
  addEventListener("online", look);
  setInterval(look, RESEND_INTERVAL_MS);
  return markLostEvents(place).then(look);
}

/** Store an event that was recorded without `signAndSend`, so that its loss in a restore is noticed. */
export function keepRecorded(origin, kid, { event, token, hash }, receipt, called = null) {
  const item = { id: outboxId(origin, event.id), origin, service: serviceOf(event.type), kid, event, called, earlier: [] };
  return storeOutcome({ ...item, token, hash, told: true }, "recorded", { ...receipt, hash });
}

/** Store a response's signed receipts with the signed event, which says whose they are. A secret vote is in it only encrypted. */
export function keepReceipts(origin, response, event) {
  const signed = [response.signed_receipt, event, ...(response.arrival_receipts ?? [])].filter(Boolean);
  return Promise.allSettled(signed.map((token) => keep("receipts", { id: token.split(".")[2], origin, token })));
}

const serviceOf = (type) => type.split(".")[1];
const eventAndLabel = ({ event, called }) => ({ event, called });
const contentOf = ({ type, subject, correction, onbehalfof, document, stated, data }) =>
  JSON.stringify([type, subject, correction, onbehalfof, document, stated, data]);
const withKeyLock = (kid, work) => navigator.locks.request(`thidua/${kid}`, work);

function refuse(problem) {
  throw new Refused(problem);
}

async function told(settled) {
  await keep("outbox", { ...settled, told: true });
  return settled.state === "recorded" ? settled.answer : refuse(settled.answer);
}

/**
 * Sign and send an outbox item, then store and return its outcome; it stays pending if it needs a missing signer.
 *
 * Throws Unanswered while the outcome is unknown.
 */
async function settle(given, signer) {
  let item = given;
  for (let turn = 0; turn < MAX_ATTEMPTS; turn += 1) {
    const resumed = item.token !== null;
    if (!resumed && signer === null) return item;
    if (!resumed) item = await signAndStore(item, signer);
    const [status, document] = await submitEvent(item, resumed);
    if (status === 200 && document.outcome === "recorded") return storeOutcome(item, "recorded", { ...document, hash: item.hash });
    if (CHAIN_CONFLICT_CODES.includes(document.code)) {
      item = { ...item, token: null, hash: null, earlier: [...item.earlier, item.hash] };
      await keep("outbox", item);
      continue;
    }
    if (status === 202) throw new Unanswered({ ...UNKNOWN, ...whyPending([document]) });
    if (document.retryable || typeof document.code !== "string") throw new Unanswered(UNKNOWN);
    const first = document.code === "DUPLICATE_ID" ? await findEarlierReceipt(item) : null;
    return first === null ? storeOutcome(item, "refused", document) : storeOutcome(item, "recorded", first);
  }
  throw new Unanswered(UNKNOWN);
}

async function storeOutcome(item, state, answer) {
  const settled = { ...item, state, answer, token: null, at: Date.now() };
  await keep("outbox", settled);
  return settled;
}

/** Sign the event as the next in its key's hash chain, and store it before it is sent. */
async function signAndStore(item, signer) {
  const name = signer.kid.split("/").map(encodeURIComponent).join("/");
  const [status, document, ahead] = await requestJson(item.door, `/v1/keys/${name}/head?service=${item.service}`, UNSIGNED);
  if (status !== 200) throw isKeyRefused(document) ? new Refused(document) : new Unanswered(UNSIGNED);
  const { seq, hash } = document.heads[item.service];
  const now = Date.now() + (Math.abs(ahead) > MAX_CLOCK_SKEW_MS ? ahead : 0);
  const event = { ...item.event, time: item.event.time ?? new Date(now).toISOString() };
  const made = await signEvent(signer, seq ? { seq, hash } : { seq: 0, hash: EMPTY_CHAIN_HASH }, { origin: item.origin, ...event });
  const whole = { ...item, event, ...made };
  await keep("outbox", whole);
  return whole;
}

/** Send the signed event and return the door's response; when resending, first check for an existing receipt. */
async function submitEvent({ origin, door, token, hash }, resumed) {
  const receipt = `/v1/receipts/${hash}`;
  const headers = { "content-type": "application/jose", prefer: "wait=10, signed" };
  const request = async (path, options) => {
    const response = await requestJson(door, path, UNKNOWN, { headers, ...options });
    await keepReceipts(origin, response[1], token);
    return response;
  };
  if (resumed) {
    const known = await request(receipt);
    if (known[1].position !== undefined) return known;
  }
  const until = Date.now() + OUTCOME_TIMEOUT_MS;
  let answer = await request("/v1/events", { method: "POST", body: token });
  while ((answer[0] === 202 || answer[1].code === "RECEIPT_UNKNOWN") && Date.now() < until) {
    if (whyPending([answer[1]])) break;
    await new Promise((resolve) => setTimeout(resolve, 500));
    answer = await request(receipt);
  }
  return answer;
}

/** Return the receipt of an earlier signed version of the event, if one was recorded after all. */
async function findEarlierReceipt({ door, earlier }) {
  for (const hash of earlier) {
    const [status, document] = await requestJson(door, `/v1/receipts/${hash}`, UNKNOWN);
    if (status === 200 && document.outcome === "recorded") return { ...document, hash };
  }
  return null;
}
