/**
 * The sender of a batch: it signs events in chain order and sends consecutive events of one type in one request.
 *
 * An event is stored in the browser only once it is recorded. Event ids are derived from content, so the server knows what is left to send.
 */

import { keepLatestCheckpoint, seenCheckpoint } from "./checkpoint.js";
import { fetchInTime } from "./deadline.js";
import { Refused, Unanswered, isKeyRefused, whyPending } from "./faults.js";
import { markLostEvents } from "./lost_events.js";
import { keepReceipts, keepRecorded, settlePending } from "./sending.js";
import { signEvent } from "./signing.js";
import { storeFile } from "./uploading.js";

const EMPTY_CHAIN = { seq: 0, hash: "47DEQpj8HBSa-_TImW-5JCeuQeRkm5NMpJWZG3hSuFU" };
/** The door's default limit on events per request; the sender halves it if the door's is lower. */
const MAX_EVENTS = 100;
const MAX_REQUEST_BYTES = 500_000;
const REQUEST_SECONDS = 45;
const RETRY_FOR_MS = 60_000;
/** The time that other services get to react to the events sent so far. */
const REACTION_MS = 15_000;
const MAX_CLOCK_SKEW_MS = 60_000;
const PAGES_WAIT_MS = 5000;
const MAX_CONFLICTS = 5;
const CHAIN_CONFLICTS = ["CHAIN_FORK", "CHAIN_EXPECTED"];

const INTERRUPTED = {
  code: "DOOR_AWAY",
  title_vi: "Chưa gửi được: máy chủ chưa trả lời",
  fix_vi: "Kiểm tra đường mạng rồi bấm ký lại. Phần đã ghi không bị ghi lại lần nữa.",
  title_en: "Not sent: the server is not responding",
  fix_en: "Check your connection and sign again. Nothing is recorded twice.",
};
const UNCONFIRMED = {
  code: "DOOR_AWAY",
  title_vi: "Chưa xác nhận: đã gửi, nhưng chưa biết sổ đã ghi hay chưa",
  fix_vi: "Khi có mạng, hãy bấm ký lại. Phần đã ghi không bị ghi lại lần nữa.",
  title_en: "Unconfirmed: it was sent, but the server has not said whether it is recorded",
  fix_en: "Sign again once you have a connection. Nothing is recorded twice.",
};
const RETRYING = { fix_vi: "Trang đang tự thử lại; xin đừng đóng trang.", fix_en: "This page is trying again; keep it open." };

const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const serviceOf = ({ type }) => type.split(".")[1];
const isRecorded = (result) => result.outcome === "recorded";
const isUndecided = (result) => result.status === "pending" || (result.retryable === true && result.outcome !== "refused");

/**
 * Send a request until `isFinal` accepts its JSON body; return the body and the offset of the door's clock.
 *
 * While there is no answer, `tell` is given `problem`, which is thrown in the end.
 */
async function request(path, options, isFinal, problem, tell) {
  const until = Date.now() + RETRY_FOR_MS;
  let cause;
  while (Date.now() < until) {
    let seconds = 1;
    try {
      const response = await fetchInTime(path, { ...options, credentials: "same-origin" }, REQUEST_SECONDS);
      const body = await response.json();
      if (await isFinal(body)) return { body, skew: Date.parse(response.headers.get("date")) - Date.now() || 0 };
      cause = whyPending(body.results ?? [body]);
      seconds = Number(response.headers.get("retry-after")) || 1;
    } catch {
      // The connection dropped. Sending the same tokens again is safe.
    }
    tell({ ...problem, ...cause, ...RETRYING });
    await pause(seconds * 1000);
  }
  throw new Unanswered({ ...problem, ...cause });
}

/** Post signed events and return their final results, or null if the request has too many for this door. */
async function post(origin, signed, tell, query = "") {
  const options = {
    method: "POST",
    headers: { "content-type": "application/json", prefer: "wait=20, signed" },
    body: JSON.stringify(signed.map(({ token }) => token)),
  };
  const isFinal = async (body) => {
    const logged = (body.results ?? []).map((result, index) => !result.dry_run && keepReceipts(origin, result, signed[index].token));
    await Promise.all([keepReceipts(origin, body), ...logged]);
    return !(body.results ?? [body]).some((result) => isUndecided(result) && !CHAIN_CONFLICTS.includes(result.code));
  };
  // A dry run records nothing, so only a real request leaves the outcome open.
  const unanswered = query ? INTERRUPTED : UNCONFIRMED;
  const { body } = await request(`/v1/events${query}`, options, isFinal, unanswered, tell);
  if (body.results !== undefined) return body.results;
  if (body.code === "TOO_LARGE" && signed.length > 1) return null;
  throw typeof body.code === "string" ? new Refused(body) : new Unanswered(unanswered);
}

/** A batch and its progress. After an error, `send` continues with the events that are not recorded yet. */
export class BatchSender {
  /** `events` are envelopes in order, each with the server's optional instructions under `sending`. */
  constructor(origin, events) {
    this.origin = origin;
    this.remaining = [...events];
    this.limit = MAX_EVENTS;
    this.awaitsReactions = false;
    /** The log position of each recorded event. */
    this.positionOf = new Map();
  }

  get positions() {
    return [...this.positionOf.values()];
  }

  /**
   * Sign and send the remaining events, and call `progress` after each request, with a problem while one has no answer.
   *
   * Throws Unanswered, or Refused with the refused envelope as `event`.
   */
  async send(signer, progress) {
    this.progress = progress;
    await markLostEvents({ door: "", origin: this.origin });
    await settlePending({ door: "", origin: this.origin }, signer);
    // Single events use the same lock, so that two tabs do not fork the key's chain.
    await navigator.locks.request(`thidua/${signer.kid}`, async () => {
      let conflicts = 0;
      while (this.remaining.length > 0) {
        const before = this.remaining.length;
        await this.sendRun(signer);
        conflicts = this.remaining.length < before ? 0 : conflicts + 1;
        if (conflicts > MAX_CONFLICTS + Math.log2(MAX_EVENTS)) throw new Unanswered(INTERRUPTED);
        progress();
      }
    });
  }

  /** Wait briefly until the pages show the batch, so that the next step's form is built from it. */
  async awaitPages() {
    const until = Date.now() + PAGES_WAIT_MS;
    try {
      while (Date.now() < until) {
        const response = await fetchInTime("/v1/timeline?most=1", {}, PAGES_WAIT_MS / 1000);
        if (!response.ok || (await response.json()).position >= Math.max(0, ...this.positions)) return;
        await pause(100);
      }
    } catch {
      // The batch is recorded, whether or not the pages can be reached.
    }
  }

  /** Return the next events that can share a request. A refusal stops the batch before the next type. */
  nextRun() {
    const run = [];
    let bytes = 0;
    for (const event of this.remaining) {
      if (run.length === this.limit || bytes > MAX_REQUEST_BYTES || event.type !== this.remaining[0].type) break;
      run.push(event);
      bytes += JSON.stringify(event.data).length * 2;
      if (event.sending?.remoteEffects) break;
    }
    return run;
  }

  async sendRun(signer) {
    const run = this.nextRun();
    for (const event of run) await this.upload(event, signer);
    const signed = await this.sign(run, signer);
    const [trial] = await this.dryRun(signed[0]);
    const results = isRecorded(trial) ? await post(this.origin, signed, this.progress) : [trial];
    if (results === null) {
      this.limit = Math.ceil(run.length / 2);
      return;
    }
    if (results.some(isRecorded)) keepLatestCheckpoint(this.origin);
    const called = document.querySelector("h1")?.textContent.trim();
    // A storage error must not hide the outcome.
    await Promise.allSettled(results.map((result, index) => isRecorded(result) && keepRecorded(this.origin, signer.kid, signed[index], result, called)));
    let failure = null;
    results.forEach((result, index) => {
      const event = run[index];
      if (isRecorded(result) || result.code === "DUPLICATE_ID") {
        this.remaining.splice(this.remaining.indexOf(event), 1);
        if (result.position) this.positionOf.set(event, result.position);
        this.awaitsReactions ||= event.sending?.remoteEffects === true;
      } else if (!CHAIN_CONFLICTS.includes(result.code)) {
        failure ??= Object.assign(new Refused(result), { event });
      }
    });
    if (failure !== null) throw failure;
  }

  /** Check an event without recording it, so that a refusal stays out of the public log. */
  async dryRun(signed) {
    const until = Date.now() + (this.awaitsReactions ? REACTION_MS : 0);
    for (;;) {
      const results = await post(this.origin, [signed], this.progress, "?dry_run=true");
      const [{ outcome, code }] = results;
      if (outcome !== "refused" || code === "DUPLICATE_ID" || Date.now() >= until) return results;
      await pause(250);
    }
  }

  async upload({ subject, sending }, signer) {
    while (sending?.files?.length > 0) {
      const [{ name, unit, content }] = sending.files;
      const file = new File([Uint8Array.from(atob(content), (letter) => letter.charCodeAt(0))], name);
      await storeFile({ door: "", origin: this.origin, unit, subject }, file, signer);
      sending.files.shift();
    }
  }

  /** Sign events as the next ones in the key's chain. */
  async sign(run, signer) {
    const service = serviceOf(run[0]);
    const kid = signer.kid.split("/").map(encodeURIComponent).join("/");
    const isFinal = (body) => body.heads !== undefined || isKeyRefused(body);
    const { body, skew } = await request(`/v1/keys/${kid}/head?service=${service}`, {}, isFinal, INTERRUPTED, this.progress);
    if (body.heads === undefined) throw new Refused(body);
    let head = body.heads[service].seq ? body.heads[service] : EMPTY_CHAIN;
    const time = new Date(Date.now() + (Math.abs(skew) > MAX_CLOCK_SKEW_MS ? skew : 0)).toISOString();
    const seen = await seenCheckpoint(this.origin);
    const signed = [];
    for (const { sending: _, ...event } of run) {
      const { token, hash } = await signEvent(signer, head, { origin: this.origin, time, seen, ...event });
      head = { seq: head.seq + 1, hash };
      signed.push({ event: { time, ...event }, token, hash });
    }
    return signed;
  }
}
