/** Requests that a page makes in the background, and what their failures mean. */

import { fetchInTime } from "./deadline.js";
import { Refused, Unanswered } from "./faults.js";
import { sentences } from "./problems.js";
import { signInAgain } from "./signed_in.js";

const AGAIN_MS = 2000;
/** Planning the largest table takes many seconds on a busy server. */
const PATIENCE_SECONDS = 60;
/** The statuses of a server that is busy, or of a proxy that cannot reach it. */
const BUSY_STATUSES = [408, 429, 502, 503, 504];
const AWAY = { code: "DOOR_AWAY", title_vi: "Mất kết nối với máy chủ", title_en: "No connection to the server" };
const BUSY = { code: "BUSY", title_vi: "Máy chủ đang bận", title_en: "The server is busy" };
const SIGNED_OUT = { code: "SIGNED_OUT", title_vi: "Phiên làm việc đã hết; hãy đăng nhập", title_en: "Your session has ended; sign in" };
const RETRYING = document.documentElement.lang === "en" ? "This page tries again by itself." : "Trang tự thử lại và chạy tiếp khi được.";

const unexplained = (status) => ({
  code: "UNEXPLAINED",
  title_vi: `Máy chủ không xử lý được yêu cầu (lỗi ${status})`,
  fix_vi: "Hãy tải lại trang; nếu vẫn lỗi, báo cho người quản trị.",
  title_en: `The server could not handle the request (error ${status})`,
  fix_en: "Reload the page; if that does not help, tell the operator.",
});

/** The sign-in has ended, and no unlocked key can renew it. */
export class SignedOut extends Refused {}

/**
 * Send a request once and return what `read` makes of its response.
 *
 * Throws Unanswered if trying again can help, SignedOut after asking the page for the key, and otherwise Refused.
 */
export async function ask(address, read, options = {}, seconds = PATIENCE_SECONDS) {
  const away = () => {
    throw new Unanswered(AWAY);
  };
  const send = () => fetchInTime(address, { ...options, headers: { accept: "application/problem+json, */*" } }, seconds).catch(away);
  let response = await send();
  if (response.status === 401 && (await signInAgain())) response = await send();
  if (response.ok) return read(response).catch(away);
  if (BUSY_STATUSES.includes(response.status)) throw new Unanswered(BUSY);
  if (response.status === 401) {
    dispatchEvent(new Event("thidua-signed-out"));
    throw new SignedOut(SIGNED_OUT);
  }
  const problem = await response.json().catch(() => null);
  throw new Refused(problem?.title_vi ? problem : unexplained(response.status));
}

/** Fetch a JSON document, retrying while the server is away or busy; `say` receives each failure's message, then "". */
export async function askUntilAnswered(address, say) {
  for (let tries = 0; ; tries += 1) {
    try {
      const told = await ask(address, (response) => response.json());
      if (tries > 0) say("");
      return told;
    } catch (error) {
      const isPassing = error instanceof Unanswered;
      say(isPassing ? `${sentences(error)} ${RETRYING}` : sentences(error));
      if (!isPassing) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, AGAIN_MS));
  }
}
