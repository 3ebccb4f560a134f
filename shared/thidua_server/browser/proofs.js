/** Zero-knowledge proofs (Belenios specification 4.5, 4.12, 4.13). */

import { need } from "./faults.js";
import { challenge, G, modQ, P, power, product, Q, Table } from "./group.js";
import { decimal, readOrderedFields } from "./reading.js";

const GENERATOR = new Table(G);

/** Raise the group's generator to an exponent. */
export const powerOfG = (exponent) => GENERATOR.power(exponent);

/** Prove knowledge of `secret`, the discrete logarithm of a public key, and that each of `otherBases` was raised to it too. */
export async function proveKnowledge(prefix, secret, chance, otherBases = []) {
  const mask = await chance(Q);
  const asked = await challenge(prefix, [powerOfG(mask), ...otherBases.map((base) => power(base, mask))]);
  return proofToJson(asked, modQ(mask - secret * asked));
}

/**
 * Prove that one of the (opening, claimed number) branches is true, without revealing which.
 *
 * All branches go through the same computation; the true one uses a challenge of 0.
 */
export async function proveOneOf(key, prefix, branches, chance) {
  const truth = branches.findIndex(([known, claim]) => known.number === claim);
  if (truth < 0) throw new RangeError("no branch of the statement is true");
  const drawn = [];
  for (let at = 0; at < branches.length; at += 1) drawn.push([await chance(Q), await chance(Q)]);
  const commitments = [];
  let others = 0n;
  branches.forEach(([known, claim], at) => {
    const asked = at === truth ? 0n : drawn[at][0];
    const mask = drawn[at][1] + known.randomness * asked;
    commitments.push(powerOfG(mask), (key.power(mask) * powerOfG(BigInt(known.number - claim) * asked)) % P);
    others += asked;
  });
  const whole = await challenge(prefix, commitments);
  return drawn.map(([asked, response], at) => {
    if (at !== truth) return proofToJson(asked, response);
    const left = modQ(whole - others);
    return proofToJson(left, modQ(response - branches[at][0].randomness * left));
  });
}

/** Return whether the proof shows knowledge of the secret for a public key, and for each (base, power) pair of `otherPowers`. */
export async function isValidKnowledgeProof(prefix, key, { challenge: asked, response }, otherPowers = []) {
  const others = otherPowers.map(([base, raised]) => product([power(base, response), power(raised, asked)]));
  return asked === (await challenge(prefix, [product([powerOfG(response), power(key, asked)]), ...others]));
}

/** Return whether the proofs show that one of the (ciphertext, claimed number) branches is true; `key` is the election key's Table. */
export async function isValidOneOfProof(key, prefix, branches, proofs) {
  const commitments = branches.flatMap(([{ alpha, beta }, claim], at) => {
    const { challenge: asked, response } = proofs[at];
    const first = product([powerOfG(response), power(alpha, asked)]);
    const second = product([key.power(response), powerOfG(-BigInt(claim) * asked), power(beta, asked)]);
    return [first, second];
  });
  const total = proofs.reduce((sum, proof) => sum + proof.challenge, 0n);
  return modQ(total) === (await challenge(prefix, commitments));
}

/** Parse a proof, or throw a Fault. */
export function readProof(value, path) {
  const read = readOrderedFields(value, path, ["challenge", "response"]);
  return { challenge: scalar(read.challenge, `${path}/challenge`), response: scalar(read.response, `${path}/response`) };
}

function scalar(value, path) {
  const number = decimal(value, path);
  need(number < Q, path, "a number below q", "another number");
  return number;
}

function proofToJson(asked, response) {
  return { challenge: `${asked}`, response: `${response}` };
}
