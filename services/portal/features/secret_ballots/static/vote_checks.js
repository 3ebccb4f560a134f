/** The verification of one encrypted vote (Belenios specification 4.11 to 4.15). It is the twin of thidua.voting.ballots. */

import { MOST_BYTES } from "./election.js";
import { need, shown } from "./faults.js";
import { element, product, shortHash } from "./group.js";
import { isValidKnowledgeProof, isValidOneOfProof, readProof } from "./proofs.js";
import { items, parse, readOrderedFields, string } from "./reading.js";

const VOTE_FIELDS = ["election_uuid", "election_hash", "credential", "answers", "signature"];

const cipherText = ({ alpha, beta }) => `${alpha},${beta}`;

/** Return the encryption of the sum of the encrypted numbers. */
export const added = (ciphers) => ({ alpha: product(ciphers.map(({ alpha }) => alpha)), beta: product(ciphers.map(({ beta }) => beta)) });

function readCiphertext(value, path) {
  const { alpha, beta } = readOrderedFields(value, path, ["alpha", "beta"]);
  return { alpha: element(alpha, `${path}/alpha`), beta: element(beta, `${path}/beta`) };
}

async function checkAnswer(key, question, bound, value, path) {
  const names = ["choices", "individual_proofs", "overall_proof"];
  if (question.blank) names.push("blank_proof");
  const answer = readOrderedFields(value, path, names);
  const firstAnswer = Number(question.blank);
  const width = firstAnswer + question.answers.length;
  const choices = items(answer.choices, `${path}/choices`, width).map((each, at) => readCiphertext(each, `${path}/choices/${at}`));

  async function check(name, given, prefix, branches) {
    const here = `${path}/${name}`;
    const proofs = items(given, here, branches.length).map((each, at) => readProof(each, `${here}/${at}`));
    need(await isValidOneOfProof(key, prefix, branches, proofs), here, "a proof that holds", "one that does not");
  }

  for (const [at, proofs] of items(answer.individual_proofs, `${path}/individual_proofs`, width).entries()) {
    await check(`individual_proofs/${at}`, proofs, `prove|${bound}|${cipherText(choices[at])}|`, [[choices[at], 0], [choices[at], 1]]);
  }
  const all = `${bound}|${choices.map(cipherText).join(",")}`;
  const total = added(choices.slice(firstAnswer));
  const sums = [];
  for (let sum = question.least; sum <= question.most; sum += 1) sums.push([total, sum]);
  if (question.blank) {
    await check("blank_proof", answer.blank_proof, `bproof0|${all}|`, [[choices[0], 0], [total, 0]]);
    await check("overall_proof", answer.overall_proof, `bproof1|${all}|`, [[choices[0], 1], ...sums]);
  } else {
    await check("overall_proof", answer.overall_proof, `prove|${all}|${cipherText(total)}|`, sums);
  }
  return choices;
}

/** Verify a vote, and return its credential and each question's ciphertexts. `key` is the Table of the election's key. */
export async function checkVote(election, key, text, path) {
  need(string(text, path).length <= MOST_BYTES, path, `at most ${MOST_BYTES} bytes`, "more");
  const { signature, ...unsigned } = readOrderedFields(parse(text, path), path, VOTE_FIELDS);
  need(unsigned.election_uuid === election.uuid, `${path}/election_uuid`, election.uuid, shown(unsigned.election_uuid));
  need(unsigned.election_hash === election.fingerprint, `${path}/election_hash`, election.fingerprint, shown(unsigned.election_hash));
  const credential = element(unsigned.credential, `${path}/credential`);
  const { hash, proof } = readOrderedFields(signature, `${path}/signature`, ["hash", "proof"]);
  need(hash === (await shortHash(JSON.stringify(unsigned))), `${path}/signature/hash`, "the hash of the vote", shown(hash));
  const isSigned = await isValidKnowledgeProof(`sig|${hash}|`, credential, readProof(proof, `${path}/signature/proof`));
  need(isSigned, `${path}/signature/proof`, "a signature with the credential", "another value");
  const rows = [];
  for (const [at, answer] of items(unsigned.answers, `${path}/answers`, election.questions.length).entries()) {
    rows.push(await checkAnswer(key, election.questions[at], `${election.fingerprint}|${credential}`, answer, `${path}/answers/${at}`));
  }
  return { credential, rows };
}
