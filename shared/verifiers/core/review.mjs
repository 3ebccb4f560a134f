// The review of what rests on the operator's word, as far as it needs no decision rules.

import { CLOCK_TOLERANCE_MS, formatTime, isoTime } from "./caveats.mjs";
import { signedTime, WEEK } from "./log.mjs";
import { describeEvent } from "./summaries.mjs";

export class OperatorReview {
  summary = { authority: null, firstArrival: null, lastArrival: null, refused: 0 };
  names = new Map();
  shortNames = new Map();
  latestMs = 0;
  // A clock correction sets the log's time back, but takes back nothing that an earlier time showed.
  peakMs = 0;
  wrongClockMs = null;
  rootKids = new Set();
  isHandedOver = false;
  rootUses = new Map();
  addedKeys = new Map();
  ownersWithKey = new Set();
  invitationsByOthers = new Set();

  constructor(log, caveats) {
    Object.assign(this, { log, caveats });
  }

  // Review an authentic entry. `isConfirmed` is true if its publisher countersigned the arrival time.
  observe(entry, isConfirmed) {
    const { position, rxMs, jws, event } = entry;
    if (!jws) this.reportSchemaRefusal(entry);
    // A sandbox lets the publisher choose the arrival time.
    else if (!this.log.sandbox && !isConfirmed && !event.source.startsWith("/services/")) this.reviewArrival(entry);
    this.peakMs = Math.max(this.peakMs, rxMs);
    // After a correction, a service that could not go back keeps the wrong time.
    if (this.wrongClockMs === null || Math.abs(rxMs - this.wrongClockMs) > WEEK) this.latestMs = Math.max(this.latestMs, rxMs);
    if (entry.refused) this.summary.refused += 1;
    else {
      this.countKeyUse(entry);
      this.apply(entry);
    }
    this.summary.firstArrival ??= rxMs;
    this.summary.lastArrival = this.latestMs;
  }

  nameOf(source) {
    return this.names.get(source) ?? source.split("/").at(-1);
  }

  // `thidua verify` accepts a conflict that decides no deadline. Without the rules, any conflict might decide one.
  reviewArrival({ position, rxMs, refused, event, kid }) {
    // A restore is dated before the events that were pending in the backup, and meets no deadline.
    if (!refused && event.type.startsWith("thidua.units.log-restored.")) return;
    // So is the registration of the key that such events wait for.
    if (!refused && event.type.startsWith("thidua.units.key-registered.") && event.data.owner === "/services/units") return;
    const signedMs = signedTime(event);
    if (signedMs - rxMs <= CLOCK_TOLERANCE_MS) return;
    const caveat = { check: "V10", position, subject: event.subject };
    const vi = `${this.nameOf(event.source)} ký nội dung này lúc ${formatTime(signedMs)}, nhưng sổ ghi đã nhận từ ${formatTime(rxMs)}`;
    const en = `${event.type} by ${kid} was signed at ${isoTime(signedMs)} but is dated ${isoTime(rxMs)}`;
    if (rxMs >= this.peakMs - CLOCK_TOLERANCE_MS) {
      this.caveats.add({ ...caveat, kind: "arrival-differs", vi: `${vi}. Có thể do đồng hồ của một bên chạy sai.`, en });
      return;
    }
    const what = describeEvent(this.shortNames, event, signedMs);
    this.caveats.add({
      ...caveat,
      summary: { vi: `${what.vi} được sổ ghi là đã nhận trước khi ký.`, en: `${what.en} is dated before it was signed.` },
      kind: "arrival-conflict",
      severity: "inconclusive",
      vi: `${vi}, trong khi trước đó sổ đã có mục nhận lúc ${formatTime(this.peakMs)}. Có dấu hiệu ghi lùi thời điểm nhận; cần kiểm tra đầy đủ để biết có ảnh hưởng đến việc xét đúng hạn hay không.`,
      en: `${en} and follows an entry of ${isoTime(this.peakMs)}; only thidua verify can tell whether this decides a deadline`,
    });
  }

  reportSchemaRefusal({ position, rxMs, service, event, kid }) {
    const stake = service === "ballots" ? " Nội dung này có thể là một phiếu biểu quyết." : "";
    this.caveats.add({
      kind: "schema-refusal",
      check: "V12",
      position,
      subject: String(event.subject).slice(0, 80),
      vi: `Máy chủ từ chối một nội dung của ${this.nameOf(this.log.keys.get(kid).owner)} lúc ${formatTime(rxMs)} với lý do sai mẫu. Sổ không lưu nội dung đó nên không xét lại được.${stake} Đề nghị đối chiếu với biên nhận của bên gửi.`,
      en: `an event of ${kid} was refused as malformed; the log does not have its bytes`,
    });
  }

  countKeyUse({ position, by, event, kid }) {
    if (this.addedKeys.has(kid)) this.addedKeys.get(kid).events += 1;
    if (!this.rootKids.has(kid)) this.isHandedOver ||= event.source === this.log.root.source && position > 1;
    else if (!by.startsWith("genesis/") && !this.isHandover(event)) {
      if (!this.rootUses.has(kid)) this.rootUses.set(kid, { position, events: 0 });
      this.rootUses.get(kid).events += 1;
    }
  }

  // Return whether the root key only gives the authority its first keys, or gives itself up.
  isHandover({ type, data }) {
    if (/\.(key-registered|invitation-issued)\./.test(type)) return data.owner === this.log.root.source && !this.isHandedOver;
    return type.includes(".key-revoked.") && this.rootKids.has(data.kid);
  }

  // Return whether the owner signed the event with a key that is not itself in question.
  isSignedByOwner({ event, kid }, owner) {
    return this.rootKids.has(kid) ? this.isHandover(event) : event.source === owner && !this.addedKeys.has(kid);
  }

  // Return whether the name marks the key as one that stands in for the root key, such as BVHTTDL/root-2.
  isStandIn(kid, owner) {
    const [first] = this.rootKids;
    return owner === this.log.root.source && kid.startsWith(first) && /^-[0-9]+$/.test(kid.slice(first.length));
  }

  addKey(position, kid, owner, isByOwner) {
    if (this.isStandIn(kid, owner)) this.rootKids.add(kid);
    // A revoked key counts too: whoever can add a key can revoke the old one first.
    if (this.ownersWithKey.has(owner) && !isByOwner) this.addedKeys.set(kid, { position, owner, events: 0 });
    if (!owner.startsWith("/services/")) this.ownersWithKey.add(owner);
  }

  apply(entry) {
    const { position, rxMs, event } = entry;
    const { data } = event;
    switch (/^thidua\.units\.([a-z-]+)\./.exec(event.type)?.[1]) {
      case "log-opened":
        this.rootKids.add(data.root_kid);
        break;
      case "authority-established":
        this.names.set(`/authorities/${data.authority}`, data.name_vi);
        this.shortNames.set(data.authority, data.name_vi);
        this.summary.authority ??= data.name_vi;
        break;
      case "unit-registered":
      case "unit-renamed":
        this.names.set(`/units/${data.unit}`, data.name_vi);
        this.shortNames.set(data.unit, data.short_vi);
        break;
      case "key-registered":
        this.addKey(position, data.kid, data.owner, this.isSignedByOwner(entry, data.owner));
        break;
      case "invitation-issued":
        if (!this.isSignedByOwner(entry, data.owner)) this.invitationsByOthers.add(data.kid);
        break;
      case "invitation-accepted":
        if (!data.pending) this.addKey(position, data.kid, event.source, !this.invitationsByOthers.has(data.invitation));
        break;
      case "key-rotated":
        if (this.rootKids.has(data.kid) || this.isStandIn(data.new_kid, event.source)) this.rootKids.add(data.new_kid);
        if (this.addedKeys.has(data.kid)) this.addedKeys.set(data.new_kid, { position, owner: event.source, events: 0 });
        break;
      case "log-restored":
        this.caveats.add({
          kind: "restore",
          check: "V05",
          position,
          vi: `Lúc ${formatTime(Math.max(rxMs, signedTime(event)))}, sổ được khôi phục về mục số ${data.position}; các nội dung đã nhận sau mục đó có thể bị mất. Việc khắc phục chưa được xem xét ở đây; cần chạy thidua verify với biên nhận của mọi cơ quan.`,
          en: `the log was restored to entry ${data.position}; later entries may have been lost; only thidua verify with all receipts examines the repair`,
        });
        break;
      case "clock-corrected":
        if (!this.log.sandbox) [this.latestMs, this.wrongClockMs] = [signedTime(event), rxMs];
        this.caveats.add({
          kind: "clock-corrected",
          check: "V10",
          position,
          vi: `Đồng hồ của sổ được chỉnh lùi từ ${formatTime(rxMs)} về ${formatTime(signedTime(event))}.`,
          en: `the log's clock was set back from ${isoTime(rxMs)} to ${event.time}`,
        });
        break;
      default:
    }
  }

  finish() {
    for (const [kid, { position, events }] of this.rootUses) {
      const vi = `Khóa gốc, vốn được tạo trên máy chủ, đã ký ${events} nội dung kể từ mục này. Ai giữ khóa gốc thì ký được thay cơ quan chủ trì; đề nghị cơ quan chủ trì xác nhận.`;
      this.caveats.add({ kind: "root-key", check: "V07", position, vi, en: `the root key ${kid} signed ${events} events from here on` });
    }
    for (const [kid, { position, owner, events }] of this.addedKeys) {
      const vi = `${this.nameOf(owner)} đã có khóa ký, nhưng được nơi khác đăng ký thêm khóa ${kid}; khóa này đã ký ${events} nội dung. Đề nghị đơn vị xác nhận đó là khóa của mình.`;
      this.caveats.add({ kind: "added-key", check: "V07", position, vi, en: `${owner} already had a key, but somebody else added ${kid}, which signed ${events} events` });
    }
  }
}
