// Check V18: the log agrees with the receipts that publishers kept. A receipts file has one compact JWS per line.

import { CLOCK_TOLERANCE_MS, formatTime } from "./caveats.mjs";
import { UnreadableError } from "./errors.mjs";
import { hashOf, isJwsSignedBy, parseJws } from "./jws.mjs";
import { isKeyFor, signedTime } from "./log.mjs";
import { describeEvent, formatDay } from "./summaries.mjs";

const isText = (...values) => values.every((value) => typeof value === "string");
const isTimed = ({ origin, rx }) => isText(origin, rx) && !Number.isNaN(Date.parse(rx));
// For each kind of line, the list that it belongs to and a test of its payload.
const LINE_KINDS = new Map([
  ["thidua-receipt+jws", ["receipts", (claims) => isTimed(claims) && isText(claims.hash) && Number.isInteger(claims.position)]],
  ["thidua-arrival+jws", ["arrivals", (claims) => isTimed(claims) && claims.hashes.length > 0 && isText(...claims.hashes)]],
  ["thidua-countersignature+jws", ["countersignatures", (claims) => isTimed(claims) && isText(claims.hash)]],
  ["thidua-event+jws", ["events", (event) => isText(event.type, event.subject)]],
]);
// A service may drop these events without an entry, so their absence proves nothing.
const LOG_LEVEL_TYPES = /^thidua\.units\.(judge-activated\.v2|clock-corrected\.v1)$/;
const UNPROVEN = ["có biên nhận chưa đối chiếu được với bản sao này", "has a receipt that this copy of the log can neither confirm nor contradict"];
const DISPUTED_REFUSAL = ["bị từ chối với lý do sai mẫu; phải kiểm tra đầy đủ mới biết việc từ chối có đúng hay không", "was refused as malformed, and only thidua verify can tell whether it was"];
const RECEIPT_SUMMARIES = {
  "event-dropped": ["đã được máy chủ nhận nhưng không có trong sổ", "was received but is not in the log"],
  "event-redated": ["có trong sổ, nhưng với thời điểm nhận khác thời điểm mà máy chủ đã ký nhận", "is in the log, but with another time than the server signed for"],
  "entry-changed": ["có trong sổ, nhưng không đúng vị trí, thời điểm hoặc kết quả ghi trên biên nhận", "is in the log, but not with the place, time or decision that its receipt shows"],
  "receipt-invalid": ["có biên nhận không do máy chủ của sổ này ký", "has a receipt that this log's server did not sign"],
};

// Parse the files. No signature is verified yet.
export async function parseReceiptFiles(files) {
  const kept = { receipts: [], arrivals: [], countersignatures: [], events: [] };
  const known = new Set();
  for (const { name, read } of files) {
    const lines = (await read()).split(/\s+/).filter(Boolean);
    if (!lines.length) throw new UnreadableError(`${name}: is empty`);
    for (const line of lines) {
      if (known.has(line)) continue;
      known.add(line);
      try {
        const jws = parseJws(line);
        const [list, isValid] = LINE_KINDS.get(jws.header.typ);
        if (!isValid(jws.payload)) throw new Error("missing fields");
        kept[list].push({ ...jws, hash: await hashOf(jws.input) });
      } catch {
        throw new UnreadableError(`${name}: is no file of receipts`);
      }
    }
  }
  return kept;
}

// Return the caveat for a file of a folder that was left out. It could be a paper, or receipts that contradict the log.
export function unusedFileCaveat(path) {
  const name = path.replace(/\p{C}/gu, "?");
  const summary = { vi: `Không đọc được biên nhận từ tệp ${name}.`, en: `No receipts could be read from the file ${name}.` };
  return { kind: "file-not-used", check: "V18", severity: "inconclusive", position: null, subject: null, ...summary, summary };
}

export class ReceiptReview {
  passed = 0;
  confirmed = new Set();
  logged = new Map();
  waiting = new Map();
  received = new Map();

  constructor(kept, { log, caveats, causes, seen, names }) {
    Object.assign(this, { kept, log, caveats, causes, seen, names, events: new Map(kept.events.map((jws) => [jws.hash, jws])) });
    // `isOwed` stays null until the event's service has passed its arrival time.
    this.arrivals = kept.arrivals.flatMap((jws) =>
      jws.payload.hashes.map((hash, index) => ({ jws, hash, rxMs: Date.parse(jws.payload.rx), preceding: jws.payload.hashes.slice(0, index), isOwed: null })),
    );
    for (const arrival of [...this.arrivals].sort((a, b) => b.rxMs - a.rxMs)) {
      const event = this.events.get(arrival.hash)?.payload;
      if (!event) continue;
      const queue = this.queueName(event.type.split(".")[1], event.subject);
      if (!this.waiting.has(queue)) this.waiting.set(queue, []);
      this.waiting.get(queue).push(arrival);
    }
    for (const { hash, rxMs } of [...kept.receipts.map(({ payload }) => ({ hash: payload.hash, rxMs: Date.parse(payload.rx) })), ...this.arrivals]) {
      this.received.set(hash, [...(this.received.get(hash) ?? []), rxMs]);
    }
    this.wanted = new Set([...this.received.keys(), ...kept.events.flatMap(({ hash, payload }) => [hash, payload.prev]), ...kept.countersignatures.map(({ payload }) => payload.hash)]);
  }

  // A sandbox keeps one clock for each subject.
  queueName(service, subject) {
    return this.log.sandbox ? `${service} ${subject}` : service;
  }

  // Decide which events were owed an entry before this one, which the log must not have taken yet.
  beforeEntry({ position, service, event, rxMs }) {
    const waiting = this.waiting.get(this.queueName(service, event.subject)) ?? [];
    while (waiting.at(-1)?.rxMs < rxMs) {
      const arrival = waiting.pop();
      arrival.isOwed = this.isNextInChain(arrival);
      arrival.overtakenBy = { position, service, rxMs };
    }
  }

  isNextInChain({ hash, rxMs, preceding }) {
    const { header, payload: event } = this.events.get(hash);
    const head = this.log.chainHead(event.type.split(".")[1], header.kid);
    // Otherwise a publisher could frame the operator by sending two events in the wrong order.
    const followsPrevious = !(this.logged.get(event.prev)?.rxMs >= rxMs) || preceding.includes(event.prev);
    // The door signs only for a key that it knows, so an unknown key has lost its registration too.
    const key = this.log.keys.get(header.kid);
    const isAdmissible = (!key || isKeyFor(key, event.type)) && !LOG_LEVEL_TYPES.test(event.type);
    return head.seq + 1 === event.seq && head.hash === event.prev && followsPrevious && isAdmissible;
  }

  // Note the entry if a receipt concerns it, and return whether its publisher countersigned its arrival time.
  async observe(entry) {
    const { position, raw, rx, rxMs, refused, jws, event, kid, hash } = entry;
    if (!this.wanted.has(hash)) return false;
    let isConfirmed = false;
    for (const countersignature of jws ? this.kept.countersignatures : []) {
      const { header, payload } = countersignature;
      const isForEntry = payload.hash === hash && payload.origin === this.log.origin && payload.rx === rx && header.kid === kid;
      isConfirmed ||= isForEntry && (await isJwsSignedBy(countersignature, this.log.keys.get(kid)));
    }
    const signedMs = jws ? signedTime(event) : 0;
    this.logged.set(hash, { position, rx, rxMs, code: refused?.code ?? null, entryHash: await hashOf(raw), event, kid, signedMs, isConfirmed });
    if (!jws && this.events.has(hash)) {
      const vi = "Sổ ghi nội dung này là sai mẫu. Bên gửi còn giữ bản đã ký; cần kiểm tra đầy đủ để biết việc từ chối có đúng hay không.";
      this.add("receipt-unproven", "inconclusive", hash, vi, "refused as malformed; only thidua verify can check the publisher's copy against the schema");
    }
    return isConfirmed;
  }

  async finish(size) {
    for (const jws of this.kept.receipts) if (await this.isSignedByDoor(jws, jws.payload.hash)) this.compareReceipt(jws, size);
    for (const arrival of this.arrivals) if (await this.isSignedByDoor(arrival.jws, arrival.hash)) this.compareArrival(arrival, size);
    for (const { payload } of this.kept.countersignatures) {
      if (this.logged.get(payload.hash)?.isConfirmed) this.passed += 1;
      else this.add("receipt-unproven", "inconclusive", payload.hash, "Xác nhận của bên gửi không khớp với khóa ký hoặc thời điểm nhận ghi trong sổ.", "the countersignature does not match the log");
    }
    for (const hash of this.events.keys()) {
      if (this.received.has(hash) || this.logged.has(hash)) continue;
      this.add("event-not-logged", "warning", hash, "Nội dung này không có trong sổ, và không có biên nhận cho thấy máy chủ đã nhận.", "not in the log, and no receipt shows that the door received it");
    }
  }

  agreesWithLog({ hash, position, entry_hash: entryHash, outcome, code, rx }) {
    const logged = this.logged.get(hash);
    if (!logged || (logged.code === null) !== (outcome === "recorded")) return false;
    return logged.position === position && logged.entryHash === entryHash && logged.code === code && logged.rx === rx;
  }

  async isSignedByDoor(jws, hash) {
    const key = this.log.keys.get(jws.header.kid);
    if (jws.payload.origin === this.log.origin && key?.owner === "/services/door" && (await isJwsSignedBy(jws, key))) return true;
    this.add("receipt-invalid", "inconclusive", hash, "Biên nhận không do máy chủ của sổ này ký, hoặc đã bị sửa.", "the receipt was not signed by this log's door");
    return false;
  }

  compareReceipt(jws, size) {
    const { hash, position, outcome, rx } = jws.payload;
    const logged = this.logged.get(hash);
    if (this.agreesWithLog(jws.payload)) {
      this.confirmed.add(hash);
      this.passed += 1;
      return;
    }
    const vi = `Biên nhận ghi mục số ${position}, nhận lúc ${formatTime(Date.parse(rx))}`;
    const en = `the receipt states entry ${position}, ${outcome}, received at ${rx}`;
    const loss = this.loss(hash, position, Date.parse(rx));
    if (!logged && position > size && !this.causes.find(loss)) {
      this.add("receipt-unproven", "inconclusive", hash, `${vi}, nhưng bản sao chỉ có ${size} mục: bản sao đã cũ, hoặc sổ đã bị cắt bớt.`, `${en}; this copy is out of date, or the log was rolled back`);
    } else if (!logged) this.reportLoss("event-dropped", jws, hash, loss, `${vi}, nhưng sổ không có nội dung này.`, `${en}; the log does not have the event`);
    else {
      const other = `${vi}, nhưng sổ ghi khác: mục số ${logged.position}, nhận lúc ${formatTime(logged.rxMs)}.`;
      this.reportLoss("entry-changed", jws, hash, loss, other, `${en}; the log has a different entry`);
    }
  }

  compareArrival({ jws, hash, rxMs, isOwed, overtakenBy }, size) {
    const logged = this.logged.get(hash);
    if (logged?.rxMs === rxMs) {
      this.confirmed.add(hash);
      this.passed += 1;
      return;
    }
    const vi = `Máy chủ đã ký nhận lúc ${formatTime(rxMs)}, nhưng sổ ${logged ? `ghi nhận được lúc ${formatTime(logged.rxMs)}` : "không có nội dung này"}`;
    const en = `the door signed for it at ${jws.payload.rx}, but ${logged ? `the log dates it ${logged.rx}` : "it is not in the log"}`;
    if (logged?.rxMs < rxMs) {
      // The door signs for a resent event again, but no event arrives before it is signed.
      const earliest = logged.signedMs - CLOCK_TOLERANCE_MS;
      if (logged.rxMs < earliest && earliest <= rxMs && !logged.isConfirmed) {
        // No loss of entries makes an event earlier, hence the position 0.
        this.reportLoss("event-redated", jws, hash, { position: 0, receivedMs: rxMs }, `${vi}, trước cả lúc bên gửi ký.`, `${en}, before it was signed`);
      } else this.add("event-resent", "warning", hash, `${vi}. Điều này chỉ đúng nếu nội dung được gửi hai lần.`, `${en}; correct only if it was sent twice`);
      return;
    }
    const loss = this.loss(hash, overtakenBy?.position ?? size + 1, rxMs);
    if (overtakenBy) Object.assign(loss, { overtakenMs: overtakenBy.rxMs, neededKeys: [this.events.get(hash).header.kid, `services/${overtakenBy.service}`] });
    if (isOwed || this.causes.find(loss)) {
      this.reportLoss(logged ? "event-redated" : "event-dropped", jws, hash, loss, `${vi}.`, en);
    } else if (isOwed === false) this.add("event-not-logged", "warning", hash, `${vi}. Khi đó nội dung không tiếp nối số thứ tự của khóa ký.`, `${en}; it did not continue its key's chain`);
    else if (this.events.has(hash)) this.add("receipt-unproven", "inconclusive", hash, `${vi}. Bản sao chưa đến thời điểm đó; cần bản sao mới hơn.`, `${en}; the service has not reached it in this copy`);
    else this.add("receipt-unproven", "inconclusive", hash, `${vi}. Cần kèm theo nội dung đã ký của bên gửi.`, `${en}; add the signed event to the receipts`);
  }

  // Describe the loss of an event that belonged at `position`.
  loss(hash, position, receivedMs) {
    const [logged, signed] = [this.logged.get(hash), this.events.get(hash)];
    const earlier = this.seen.lastSeen(signed?.header.kid ?? logged?.kid, (claim) => claim.rxMs < receivedMs);
    const own = signed?.payload.seen && this.seen.isOfThisLog(signed.payload.seen) ? signed.payload.seen.size : 0;
    return { position: Math.min(position, logged?.position ?? position), seen: Math.max(earlier, own), receivedMs, resentMs: logged?.rxMs };
  }

  // Report that the log contradicts a receipt. A possible cause makes that inconclusive.
  reportLoss(kind, receipt, hash, loss, vi, en) {
    const cause = this.causes.find({ ...loss, receiptKey: receipt.header.kid });
    this.add(kind, cause ? "inconclusive" : "failure", hash, vi, en, { receivedMs: loss.receivedMs, cause });
  }

  // Return what could have caused a loss. What a restore has changed is a question for the judges, which only `thidua verify` has.
  describeCause(cause, logged) {
    if (!cause) return { vi: "", en: "" };
    const why = { vi: ` Nguyên nhân có thể là ${cause.vi}.`, en: `; ${cause.en} could have caused this` };
    if (!cause.isRestore) return why;
    if (logged) {
      why.vi += ` Nội dung này nay là mục số ${logged.position}.`;
      why.en += `; it is now entry ${logged.position}`;
    }
    why.vi += " Cần chạy thidua verify để biết việc khôi phục có làm thay đổi kết quả hay không.";
    why.en += "; only thidua verify can tell whether the restore changed a result";
    return why;
  }

  add(kind, severity, hash, vi, en, { receivedMs, cause } = {}) {
    const [logged, signed] = [this.logged.get(hash), this.events.get(hash)];
    const sender = signed ? `, ký bằng khóa ${signed.header.kid}` : "";
    const event = signed?.payload ?? logged?.event;
    const ms = receivedMs ?? Math.min(...(this.received.get(hash) ?? [logged?.rxMs ?? 0]));
    const what = event ? describeEvent(this.names, event, ms) : { vi: `Sự kiện ${hash} ngày ${formatDay(ms).vi}`, en: `The event ${hash} of ${formatDay(ms).en}` };
    const why = this.describeCause(cause, logged);
    const [findingVi, findingEn] = RECEIPT_SUMMARIES[kind] ?? (logged?.signedMs === 0 ? DISPUTED_REFUSAL : UNPROVEN);
    const summary = severity === "warning" ? undefined : { vi: `${what.vi} ${findingVi}.${why.vi}`, en: `${what.en} ${findingEn}${why.en}.` };
    const place = { position: logged?.position ?? null, subject: logged?.event.subject ?? event?.subject ?? null };
    this.caveats.add({ kind, check: "V18", severity, ...place, vi: `${vi}${why.vi} (Mã tra cứu ${hash}${sender}.)`, en: `${hash}: ${en}${why.en}`, summary });
  }
}
