/** The way in which a page follows the log: it long-polls a part that the server renders once for all (live_parts.py). */

import { fetchInTime } from "./deadline.js";

const WAIT_SECONDS = 20;
/** How much longer than its wait a poll may take. */
const SLACK_SECONDS = 5;
const RETRY_MS = 2000;
const NOT_MODIFIED = 304;
const UNAUTHORIZED = 401;
/** The least time from one poll to the next, unless the first brought news. */
const QUIET_MS = 2000;
/** The ways in which a request fails. */
export const UNANSWERED = "unanswered";
const ERROR = "error";
const SIGNED_OUT = "signed-out";
const NOTICES = {
  [UNANSWERED]: {
    vi: "Mất kết nối: số liệu dưới đây có thể đã cũ. Trang tự thử lại.",
    en: "No connection: this page may be out of date. It will retry automatically.",
  },
  [ERROR]: {
    vi: "Máy chủ đang báo lỗi: số liệu dưới đây có thể đã cũ. Trang tự thử lại.",
    en: "The server reports an error: this page may be out of date. It will retry automatically.",
  },
  [SIGNED_OUT]: {
    vi: "Phiên đăng nhập đã hết nên trang không tự cập nhật. Hãy tải lại trang để đăng nhập.",
    en: "Your session has ended, so this page does not update. Reload it to sign in.",
  },
};

export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** Return how a request has failed, given its useless `response` if it got one. */
export function failureOf(response) {
  if (response?.status === UNAUTHORIZED) return SIGNED_OUT;
  if (response) return ERROR;
  return UNANSWERED;
}

/** Show the notice of a request's `failure` at the top of the page, or remove it if that is null. */
export function showFailure(failure) {
  const shown = document.getElementById("lost");
  const textContent = NOTICES[failure]?.[document.documentElement.lang];
  if (shown?.textContent === textContent) return;
  shown?.remove();
  if (failure === null) return;
  const notice = Object.assign(document.createElement("p"), { id: "lost", className: "wrong", textContent });
  notice.setAttribute("role", "alert");
  document.querySelector("main").prepend(notice);
}

/** Resolve once the tab is visible. */
export async function whenVisible() {
  while (document.hidden) {
    await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
  }
}

/** Replace an ended session if a key is unlocked. Most readers never need the scripts for that. */
async function tryToSignIn() {
  try {
    await (await import("./signed_in.js")).signInAgain();
  } catch {
    // The notice asks her to sign in.
  }
}

/** Poll once, and return the response and its part. A hidden tab gives up its connection, of which a browser has six. */
async function poll(address, after, tag, wait) {
  const url = new URL(address, location.href);
  url.searchParams.set("wait", wait);
  url.searchParams.set("after", after);
  const headers = { accept: "application/problem+json, */*", "if-none-match": tag };
  const hiding = new AbortController();
  const hide = () => hiding.abort();
  document.addEventListener("visibilitychange", hide);
  try {
    const response = await fetchInTime(url, { headers, signal: hiding.signal }, wait + SLACK_SECONDS);
    const part = response.ok ? await response.json() : null;
    return { response, part };
  } catch {
    return { isInterrupted: hiding.signal.aborted };
  } finally {
    document.removeEventListener("visibilitychange", hide);
  }
}

/**
 * Follow the part at `address` for as long as the page is open. The page already shows the log up to `after`.
 *
 * - `onPart` receives each new version of the part.
 * - `onExpiry` is called when a wait has brought nothing new.
 * - `onFailure` receives the kind of failure when the page must say that it is out of date, and null after a success.
 */
export async function follow(address, { after = 0, onPart, onExpiry = () => {}, onFailure }) {
  // The footer describes the page as it was built.
  document.getElementById("figures-as-of")?.setAttribute("hidden", "");
  let position = after;
  let tag = "";
  let wait = WAIT_SECONDS;
  let hasTriedSignIn = false;
  for (;;) {
    await whenVisible();
    const asked = performance.now();
    const { response, part, isInterrupted } = await poll(address, position, tag, wait);
    if (isInterrupted) continue;
    // A reload would sign in too, but one that fails leaves the browser's error page.
    if (response?.status === UNAUTHORIZED && !hasTriedSignIn) {
      hasTriedSignIn = true;
      await tryToSignIn();
      continue;
    }
    if (!part && response?.status !== NOT_MODIFIED) {
      onFailure(failureOf(response));
      // A short wait ends the notice soon, even if nothing happens in the log.
      wait = 1;
      await pause(RETRY_MS);
      continue;
    }
    wait = WAIT_SECONDS;
    hasTriedSignIn = false;
    onFailure(null);
    const isNews = part !== null && part.tag !== tag;
    if (part) {
      position = part.position;
      // Not the header ETag, which a compressing proxy may alter.
      tag = part.tag;
      onPart(part);
    } else {
      onExpiry();
    }
    // The server answers at once if a proxy has dropped the tag from the request.
    if (!isNews) await pause(asked + QUIET_MS - performance.now());
  }
}
