// The trust policy (C2SP tlog-policy), and the key fingerprint that stands for its log key and root key on paper.

import { readBundle, readCheckpoint, WIDTH } from "./archive.mjs";
import { fromText, toHex, toText } from "./bytes.mjs";
import { CheckFailure } from "./errors.mjs";
import { parseJws } from "./jws.mjs";
import { MAX_NOTE_BYTES, parseNoteKey } from "./notes.mjs";
import { sha256 } from "./platform.mjs";

export const LOG_KEY = "log-key";
const FINGERPRINT_DIGITS = 24;
const emptyPolicy = () => ({ witnesses: new Map(), groups: new Map(), quorum: "none", log: null, root: null });

export async function parsePolicy(text) {
  const policy = emptyPolicy();
  for (const line of text.split("\n")) {
    if (line.startsWith("#root ")) policy.root = line.slice(6).trim();
    const words = line.split("#")[0].trim().split(/\s+/);
    if (words[0] === "log") policy.log = await parseNoteKey(words[1]);
    else if (words[0] === "witness") policy.witnesses.set(words[1], await parseNoteKey(words[2]));
    else if (words[0] === "group") {
      const members = words.slice(3);
      policy.groups.set(words[1], { least: { any: 1, all: members.length }[words[2]] ?? Number(words[2]), members });
    } else if (words[0] === "quorum") policy.quorum = words[1];
    else if (words[0] !== "") throw new CheckFailure("V03", `policy: ${line}`);
  }
  if (!policy.log) throw new CheckFailure("V03", "the policy names no log");
  return policy;
}

// Return the keys that an archive claims. They prove nothing until they match a fingerprint.
export async function readClaimedPolicy(archive) {
  const log = await parseNoteKey(toText(await archive.read(LOG_KEY, MAX_NOTE_BYTES, "V03")).trim());
  const { size } = await readCheckpoint(archive, "checkpoint", "V03");
  const [first] = await readBundle(archive, 0, Math.min(size, WIDTH));
  try {
    return { ...emptyPolicy(), log, root: String(parseJws(JSON.parse(toText(first)).jws).payload.data.root_spki) };
  } catch {
    throw new CheckFailure("V07", "does not open a log", 1);
  }
}

async function withCheckDigits(digits) {
  const check = toHex(await sha256(fromText(digits))).slice(0, 4).toUpperCase();
  return (digits + check).match(/.{4}/g).join("-");
}

export async function keyFingerprint({ log, root }) {
  const hash = await sha256(fromText(`thidua-key-fingerprint/v1\n${log.vkey}\n${root ?? ""}\n`));
  return withCheckDigits(toHex(hash).slice(0, FINGERPRINT_DIGITS).toUpperCase());
}

// Return a typed fingerprint in its printed form, or null if it is mistyped.
export async function parseKeyFingerprint(text) {
  const digits = text.toUpperCase().replace(/[\s.–-]/g, "").replaceAll("O", "0").replace(/[IL]/g, "1");
  if (!/^[0-9A-F]{28}$/.test(digits)) return null;
  const printed = await withCheckDigits(digits.slice(0, FINGERPRINT_DIGITS));
  return printed.replaceAll("-", "") === digits ? printed : null;
}
