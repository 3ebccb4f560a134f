// The search for the first entry that only a newer release can read, and what remains provable before it.

import { EVENT_NAMES, NEWEST_JUDGE } from "./known.mjs";

// The events that can explain a difference in the entries before them.
const POSSIBLE_CAUSES = /^thidua\.units\.(log-restored|clock-corrected|key-revoked)\./;
const WIRE_TYPE = /^thidua\.[a-z]{2,20}\.[a-z0-9-]{2,40}\.v[0-9]{1,3}$/;

export class UnknownEntry {
  position = null;
  precedesCause = false;
  activated = NEWEST_JUDGE;

  // Return whether the entry is the first unknown one, or comes after it.
  observe({ position, by, refused, jws, event }) {
    if (this.position !== null) {
      this.precedesCause ||= Boolean(jws) && POSSIBLE_CAUSES.test(event.type);
      return true;
    }
    const version = Number(by.split("/")[1]);
    // A version that nobody activated is known to be wrong (V20).
    if (version > NEWEST_JUDGE && version <= this.activated) this.name = by;
    else if (jws && WIRE_TYPE.test(event.type) && !EVENT_NAMES.has(event.type)) this.name = event.type;
    else if (!refused && String(event.type).startsWith("thidua.units.judge-activated.") && event.data.version > NEWEST_JUDGE) {
      this.activated = Math.max(this.activated, event.data.version);
      if (event.data.at_once) this.name = `${String(event.data.service).replace(/[^a-z]/g, "?")}/${Number(event.data.version)}`;
    }
    if (this.name) this.position = position;
    return this.position !== null;
  }

  // Keep the findings about the earlier entries that still hold although the log continues, and add this one.
  limit(caveats) {
    caveats.listed = caveats.listed.filter(({ check, severity }) => check !== "V18" || severity === "failure");
    for (const caveat of caveats.listed) if (this.precedesCause && caveat.severity === "failure") caveat.severity = "inconclusive";
    const summary = {
      vi: `Sổ dùng ${this.name} từ mục số ${this.position}, mà công cụ này chưa biết. Hãy dùng bản mới hơn.`,
      en: `Entry ${this.position} uses ${this.name}, which this release does not know. Install a newer one.`,
    };
    caveats.add({ kind: "unknown-entry", check: "V12", severity: "inconclusive", position: this.position, ...summary, summary });
  }
}
