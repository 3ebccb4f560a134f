// Whether a resent event has the effect that it would have had when it was first received, as far as that needs no decision rules.
// Later entries can change the answer, such as a regulation or a ranking, so it is given only at the end of the log.

import { localDay } from "./caveats.mjs";
import { DAY } from "./log.mjs";
import { ownerOf } from "./lost_order.mjs";
import { ResultOrder } from "./result_order.mjs";

const DEADLINE_OF = { "participation-registered": "registration", "pledge-sent": "pledge_sent", "cluster-report-submitted": "cluster_report", "dossier-submitted": "dossier" };
const shortType = (type) => String(type).split(".")[2] ?? type;

// Return a name that is shared by the events of a year that can replace or withdraw each other.
function itemOf(event) {
  const { type, data } = event;
  let kind = shortType(type);
  let fields = data;
  if (kind.endsWith("-event-withdrawn")) {
    kind = shortType(data.event);
    fields = data.item ?? {};
  } else if (kind === "report-withdrawn") kind = "report-submitted";
  const owner = ownerOf(kind, fields, event);
  return JSON.stringify([fields.ballot ?? kind, owner, kind === "report-submitted" && fields.kind]);
}

// Return the units that neither the total nor a step before the report's date separates from a neighbour.
function tiedUntilReportDate(rows, steps) {
  if (!steps.includes("report-date")) return [];
  const earlier = steps.slice(0, steps.indexOf("report-date"));
  return rows.slice(1).flatMap(({ unit, tie }, above) => (tie && !earlier.includes(tie) ? [rows[above].unit, unit] : []));
}

export class Effects {
  regulations = [];
  years = new Map();
  watched = new Map();

  // `timesOf` gives the times at which the door signed for an event or its original.
  constructor(timesOf) {
    this.timesOf = timesOf;
    this.order = new ResultOrder(timesOf);
  }

  // Note the next recorded event, which has the same content as the kept `originals`.
  observe({ position, rxMs, hash, kid, by, event }, originals) {
    if (!this.years.has(event.subject)) this.years.set(event.subject, { items: new Map(), tieSteps: new Map(), rankings: [] });
    const year = this.years.get(event.subject);
    const place = { position, rxMs, hash, kid };
    this.order.observe({ ...place, by, event }, originals.length > 0);
    this.observeResults(year, event, place);
    if (event.source.startsWith("/services/") && !this.timesOf(hash).length) return;
    const name = itemOf(event);
    const item = year.items.get(name) ?? new Map();
    if (originals.length || this.timesOf(hash).length) this.watched.set(hash, { ...place, by, event, year, preceding: [...item.values()] });
    // Of a key's events the latest also arrived last, unless it stands for an original.
    year.items.set(name, item.set(originals.length ? hash : kid, place));
  }

  observeResults(year, { type, subject, data }, place) {
    const kind = shortType(type);
    if (kind === "regulation-issued") this.regulations.push({ authority: subject, ...data });
    if (kind === "rulebook-adopted") year.tieSteps.set(data.version, (data.ties ?? []).map(({ by }) => by));
    if (kind === "ranking-consolidated") year.rankings.push({ ...place, tied: tiedUntilReportDate(data.rows, year.tieSteps.get(data.rulebook) ?? []) });
    if (kind === "cycle-closed") year.items.clear();
  }

  // Return whether the recorded event with this hash had the same effect at `receivedMs`, before a restore to entry `kept`.
  isSame(hash, receivedMs, kept, { isReentered = false } = {}) {
    const watched = this.watched.get(hash);
    const { rxMs, kid, by, event, preceding } = watched;
    const firstMs = (place) => Math.min(place.rxMs, ...this.timesOf(place.hash));
    // A key's chain keeps its resent events in order, but not what is entered again.
    if (preceding.some((other) => (isReentered || other.kid !== kid) && firstMs(other) > receivedMs)) return false;
    if (!this.order.isUnchanged(watched, receivedMs, kept, isReentered)) return false;
    const isReport = shortType(event.type) === "report-submitted";
    // A unit's own correction keeps the report's date.
    if (event.stated || rxMs === receivedMs || (isReport && event.correction && !event.onbehalfof)) return true;
    const isSameDay = localDay(rxMs) === localDay(receivedMs);
    // Judge version 1 ordered the reports of one day by their times.
    if (isReport && this.couldDecideTie(watched)) return isSameDay && by !== "units/1";
    return isSameDay || this.lastDays(event).every((last) => localDay(Math.max(rxMs, receivedMs)) <= last);
  }

  couldDecideTie({ position, event: { data }, year: { rankings, tieSteps } }) {
    if (data.kind !== "yearly") return false;
    const later = rankings.filter((ranking) => ranking.position > position);
    if (later.length) return later.some(({ tied }) => tied.includes(data.unit));
    return !tieSteps.size || [...tieSteps.values()].flat().includes("report-date");
  }

  // Return the last day in every regulation that was ever issued for the event's year. Extensions are left to `thidua verify`.
  lastDays({ type, subject, data }) {
    const kind = type.split(".")[2];
    const report = data.kind === "yearly" ? "yearly_report" : "half_year_report";
    const name = kind === "report-submitted" ? report : DEADLINE_OF[kind];
    const [authority, cluster, year] = subject.split("/");
    return this.regulations
      .filter((one) => one.authority === authority && one.year === Number(year) && (!one.clusters?.length || one.clusters.includes(cluster)))
      .flatMap(({ deadlines }) => deadlines[name] ?? [])
      .map((deadline) => Date.parse(deadline.date) / DAY - (deadline.kind === "before" ? 1 : 0));
  }
}
