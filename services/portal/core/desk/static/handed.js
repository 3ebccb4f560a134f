/** The client for drafts stored at the door until they are signed; each request is signed with a key of the unit. */

import { signedRequest } from "./signed_request.js";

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

function request(origin, signer, method, name = "", body = "") {
  return signedRequest({ origin, signer, unanswered: AWAY }, method, `/v1/drafts${name}`, body);
}
