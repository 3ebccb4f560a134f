// Signed notes and checkpoints (C2SP signed-note, tlog-checkpoint and tlog-cosignature).

import { areEqual, fromBase64, fromText, joinBytes, toHex, toText, viewOf } from "./bytes.mjs";
import { CheckFailure, TruncatedError } from "./errors.mjs";
import { sha256, signatureVerifier } from "./platform.mjs";

export const MAX_NOTE_BYTES = 65536;
const ED25519_SPKI_PREFIX = fromBase64("MCowBQYDK2VwAyEA");
const COSIGNATURE = 4;

function decodeField(text, check) {
  try {
    return fromBase64(text);
  } catch {
    throw new CheckFailure(check, `not base64: ${text.slice(0, 40)}`);
  }
}

export async function parseNoteKey(vkey) {
  const match = /^([!-*,-~]{1,200})\+([0-9a-f]{8})\+(.+)$/.exec(vkey);
  if (!match) throw new CheckFailure("V03", `no vkey: ${String(vkey).slice(0, 60)}`);
  const body = decodeField(match[3], "V03");
  const id = (await sha256(fromText(`${match[1]}\n`), body)).subarray(0, 4);
  if (body.length !== 33 || toHex(id) !== match[2]) throw new CheckFailure("V03", `vkey of ${match[1]}: wrong id`);
  return { vkey, name: match[1], id, kind: body[0], verify: signatureVerifier("EdDSA", joinBytes([ED25519_SPKI_PREFIX, body.subarray(1)])) };
}

function parseNote(bytes, check) {
  const text = toText(bytes);
  const end = text.lastIndexOf("\n\n");
  if (end < 0 || !text.endsWith("\n") || !areEqual(fromText(text), bytes)) throw new CheckFailure(check, "no signed note");
  const signatures = text.slice(end + 2, -1).split("\n").map((line) => {
    const match = /^— (\S+) (\S+)$/.exec(line);
    if (!match) throw new CheckFailure(check, "no signature line");
    const blob = decodeField(match[2], check);
    if (blob.length <= 4) throw new CheckFailure(check, "a signature without its bytes");
    return { name: match[1], id: blob.subarray(0, 4), payload: blob.subarray(4) };
  });
  return { text: text.slice(0, end + 1), signatures };
}

// Return whether the key signed the note. Throw if a signature line names the key but is invalid.
export async function isNoteSignedBy(note, key, check) {
  let found = false;
  for (const { name, id, payload } of note.signatures) {
    if (name !== key.name || !areEqual(id, key.id)) continue;
    let message = note.text;
    let signature = payload;
    if (key.kind === COSIGNATURE) {
      if (payload.length <= 8) throw new CheckFailure(check, `${key.name}: a short cosignature`);
      message = `cosignature/v1\ntime ${viewOf(payload).getBigUint64(0)}\n${note.text}`;
      signature = payload.subarray(8);
    }
    if (!(await key.verify(fromText(message), signature))) throw new CheckFailure(check, `${key.name}: its signature is invalid`);
    found = true;
  }
  return found;
}

export function parseCheckpoint(bytes, where, check) {
  if (bytes.at(-1) !== 10) throw new TruncatedError(where);
  const note = parseNote(bytes, check);
  const lines = note.text.slice(0, -1).split("\n");
  if (lines.length < 3 || lines.some((line) => line === "") || !/^(0|[1-9][0-9]{0,15})$/.test(lines[1])) {
    throw new CheckFailure(check, "origin, size and root expected");
  }
  const root = decodeField(lines[2], check);
  if (root.length !== 32) throw new CheckFailure(check, "a root of 32 bytes expected");
  return { ...note, origin: lines[0], size: Number(lines[1]), root };
}
