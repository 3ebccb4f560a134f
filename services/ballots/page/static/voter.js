/** Who votes on this device, and the voting codes that it keeps for her. */

import { credentialRecordId as recordId, unwrapSecret, wrapSecret } from "./device_secrets.js";
import { allOpenAmong } from "./keys.js";
import { keep, kept, renew } from "./store.js";

/** Store a voting code. Call this before its credential is registered. */
export const keepCode = async ({ credential, code }) => keep("ballots", { id: recordId(credential), code: await wrapSecret(code) });

/** Remember the tracker of a cast vote, which is public, beside its code. */
export const keepTracker = ({ credential, tracker }) => renew("ballots", recordId(credential), (record) => ({ ...record, tracker }));

/** Return `{ code, tracker }` for a member's registered credential, as far as this device has them. */
export async function keptFor({ credential }) {
  const record = await kept("ballots", recordId(credential));
  if (record === undefined) return {};
  return { code: await unwrapSecret(record.code), tracker: record.tracker };
}

/** Return the members for whom somebody is signed in, or else those whose codes this device keeps. */
export async function membersHere({ keys, roll }) {
  const signedIn = new Set((await allOpenAmong(keys)).map(({ unit }) => roll.get(unit)));
  if (signedIn.size > 0) return [...signedIn];
  const members = [];
  for (const member of roll.values()) {
    if ((await keptFor(member)).code) members.push(member);
  }
  return members;
}

/** Return the one of `members` that votes now, or null if the address must name her. */
export function chooseVoter(members) {
  if (members.length === 1) return members[0];
  const named = new URLSearchParams(location.search).get("don-vi");
  return members.find(({ unit }) => unit === named) ?? null;
}
