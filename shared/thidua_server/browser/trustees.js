/** Verification of the trustees record and computation of the election key from it (Belenios specification 4.5, 4.6). */

import { need } from "./faults.js";
import { element, NAME, power, product, Q } from "./group.js";
import { isValidKnowledgeProof, readProof } from "./proofs.js";
import { integer, items, members, parse, readOrderedFields, string } from "./reading.js";

const MAX_GROUP_SIZE = 100;
const GROUP_FIELDS = ["threshold", "certs", "coefexps", "signatures", "verification_keys"];

let known = { text: null };

/**
 * Verify a trustees record, and return the joint public key and each group's threshold and size.
 *
 * Throws a Fault at the first invalid part. The last result is cached, because the record is read again before the vote is
 * sent.
 */
export async function readTrustees(text) {
  if (known.text === text) return known;
  const listed = items(parse(string(text, "trustees"), "trustees"), "trustees");
  need(listed.length > 0, "trustees", "one at least", "none");
  const groups = [];
  for (const [at, each] of listed.entries()) groups.push(await readItem(each, `trustees/${at}`));
  known = { text, key: product(groups.map((each) => each.key)), groups };
  return known;
}

async function readItem(value, path) {
  const [kind, content] = items(value, path, 2);
  if (kind === "Single") {
    return { key: await readKey(readOrderedFields(content, path, ["pok", "public_key"]), path), enough: 1, of: 1 };
  }
  need(kind === "Pedersen", path, "Single | Pedersen", "another kind");
  return readGroup(readOrderedFields(content, path, GROUP_FIELDS), path);
}

/** Verify a threshold group's certificates, coefficients, approvals and keys, each signed by its member. */
async function readGroup(read, path) {
  const size = items(read.certs, `${path}/certs`).length;
  need(size > 0 && size <= MAX_GROUP_SIZE, `${path}/certs`, `1 to ${MAX_GROUP_SIZE} members`, `${size}`);
  const threshold = integer(read.threshold, `${path}/threshold`, 1, size);
  for (const name of GROUP_FIELDS.slice(1)) items(read[name], `${path}/${name}`, size);

  const signers = [];
  for (const [at, each] of read.certs.entries()) {
    signers.push(await readCertificate(each, `${path}/certs/${at}`, { size, threshold, index: at + 1 }));
  }
  const polynomials = [];
  for (const [at, each] of read.coefexps.entries()) {
    polynomials.push(await readCoefficients(each, `${path}/coefexps/${at}`, signers[at], threshold));
  }
  for (const [at, each] of read.signatures.entries()) {
    const message = approvalMessage(read.certs, polynomials[at]);
    await verifySignature(message, readProof(each, `${path}/signatures/${at}`), signers[at], `${path}/signatures/${at}`);
  }
  for (const [at, each] of read.verification_keys.entries()) {
    const here = `${path}/verification_keys/${at}`;
    const key = await readKey(readOrderedFields(each, here, ["pok", "public_key", "signature"]), here);
    const right = product(polynomials.map((own) => evaluate(own, at + 1)));
    need(key === right, `${here}/public_key`, "the key of this share", "another key");
    await verifySignature(`${key}`, readProof(each.signature, `${here}/signature`), signers[at], `${here}/signature`);
  }
  return { key: product(polynomials.map(([first]) => first)), enough: threshold, of: size };
}

/** Verify a member's certificate and return its verification key. */
export async function readCertificate(value, path, { size, threshold, index }) {
  const { message, proof } = readSigned(value, path);
  const here = `${path}/message`;
  const read = members(parse(message, here), here, ["verification", "encryption", "context"]);
  const verification = element(read.verification, `${here}/verification`);
  const encryption = element(read.encryption, `${here}/encryption`);
  const context = { group: NAME, size, threshold, index };
  const right = { verification: `${verification}`, encryption: `${encryption}`, context };
  need(message === JSON.stringify(right), here, "this member's certificate", "another");
  await verifySignature(message, proof, verification, path);
  return verification;
}

/** Verify and return a member's signed commitments to its polynomial's coefficients. */
export async function readCoefficients(value, path, signer, count) {
  const { message, proof } = readSigned(value, path);
  const here = `${path}/message`;
  const read = members(parse(message, here), here, ["coefexps"]);
  const found = items(read.coefexps, `${here}/coefexps`, count).map((each, at) => element(each, `${here}/coefexps/${at}`));
  await verifySignature(message, proof, signer, path);
  return found;
}

async function readKey(read, path) {
  const key = element(read.public_key, `${path}/public_key`);
  const proof = readProof(read.pok, `${path}/pok`);
  need(await isValidKnowledgeProof(`pok|${NAME}|${key}|`, key, proof), `${path}/pok`, "a proof that holds", "one that does not");
  return key;
}

function readSigned(value, path) {
  const read = readOrderedFields(value, path, ["message", "signature"]);
  return { message: string(read.message, `${path}/message`), proof: readProof(read.signature, `${path}/signature`) };
}

/** Return the text by which a member approves its group's certificates. */
export const approvalMessage = (certs, coefficients) => `certs_sig|${JSON.stringify({ certs, coefexps: coefficients.map(String) })}`;

/** Throw a Fault unless `proof` is the signature of `message` by the member whose verification key is `signer`. */
export async function verifySignature(message, proof, signer, path) {
  need(await isValidKnowledgeProof(`sigmsg|${message}|`, signer, proof), path, "this member's signature", "one that does not hold");
}

/** Return the generator raised to a member's share of a polynomial, given the polynomial's public coefficients. */
export function evaluate(coefficients, index) {
  return product(coefficients.map((each, degree) => power(each, BigInt(index) ** BigInt(degree) % Q)));
}
