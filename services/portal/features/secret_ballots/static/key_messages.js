/** The messages that a trustee computes from her secrets (Belenios specification 4.5, 4.6 and 4.18). */

import { drawn } from "./chance.js";
import { BASE58 } from "./election.js";
import { need } from "./faults.js";
import { challenge, modQ, NAME, numberOf, power, Q, sha256 } from "./group.js";
import { approvalOf, checkPublished, checkShares } from "./key_checks.js";
import { isValidKnowledgeProof, powerOfG, proveKnowledge, readProof } from "./proofs.js";
import { openShare, sealShare } from "./share_sealing.js";
import { evaluate } from "./trustees.js";

const SEED_LENGTH = 22;

const signingSecret = async ({ seed }) => numberOf(await sha256(`sk|${seed}`));
const readingSecret = async ({ seed }) => numberOf(await sha256(`dk|${seed}`));
const sign = async (party, message) => proveKnowledge(`sigmsg|${message}|`, await signingSecret(party), drawn);

async function signedText(party, document) {
  const message = JSON.stringify(document);
  return JSON.stringify({ message, signature: await sign(party, message) });
}

/** Draw a trustee's secrets, her `party`: the seed of her two keys, and her polynomial's coefficients as decimal text. */
export async function drawParty({ threshold }) {
  let seed = "";
  while (seed.length < SEED_LENGTH) seed += BASE58[Number(await drawn(BigInt(BASE58.length)))];
  const coefficients = [];
  while (coefficients.length < threshold) coefficients.push(`${await drawn(Q)}`);
  return { seed, coefficients };
}

/** Return the texts of the second round, whose hashes are the first. */
export async function publicTexts(party, { size, threshold, index }) {
  const certificate = await signedText(party, {
    verification: `${powerOfG(await signingSecret(party))}`,
    encryption: `${powerOfG(await readingSecret(party))}`,
    context: { group: NAME, size, threshold, index },
  });
  const coefexps = await signedText(party, { coefexps: party.coefficients.map((each) => `${powerOfG(BigInt(each))}`) });
  return { certificate, coefexps };
}

/** Return the third round's message: a sealed share for each member of the group. */
export async function sealedShares(party, place, keys) {
  const published = await checkPublished(keys);
  const shares = [];
  for (const [at, to] of place.peers.entries()) {
    const share = party.coefficients.reduceRight((sum, each) => modQ(sum * BigInt(at + 1) + BigInt(each)), 0n);
    shares.push(await sealShare({ uuid: keys.draft.uuid, from: place.owner, to }, published.get(to).readingKey, share));
  }
  return { approval: await sign(party, approvalOf(place, published)), shares };
}

/** Open and verify the shares that were sent to a trustee, and return their sum, which is her share of the key. */
export async function receiveShares(party, place, keys) {
  const published = await checkPublished(keys);
  let sum = 0n;
  for (const from of place.peers) {
    const sent = keys.sealed.get(from);
    await checkShares(keys.places[from - 1], published, sent);
    const share = await openShare({ uuid: keys.draft.uuid, from, to: place.owner }, await readingSecret(party), sent.shares[place.index - 1]);
    const expected = evaluate(published.get(from).coefficients, place.index);
    need(powerOfG(share) === expected, `shares/${from}`, "a share of the published polynomial", "another number");
    sum += share;
  }
  return modQ(sum);
}

/** Return the fourth round's message: the public key of her share. */
export async function keyConfirmation(party, share) {
  const key = powerOfG(share);
  return { public_key: `${key}`, proof: await proveKnowledge(`pok|${NAME}|${key}|`, share, drawn), signature: await sign(party, `${key}`) };
}

/** Decrypt a test value that anybody can compute, which shows that the share is there and reveals nothing. */
export async function passedDrill(share, { uuid, fingerprint }, trusteesHash) {
  const value = powerOfG(await challenge(`drill-element|${uuid}|${trusteesHash}|`, []));
  const proof = await proveKnowledge(`drill|${uuid}|${trusteesHash}|${powerOfG(share)}|`, share, drawn, [value]);
  return { fingerprint, factor: `${power(value, share)}`, proof };
}

/** Return the text of her part of the decryption of `sum`, which has a row of ciphertexts for each question. */
export async function partialDecryption(share, { fingerprint }, sum) {
  const key = powerOfG(share);
  const prefix = `decrypt|${fingerprint}|${key}|`;

  async function decrypt({ alpha }) {
    const factor = power(alpha, share);
    const proof = await proveKnowledge(prefix, share, drawn, [alpha]);
    // The text is stored and can never be replaced, so a faulty computation must not get that far.
    need(await isValidKnowledgeProof(prefix, key, readProof(proof, "decryption"), [[alpha, factor]]), "decryption", "a proof that holds", "one that does not");
    return { factor, proof };
  }

  const rows = await Promise.all(sum.map((row) => Promise.all(row.map(decrypt))));
  return JSON.stringify({
    decryption_factors: rows.map((row) => row.map(({ factor }) => `${factor}`)),
    decryption_proofs: rows.map((row) => row.map(({ proof }) => proof)),
  });
}
