/** Strict validation of a ballot's public setup from the service, including its consistency with the election's text. */

import { readElection } from "./election.js";
import { need, shown } from "./faults.js";
import { shortHash } from "./group.js";
import { decimal, integer, items, kindOf, members, oneOf, string } from "./reading.js";
import { readTrustees } from "./trustees.js";

const SETUP_FIELDS = [
  "version", "origin", "sandbox", "subject", "ballot", "matter", "state", "clock", "closes", "repeat", "door", "election",
  "trustees", "fingerprint", "roll", "keys", "authority", "cluster", "root",
];
const ALGORITHMS = ["ES256", "EdDSA", "RS256", "PS256"];
/** The error path used when the election's public key does not match its trustees' keys. */
export const FOREIGN = "setup/trustees";
const UNIT_CODE_PATTERN = /^[A-Z0-9][A-Z0-9-]{1,15}$/;

/** Validate and return a ballot's setup; throws a Fault if it is not safe to encrypt a vote with it. */
export async function readSetup(document) {
  const read = members(document, "setup", SETUP_FIELDS);
  integer(read.version, "setup/version", 2, 2);
  need(typeof read.sandbox === "boolean", "setup/sandbox", "true or false", kindOf(read.sandbox));
  for (const name of ["vi", "en"]) string(members(read.matter, "setup/matter", ["vi", "en"])[name], `setup/matter/${name}`);
  for (const name of ["origin", "subject", "ballot", "door", "authority", "cluster", "root"]) string(read[name], `setup/${name}`);
  oneOf(read.state, "setup/state", ["registering", "open", "closed"]);
  oneOf(read.repeat, "setup/repeat", ["first", "last"]);
  const closes = readTimestamp(read.closes, "setup/closes");
  const clock = readTimestamp(read.clock, "setup/clock");
  const right = await shortHash(string(read.election, "setup/election"));
  need(read.fingerprint === right, "setup/fingerprint", right, shown(read.fingerprint));
  const roll = new Map(items(read.roll, "setup/roll").map((each, at) => readMember(each, `setup/roll/${at}`)));
  need(roll.size === read.roll.length, "setup/roll", "different units", "one of them twice");
  const keys = items(read.keys, "setup/keys").map((each, at) => readKey(each, `setup/keys/${at}`, roll));
  const election = await readElection(read.election);
  const trustees = await readTrustees(read.trustees);
  need(trustees.key === election.key, FOREIGN, "the product of the trustees' keys", "another key");
  const { x_ballot: named, x_roll: listed, x_revote: repeat } = election.bound;
  need(named === `${read.subject}/${read.ballot}`, "setup/ballot", shown(named), "another ballot's election");
  need(sortedJson(listed) === sortedJson([...roll.keys()]), "setup/roll", "the roll of the election", "another roll");
  need(repeat === read.repeat, "setup/repeat", shown(repeat), shown(read.repeat));
  // A list question's text is the code of the title or office, so show its name instead.
  for (const question of election.questions) {
    question.title = question.text === election.bound.x_about ? read.matter.vi : question.text;
  }
  return { ...read, clock, closes, election, trustees, roll, keys };
}

const sortedJson = (units) => JSON.stringify(Array.isArray(units) ? [...units].sort() : null);

function readTimestamp(value, path) {
  const read = value === null ? null : new Date(string(value, path));
  need(read === null || !Number.isNaN(read.getTime()), path, "a moment or null", "another text");
  return read;
}

function readMember(value, path) {
  const read = members(value, path, ["unit", "name", "credential", "votes"]);
  need(UNIT_CODE_PATTERN.test(string(read.unit, `${path}/unit`)), `${path}/unit`, "a unit's code", "another text");
  string(read.name, `${path}/name`);
  if (read.credential !== null) decimal(read.credential, `${path}/credential`);
  integer(read.votes, `${path}/votes`, 0, 1000);
  return [read.unit, read];
}

function readKey(value, path, roll) {
  const read = members(value, path, ["kid", "unit", "alg", "spki"]);
  for (const name of ["kid", "spki"]) string(read[name], `${path}/${name}`);
  need(roll.has(read.unit), `${path}/unit`, "a unit of the roll", "another");
  oneOf(read.alg, `${path}/alg`, ALGORITHMS);
  return { ...read, source: `/units/${read.unit}` };
}

/** Return the URL of a receipt: the ledger's page if it shares this origin, otherwise the door's API. */
export const receiptPage = ({ door }, { hash }) =>
  door === "" ? `/bien-nhan?${new URLSearchParams({ hash })}` : `${door}/v1/receipts/${hash}`;
