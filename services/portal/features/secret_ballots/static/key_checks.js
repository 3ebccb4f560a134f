/** The checks of the trustees' messages and of the election that rests on them (thidua.voting.rounds, thidua.custody.recount). */

import { readElection } from "./election.js";
import { need, shown } from "./faults.js";
import { element, hexHash } from "./group.js";
import { readProof } from "./proofs.js";
import { items, members, parse, string } from "./reading.js";
import { approvalMessage, readCertificate, readCoefficients, readTrustees, verifySignature } from "./trustees.js";

export const ROUNDS = ["committed", "published", "sealed", "confirmed"];

/** Return an event's proof with its fields in the order of Belenios; an event may have them in any order. */
export function eventProof(value, path) {
  const { challenge, response } = members(value, path, ["challenge", "response"]);
  return { challenge, response };
}

/** Verify each trustee's public data against her first message, and return it by her number. */
export async function checkPublished(keys) {
  const published = new Map();
  for (const place of keys.places) {
    const path = `trustee ${place.owner}`;
    const documents = {};
    for (const name of ["certificate", "coefexps"]) {
      const text = string(keys.published.get(place.owner)[name], `${path}/${name}`);
      need((await hexHash(text)) === keys.committed.get(place.owner)[name], `${path}/${name}`, "the text committed to", "another");
      documents[name] = parse(text, `${path}/${name}`);
    }
    const signer = await readCertificate(documents.certificate, `${path}/certificate`, place);
    const coefficients = await readCoefficients(documents.coefexps, `${path}/coefexps`, signer, place.threshold);
    const readingKey = BigInt(JSON.parse(documents.certificate.message).encryption);
    published.set(place.owner, { ...documents, signer, coefficients, readingKey });
  }
  return published;
}

/** Return the text that a trustee signs to approve her group's certificates. */
export function approvalOf(place, published) {
  return approvalMessage(place.peers.map((peer) => published.get(peer).certificate), published.get(place.owner).coefficients);
}

/** Verify what anybody can about a trustee's sealed shares. */
export async function checkShares(place, published, { shares, approval }) {
  const path = `trustee ${place.owner}`;
  for (const share of items(shares, `${path}/shares`, place.size)) element(share.ephemeral, `${path}/shares/ephemeral`);
  const proof = readProof(eventProof(approval, `${path}/approval`), `${path}/approval`);
  await verifySignature(approvalOf(place, published), proof, published.get(place.owner).signer, `${path}/approval`);
}

/** Verify all four rounds, and return the trustees record. */
async function checkKeys(keys) {
  for (const round of ROUNDS) need(keys[round].size === keys.places.length, `trustees/${round}`, "a message of each", "fewer");
  const published = await checkPublished(keys);
  for (const place of keys.places) await checkShares(place, published, keys.sealed.get(place.owner));
  const memberKey = ({ proof, public_key, signature }) => ({ pok: eventProof(proof, "proof"), public_key, signature: eventProof(signature, "signature") });
  const groups = keys.places.filter(({ index }) => index === 1).map(({ threshold, peers }) => ["Pedersen", {
    threshold,
    certs: peers.map((owner) => published.get(owner).certificate),
    coefexps: peers.map((owner) => published.get(owner).coefexps),
    signatures: peers.map((owner) => eventProof(keys.sealed.get(owner).approval, "approval")),
    verification_keys: peers.map((owner) => memberKey(keys.confirmed.get(owner))),
  }]);
  return readTrustees(JSON.stringify(groups));
}

async function checkElection({ fixed, draft, drafted, subject, keys }) {
  const election = await readElection(fixed.election);
  const trustees = await checkKeys(keys);
  const { bound } = election;
  for (const [name, expected, actual] of [
    ["fingerprint", election.fingerprint, fixed.fingerprint],
    ["uuid", draft.uuid, election.uuid],
    ["trustees", await hexHash(trustees.text), fixed.trustees],
    ["x_ballot", `${subject}/${draft.ballot}`, bound.x_ballot],
    ["x_nominees", draft.nominees, bound.x_nominees],
    ["x_min_ballots", draft.min_ballots, bound.x_min_ballots],
    ["x_log", drafted, bound.x_log],
  ]) {
    need(JSON.stringify(expected) === JSON.stringify(actual), `election/${name}`, shown(expected), "another value");
  }
  items(bound.x_roll, "election/x_roll");
  need(election.key === trustees.key, "election/public_key", "the product of the trustees' keys", "another key");
  return election;
}

// No event can change the messages that an election was checked against, and the page asks at each refresh.
const checked = new WeakMap();

/** Verify an election against its draft and its trustees' keys, and return it. A person must read its questions, roll and rule. */
export async function checkFixed(ballot) {
  need(ballot.fixed !== null, "election", "complete keys", "none yet");
  if (!checked.has(ballot)) checked.set(ballot, await checkElection(ballot));
  const election = checked.get(ballot);
  for (const [owner, { fingerprint }] of ballot.drilled) {
    need(fingerprint === election.fingerprint, `trustee ${owner}/fingerprint`, election.fingerprint, shown(fingerprint));
  }
  return election;
}
