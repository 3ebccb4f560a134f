// Whether a resent event has the effect that it would have had when it was first received, as far as that needs no decision rules.

import { localDay } from "./caveats.mjs";
import { DAY } from "./log.mjs";

const DEADLINE_OF = { "participation-registered": "registration", "pledge-sent": "pledge_sent", "cluster-report-submitted": "cluster_report", "dossier-submitted": "dossier" };
const voterOf = ({ onbehalfof, source }) => onbehalfof ?? (source.startsWith("/units/") ? source.slice(7) : null);

export class Effects {
  regulations = [];
  // For each ballot and unit, when the latest event of each key first arrived.
  voters = new Map();

  // Note the next recorded event, which first arrived at `firstMs`.
  observe({ event, kid }, firstMs) {
    if (event.type.startsWith("thidua.units.regulation-issued.")) this.regulations.push({ authority: event.subject, ...event.data });
    if (event.data.ballot === undefined || !voterOf(event)) return;
    const name = `${event.subject} ${event.data.ballot} ${voterOf(event)}`;
    this.voters.set(name, (this.voters.get(name) ?? new Map()).set(kid, firstMs));
  }

  isSame({ event, kid, rxMs }, receivedMs) {
    // A key's chain keeps its own votes in order, so only another key of the unit can have got ahead.
    const keys = this.voters.get(`${event.subject} ${event.data.ballot} ${voterOf(event)}`) ?? [];
    if ([...keys].some(([other, firstMs]) => other !== kid && firstMs > receivedMs)) return false;
    if (event.stated || localDay(rxMs) === localDay(receivedMs)) return true;
    return this.lastDays(event).every((last) => localDay(Math.max(rxMs, receivedMs)) <= last);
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
