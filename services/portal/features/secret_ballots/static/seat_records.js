/**
 * The stored records of this device's seats.
 *
 * Tabs share them without a lock, which a suspended tab would keep. Instead, a record is replaced only if it is still
 * the one that the tab read, and the tab that comes second starts its step again.
 */

import { everything, keepIf, renew } from "./store.js";

/** Another tab changed the seat's record first. */
export class Overtaken extends Error {}

/** Deleting these deletes the seed, the coefficients, the share and their wrapping keys. The journal stays. */
export const WITHOUT_SECRETS = { party: null, share: null, isDestroyed: true };

const yearPrefix = (root, subject) => `trustee ${root} ${subject} `;
export const recordId = (root, subject, uuid, owner) => `${yearPrefix(root, subject)}${uuid} ${owner}`;
export const areSame = (left, right) => JSON.stringify(left) === JSON.stringify(right);
export const hasSecrets = ({ party }) => Boolean(party);

/** Return the records of a year's seats. */
export async function seatRecords(root, subject) {
  return (await everything("ballots")).filter(({ id }) => id.startsWith(yearPrefix(root, subject)));
}

/** Replace the record `read`, which has only its id if the seat is new; throws Overtaken if it has changed. */
export async function replaceRecord(read, record) {
  const isKept = await keepIf("ballots", record, (stored = { id: read.id }) => areSame(stored, read));
  if (!isKept) throw new Overtaken();
}

/** Delete a seat's secrets without reading the log, which may be one that the device no longer accepts. */
export function abandonSeat(root, subject, uuid, owner) {
  return renew("ballots", recordId(root, subject, uuid, owner), (record) => ({ ...record, ...WITHOUT_SECRETS }));
}
