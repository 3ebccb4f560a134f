/** HTTP requests that are authorised by a statement signed with the user's key. */

import { fetchInTime } from "./deadline.js";
import { Refused, Unanswered } from "./faults.js";
import { signDocument } from "./signing.js";
import { hashOf } from "./uploading.js";

const VALID_SECONDS = 600;
/** The delays between retries; a network change drops requests in flight. */
const RETRY_MS = [500, 2000, 5000];

/** Send a request and return the response's JSON; `unanswered` is the problem to report if there is no response. */
export async function signedRequest({ origin, signer, unanswered }, method, path, body = "") {
  const hash = await hashOf(new TextEncoder().encode(body));
  const pauses = method === "GET" ? [...RETRY_MS] : [];
  let ahead = 0;
  for (;;) {
    const exp = Math.floor((Date.now() + ahead) / 1000) + VALID_SECONDS;
    const { token } = await signDocument(signer, "thidua-request+jws", { aud: origin, request: `${method} ${path}`, hash, exp });
    const headers = { "thidua-authorization": `Thidua ${token}`, "content-type": "application/json" };
    const response = await fetchInTime(path, { method, headers, body: body || undefined, credentials: "same-origin" }).catch(() => null);
    if (response === null && pauses.length > 0) {
      await new Promise((resolve) => setTimeout(resolve, pauses.shift()));
      continue;
    }
    if (response?.status === 204) return null;
    const result = await response?.json().catch(() => null);
    if (!result) throw new Unanswered(unanswered);
    if (response.ok) return result;
    // Use the server's clock if the local one is wrong.
    const now = Date.parse(response.headers.get("date"));
    if (result.code !== "STATEMENT_EXPIRED" || ahead !== 0 || Number.isNaN(now)) throw new Refused(result);
    ahead = now - Date.now();
  }
}
