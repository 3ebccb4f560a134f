// The trust policy (C2SP tlog-policy), and the key fingerprint that stands for its log key and root key on paper.

import { readBundle, readCheckpoint, WIDTH } from "./archive.mjs";
import { fromText, toHex, toText } from "./bytes.mjs";
import { CheckFailure, UnreadableError } from "./errors.mjs";
import { parseJws } from "./jws.mjs";
import { MAX_NOTE_BYTES, parseNoteKey } from "./notes.mjs";
import { sha256 } from "./platform.mjs";

export const LOG_KEY = "log-key";
export const LOG_KEYS = "log-keys";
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

// Return the checkpoint keys that an archive lists, oldest first. Nobody signs the list, so what is invalid is skipped.
async function readLogKeys(archive) {
  const keys = [];
  const skip = (error) => {
    if (!(error instanceof CheckFailure || error instanceof UnreadableError)) throw error;
  };
  let text = "";
  try {
    if (archive.has(LOG_KEYS)) text = toText(await archive.read(LOG_KEYS, MAX_NOTE_BYTES, "V03"));
  } catch (error) {
    skip(error);
  }
  for (const vkey of text.split(/\s+/)) await parseNoteKey(vkey).then((key) => keys.push(key), skip);
  return keys;
}

// Return the policy with the log key, its own or one that the archive lists, that has the fingerprint, or null.
export async function findPolicy(archive, claimed, fingerprint) {
  for (const log of [claimed.log, ...(await readLogKeys(archive))]) {
    if (await hasFingerprint({ ...claimed, log }, fingerprint)) return { ...claimed, log };
  }
  return null;
}

// Return a finding if the archive lists a key after the trusted one. A fingerprint from the archive would prove nothing.
export async function findNewerKey(archive, trusted) {
  if (!(await readLogKeys(archive)).slice(0, -1).some(({ vkey }) => vkey === trusted.vkey)) return null;
  const summary = {
    vi: "Sổ nêu một mã nhận dạng mới hơn; mã cũ không loại được bản do người giữ khóa cũ lập. Đề nghị xin biên bản mới từ cơ quan chủ trì, không lấy mã từ trang web, rồi kiểm tra lại.",
    en: "The log names a newer key fingerprint, and yours cannot rule out a copy by a holder of the old keys. Get the new one from the authority, never from the site, and verify again.",
  };
  return { kind: "newer-fingerprint", check: "V03", severity: "inconclusive", ...summary, summary };
}

async function withCheckDigits(digits, length = 4) {
  const check = toHex(await sha256(fromText(digits))).slice(0, length).toUpperCase();
  return (digits + check).match(/.{4}/g).join("-");
}

export async function keyFingerprint({ log, root }) {
  const hash = await sha256(fromText(`thidua-key-fingerprint/v1\n${log.vkey}\n${root ?? ""}\n`));
  return withCheckDigits(toHex(hash).slice(0, FINGERPRINT_DIGITS).toUpperCase());
}

// The fingerprint of a replaced key has an eighth group, which holds only further check digits.
export const hasFingerprint = async (policy, fingerprint) => fingerprint.startsWith(await keyFingerprint(policy));

// Return a typed fingerprint in its printed form, or null if it is mistyped.
export async function parseKeyFingerprint(text) {
  const digits = text.toUpperCase().replace(/[\s.–-]/g, "").replaceAll("O", "0").replace(/[IL]/g, "1");
  if (!/^[0-9A-F]{28}([0-9A-F]{4})?$/.test(digits)) return null;
  const printed = await withCheckDigits(digits.slice(0, FINGERPRINT_DIGITS), digits.length - FINGERPRINT_DIGITS);
  return printed.replaceAll("-", "") === digits ? printed : null;
}
