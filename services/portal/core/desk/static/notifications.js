/** The client of the notification service. */

import { signedRequest } from "./signed_request.js";

const UNAVAILABLE = {
  code: "NOTIFICATIONS_AWAY",
  title_vi: "Bộ phận gửi thư chưa trả lời",
  fix_vi: "Hãy thử lại sau ít phút; các việc khác trên sổ vẫn làm được.",
  title_en: "The notification service does not answer",
  fix_en: "Try again in a few minutes; everything else still works.",
};

/** Send a signed request with optional JSON `content`, and return the response's JSON. */
export const callNotifications = (origin, signer, method, path, content) =>
  signedRequest({ origin, signer, unanswered: UNAVAILABLE }, method, `/v1/notifications${path}`, JSON.stringify(content));
