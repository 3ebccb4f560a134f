/** Resumable upload of files to the evidence store, and download with hash verification. */

import { fetchInTime } from "./deadline.js";
import { Refused, Unanswered } from "./faults.js";
import { signDocument } from "./signing.js";

const UPLOADS = "/v1/evidence/uploads";
const TUS = { "tus-resumable": "1.0.0" };
const CHUNK_BYTES = 4 * 1024 * 1024;
const STATEMENT_LIFETIME_SECONDS = 3600;
const STALL_TIMEOUT_MS = 120_000;
const FINAL_STATES = ["recorded", "unrecorded", "refused"];
/** HTTP statuses of transient errors, such as a busy door, a full store or a corrupted chunk. */
const TRANSIENT_STATUSES = [408, 409, 423, 429, 460, 502, 503, 504, 507];
/** Return whether a status without the door's problem body indicates a dropped connection; other proxy errors are permanent. */
const isDroppedConnection = (status) => status === 400 || status >= 500;
const UPLOAD_STALLED = {
  code: "UPLOAD_STANDS_STILL",
  title_vi: "Chưa gửi xong tệp: đường mạng bị ngắt",
  detail_vi: "Phần đã gửi được giữ lại.",
  fix_vi: "Khi có mạng, hãy chọn lại tệp này: trang gửi tiếp phần còn lại.",
  title_en: "The upload is incomplete: the connection was lost",
  detail_en: "What was sent is kept.",
  fix_en: "Choose this file again when the connection returns; the upload will resume.",
};
const UPLOAD_WAITS = {
  code: UPLOAD_STALLED.code,
  title_vi: "Máy chủ đã nhận đủ tệp nhưng chưa quét vi-rút hoặc chưa lưu xong",
  detail_vi: "Tệp được giữ lại, và máy chủ tiếp tục thử.",
  fix_vi: "Ít phút sau, hãy chọn lại tệp này. Nếu vẫn vậy, hãy chia nhỏ tệp hoặc báo người vận hành.",
  title_en: "The server has the whole file, but has not yet scanned or stored it",
  detail_en: "The file is kept, and the server goes on trying.",
  fix_en: "Choose this file again in a few minutes. If that does not help, split the file or tell the operator.",
};
const EMPTY_FILE = {
  code: "FILE_EMPTY",
  title_vi: "Tệp này rỗng (0 byte)",
  fix_vi: "Hãy lưu hoặc tải lại tệp về máy, rồi chọn lại.",
  title_en: "This file is empty (0 bytes)",
  fix_en: "Save or download it again, and choose it again.",
};
const NOT_FETCHED = {
  code: "FILE_NOT_FETCHED",
  title_vi: "Chưa tải được tệp: đường mạng bị ngắt",
  fix_vi: "Hãy bấm lại khi có mạng.",
  title_en: "The download failed: the connection was lost",
  fix_en: "Try again when the connection returns.",
};

/** Return the SHA-256 hash of bytes as 64 hexadecimal digits, which is how the log identifies files. */
export async function hashOf(bytes) {
  const hash = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));
  return Array.from(hash, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/**
 * Upload a file of `unit` for the cycle `subject`, wait until it is logged, and return `{ sha256, bytes, name }`.
 *
 * The store receives a neutral file name; the original is only returned in `name`. `progress` is called with the number of
 * bytes received whenever that grows, and `retrying` at each failure after which the upload tries again. A file that is
 * already stored is not sent again. Throws Refused, or Unanswered if the user should choose the file again.
 */
export async function storeFile({ door, origin, unit, subject }, file, signer, progress = () => {}, retrying = () => {}) {
  const content = await file.arrayBuffer();
  const hash = await hashOf(content);
  const size = content.byteLength;
  if (size === 0) throw new Refused(EMPTY_FILE);
  const name = `${hash.slice(0, 8)}.${file.name.split(".").pop().toLowerCase()}`;
  const clock = { ahead: 0 };
  const ask = (method, path, headers = {}, body = undefined) =>
    requestWithRetries(door, method, path, clock, body, async (exp) => {
      const { token } = await signDocument(signer, "thidua-upload+jws", { aud: origin, unit, subject, hash, size, name, exp });
      return { ...TUS, ...headers, "thidua-authorization": `Thidua ${token}` };
    }, retrying);
  const place = (await ask("POST", UPLOADS, { "upload-length": `${size}` })).headers.get("location");
  let have = -1;
  let moved = Date.now();
  while (have < size) {
    const now = Number((await ask("HEAD", place)).headers.get("upload-offset"));
    if (now > have) {
      moved = Date.now();
      progress(now, size);
    }
    if (Date.now() - moved > STALL_TIMEOUT_MS) throw new Unanswered(UPLOAD_STALLED);
    have = now;
    if (have >= size) break;
    const headers = { "content-type": "application/offset+octet-stream", "upload-offset": `${have}` };
    await ask("PATCH", place, headers, content.slice(have, have + CHUNK_BYTES));
  }
  const until = Date.now() + STALL_TIMEOUT_MS;
  for (;;) {
    // Treat a truncated response as "no result yet".
    const told = await (await ask("GET", place)).json().catch(() => ({}));
    if (told.state === "refused") throw new Refused(told.problem);
    if (FINAL_STATES.includes(told.state)) return { sha256: hash, bytes: size, name: file.name.normalize("NFC") };
    if (Date.now() > until) throw new Unanswered(told.state ? UPLOAD_WAITS : UPLOAD_STALLED);
    await pause(300);
  }
}

/** Delete a stored file of the signer's office that no recorded event cites. Throws Refused or Unanswered. */
export async function deleteFile({ door, origin }, sha256, signer) {
  const path = `/v1/evidence/${sha256}`;
  const hash = await hashOf(new Uint8Array());
  await requestWithRetries(door, "DELETE", path, { ahead: 0 }, undefined, async (exp) => {
    const { token } = await signDocument(signer, "thidua-request+jws", { aud: origin, request: `DELETE ${path}`, hash, exp });
    return { "thidua-authorization": `Thidua ${token}` };
  });
}

/** Request a stored file's resource and parse it with `read`; throws Refused, or Unanswered if the connection drops. */
async function fetchEvidence({ door, origin }, sha256, what, signer, read) {
  const headers = async (exp) => {
    const { token } = await signDocument(signer, "thidua-download+jws", { aud: origin, hash: sha256, exp });
    return { "thidua-authorization": `Thidua ${token}` };
  };
  try {
    return await read(await requestWithRetries(door, "GET", `/v1/evidence/${sha256}${what}`, { ahead: 0 }, undefined, headers));
  } catch (error) {
    if (error instanceof Refused) throw error;
    throw new Unanswered(NOT_FETCHED);
  }
}

/**
 * Return the digital signatures embedded in a stored file as `[{ state, signer, issuer, signed }]`; requires access to the
 * file.
 */
export async function fetchSignatures(log, sha256, signer) {
  return (await fetchEvidence(log, sha256, "/signatures", signer, (answer) => answer.json())).signatures;
}

/**
 * Download a stored file that the signer may access, and verify its hash. Throws Refused or Unanswered.
 *
 * Returns a File whose neutral name has the extension of its type.
 */
export async function fetchFile(log, sha256, signer) {
  const read = async (response) => [await response.arrayBuffer(), response.headers.get("content-disposition")];
  const [content, disposition] = await fetchEvidence(log, sha256, "", signer, read);
  if ((await hashOf(content)) !== sha256) throw new Unanswered(NOT_FETCHED);
  return new File([content], disposition?.split('"')[1] ?? `${sha256.slice(0, 16)}.bin`);
}

/** Return a refusal whose sizes a person can read. */
function inMegabytes(problem) {
  if (problem.code !== "EVIDENCE_TOO_LARGE") return problem;
  const size = (bytes, locale) => `${(bytes / 2 ** 20).toLocaleString(locale, { maximumFractionDigits: 1 })} MB`;
  const { given, expected } = problem.facts;
  return {
    ...problem,
    detail_vi: `Tệp có ${size(given, "vi")}; nhiều nhất ${size(expected, "vi")}.`,
    detail_en: `It has ${size(given, "en")}; at most ${size(expected, "en")}.`,
  };
}

const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * Send a request to the door, authorised by a signed statement valid for one hour, and return the response.
 *
 * Transient errors are retried. If this machine's clock is wrong, the door's time is used.
 */
async function requestWithRetries(door, method, path, clock, body, headers, retrying = () => {}) {
  const until = Date.now() + STALL_TIMEOUT_MS;
  for (;;) {
    let answer = null;
    const given = await headers(Math.floor((Date.now() + clock.ahead) / 1000) + STATEMENT_LIFETIME_SECONDS);
    try {
      const options = { method, headers: given, body, cache: "no-store", credentials: "same-origin" };
      // A browser does not tell how far it has sent a body, so a slow chunk cannot be told from a silent server.
      // eslint-disable-next-line no-restricted-globals
      if (body) answer = await fetch(`${door}${path}`, options);
      else answer = await fetchInTime(`${door}${path}`, options, STALL_TIMEOUT_MS / 1000);
    } catch {
      // The connection failed; the store keeps the bytes that it has received.
    }
    if (answer?.ok) return answer;
    const passes = answer === null || TRANSIENT_STATUSES.includes(answer.status);
    const problem = passes ? null : await answer.json().catch(() => (isDroppedConnection(answer.status) ? null : UPLOAD_STALLED));
    // The chunk did not arrive intact, so the caller queries the offset again.
    if (method === "PATCH" && problem === null) {
      retrying();
      await pause(1000);
      return answer;
    }
    if (problem !== null) {
      const now = Date.parse(answer.headers.get("date"));
      if (problem.code !== "STATEMENT_EXPIRED" || clock.ahead !== 0 || Number.isNaN(now)) throw new Refused(inMegabytes(problem));
      clock.ahead = now - Date.now();
    } else if (Date.now() > until) {
      throw new Unanswered(UPLOAD_STALLED);
    } else {
      retrying();
      await pause(1000);
    }
  }
}
