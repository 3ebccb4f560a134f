/** The sum of a closed ballot, computed from its verified votes. It is the twin of thidua.custody.recount. */

import { registrationPrefix } from "./credential.js";
import { need } from "./faults.js";
import { element, hexHash, shortHash, Table } from "./group.js";
import { checkFixed, eventProof } from "./key_checks.js";
import { isValidKnowledgeProof, readProof } from "./proofs.js";
import { added, checkVote } from "./vote_checks.js";

/** Verify the registrations against their proofs and the opening, and return the credentials by unit. */
async function checkRoll({ opened, registered }, election) {
  need(opened !== null, "opened", "an opening", "none");
  need(opened.fingerprint === election.fingerprint, "opened/fingerprint", election.fingerprint, "another value");
  const roll = new Map();
  for (const [unit, registration] of registered) {
    // A unit that is not on the roll may register, but its credential is ignored.
    if (!election.bound.x_roll.includes(unit)) continue;
    const path = `credentials/${unit}`;
    const credential = element(registration.credential, path);
    const proof = readProof(eventProof(registration.proof, path), path);
    const isProven = await isValidKnowledgeProof(registrationPrefix(election.uuid, unit, credential), credential, proof);
    need(credential !== 1n && isProven, path, "a proof by this member", "another value");
    roll.set(unit, credential);
  }
  const listed = [...new Set(roll.values())].map(String).sort();
  need(listed.length === roll.size && roll.size === opened.registered, "credentials", `${opened.registered} different ones`, `${listed.length}`);
  need((await hexHash(JSON.stringify(listed))) === opened.credentials, "credentials", "those of the opening", "others");
  return roll;
}

/** Verify every vote, and return the ciphertexts of each unit's last one. */
async function checkBox({ late, votes }, election, roll, onProgress) {
  need(late === 0, "box", "no vote after the closing", `${late}`);
  need(new Set(votes.map(({ vote }) => vote)).size === votes.length, "box", "different votes", "one of them twice");
  const key = new Table(election.key);
  const counted = new Map();
  for (const [at, { unit, vote, tracker, sequence }] of votes.entries()) {
    await onProgress(at, votes.length);
    const path = `vote ${at + 1}`;
    const { credential, rows } = await checkVote(election, key, vote, path);
    const earlier = counted.get(unit)?.sequence ?? 0;
    need(tracker === (await shortHash(vote)), `${path}/tracker`, "the hash of the vote", "another value");
    need(credential === roll.get(unit), `${path}/credential`, "the unit's own", "another value");
    need(sequence === earlier + 1, `${path}/sequence`, "the unit's next vote", "another value");
    need(election.bound.x_revote !== "first" || sequence === 1, `${path}/repeat`, "the unit's first vote", "a later one");
    counted.set(unit, { sequence, rows });
  }
  return [...counted.values()].map(({ rows }) => rows);
}

/** Return the election, the encrypted sum and its hash; throws a Fault unless it is safe to decrypt that sum. */
export async function recount(ballot, onProgress) {
  const election = await checkFixed(ballot);
  const roll = await checkRoll(ballot, election);
  need(!ballot.isVoid, "box", "a ballot that stands", "a void one");
  need(ballot.closed !== null && ballot.tally !== null, "box", "a closed ballot", "an open one");
  const voters = new Set(ballot.votes.map(({ unit }) => unit)).size;
  need(voters >= ballot.draft.min_ballots, "box", `at least ${ballot.draft.min_ballots} votes`, `${voters}`);
  // Each vote that a server leaves out makes the others easier to guess, so the judge's conditions hold here too.
  const { num, den } = election.rule.quorum;
  need(voters * den >= num * election.bound.x_roll.length, "box", `the quorum of ${num}/${den}`, `${voters}`);
  need(ballot.drilled.size === ballot.places.length, "trustees", "a confirmation by each", `${ballot.drilled.size}`);
  const counted = await checkBox(ballot, election, roll, onProgress);
  const sum = counted[0].map((row, question) => row.map((_, column) => added(counted.map((rows) => rows[question][column]))));
  const text = JSON.stringify(sum.map((row) => row.map(({ alpha, beta }) => ({ alpha: `${alpha}`, beta: `${beta}` }))));
  need(text === ballot.tally.tally && counted.length === ballot.tally.counted, "tally", "the sum of the box", "another sum");
  return { election, sum, hash: await hexHash(text) };
}
