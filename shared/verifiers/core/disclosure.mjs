// Check V19: disclosed personal data opens the commitments in the log.

import { fromBase64url, fromText, toHex } from "./bytes.mjs";
import { CheckFailure, UnreadableError } from "./errors.mjs";
import { isJwsSignedBy, parseJws } from "./jws.mjs";
import { hmacSha256 } from "./platform.mjs";

const PERSONAL_DATA_TYPES = /^thidua\.(units\.(delegate-appointed|personal-data-erased)|ballots\.counting-board-elected)\.v1$/;

// The positions of personal-data commitments and their erasures, by subject and unit.
export class Commitments {
  committed = new Map();
  erased = new Map();

  observe(position, { type, subject, data }) {
    if (!PERSONAL_DATA_TYPES.test(type)) return;
    const note = (map, ...key) => map.has(key.join("\0")) || map.set(key.join("\0"), position);
    if (type.includes("delegate-appointed")) note(this.committed, subject, data.unit, data.commitment);
    if (type.includes("personal-data-erased")) note(this.erased, data.cycle ?? subject, data.unit, data.commitment);
    for (const member of type.includes("counting-board-elected") ? data.members : []) {
      if (member.commitment) note(this.committed, subject, member.unit, member.commitment);
    }
  }

  // Verify a signed disclosure and return its rows. Throw if the signature or any row is invalid.
  async verifyDisclosure(log, name, text) {
    const failure = (what) => new CheckFailure("V19", `${name}: ${what}`);
    let jws;
    try {
      jws = parseJws(text.trim());
      if (jws.header.typ !== "thidua-disclosure+jws" || jws.payload.rows.length === 0) throw new Error("another kind of file");
    } catch (error) {
      throw new UnreadableError(`${name}: no disclosure: ${error.message}`);
    }
    const { header, payload: disclosure } = jws;
    if (disclosure.aud !== log.origin) throw failure(`for another log: ${disclosure.aud}`);
    const key = log.keys.get(header.kid);
    if (!key || key.owner !== disclosure.by || key.revoked || key.use !== "sign") throw failure(`${header.kid} is not a valid key of ${disclosure.by}`);
    if (!(await isJwsSignedBy(jws, key))) throw failure(`the signature of ${header.kid} is invalid`);
    const rows = [];
    for (const { ref, unit, subject, field, salt, value, commitment } of disclosure.rows) {
      const id = [subject, unit, commitment].join("\0");
      if (![`/units/${unit}`, `/authorities/${subject.split("/")[0]}`].includes(disclosure.by)) throw failure(`${ref}: ${disclosure.by} does not disclose for ${unit}`);
      const opened = toHex(await hmacSha256(fromBase64url(salt), fromText(`pd/v1\0${ref}\0${value}`)));
      if (fromBase64url(salt).length !== 32 || opened !== commitment) throw failure(`${ref}: does not open its commitment: edited`);
      if (!this.committed.has(id)) throw failure(`${ref}: no such commitment in the log`);
      rows.push({ ref, unit, field, position: this.committed.get(id), erased: this.erased.get(id) ?? null });
    }
    return rows;
  }
}
