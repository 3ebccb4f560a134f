/** The client for drafts stored at the door until they are signed; each request is signed with a key of the unit. */

import { Refused, Unanswered } from "./faults.js";
import { signDocument } from "./signing.js";
import { hashOf } from "./uploading.js";

const GOOD_SECONDS = 600;
/** The delays between retries; a network change drops requests in flight. */
const AGAIN_MS = [500, 2000, 5000];
const AWAY = {
  code: "DOOR_AWAY",
  title_vi: "Cổng tiếp nhận chưa trả lời",
  detail_vi: "Bản soạn vẫn còn trong trình duyệt này.",
  fix_vi: "Kiểm tra đường mạng rồi bấm lại sau ít phút.",
  title_en: "The door does not answer",
  detail_en: "This browser still has the draft.",
  fix_en: "See to the connection and press again in some minutes.",
};

/** List the waiting drafts, newest first: `{ id, task, title, version, by, key, at, reason }`. */
export const waitingDrafts = async (origin, signer) => (await request(origin, signer, "GET")).drafts;
/** Fetch a draft with its `fields`, and its fields `before` another person changed them. */
export const waitingDraft = (origin, signer, id) => request(origin, signer, "GET", `/${id}`);
/** Hand over `{ task, title, fields, after }`, or return the draft with a `reason`. */
export const putDraft = (origin, signer, id, draft) => request(origin, signer, "PUT", `/${id}`, JSON.stringify(draft));
export const removeDraft = (origin, signer, id) => request(origin, signer, "DELETE", `/${id}`);

async function request(origin, signer, method, name = "", body = "") {
  const path = `/v1/drafts${name}`;
  const hash = await hashOf(new TextEncoder().encode(body));
  const pauses = method === "GET" ? [...AGAIN_MS] : [];
  let ahead = 0;
  for (;;) {
    const exp = Math.floor((Date.now() + ahead) / 1000) + GOOD_SECONDS;
    const { token } = await signDocument(signer, "thidua-request+jws", { aud: origin, request: `${method} ${path}`, hash, exp });
    const headers = { "thidua-authorization": `Thidua ${token}`, "content-type": "application/json" };
    const response = await fetch(path, { method, headers, body: body || undefined, cache: "no-store", credentials: "same-origin" }).catch(() => null);
    if (response === null && pauses.length > 0) {
      await new Promise((resolve) => setTimeout(resolve, pauses.shift()));
      continue;
    }
    if (response?.status === 204) return null;
    const result = await response?.json().catch(() => null);
    if (!result) throw new Unanswered(AWAY);
    if (response.ok) return result;
    // Use the door's clock if the local one is wrong.
    const now = Date.parse(response.headers.get("date"));
    if (result.code !== "STATEMENT_EXPIRED" || ahead !== 0 || Number.isNaN(now)) throw new Refused(result);
    ahead = now - Date.now();
  }
}
