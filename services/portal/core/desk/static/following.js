/** The way in which a page follows the log: it long-polls a part that the server renders once for all (live_parts.py). */

import { fetchInTime } from "./deadline.js";

const WAIT_SECONDS = 20;
/** How much longer than its wait a poll may take. */
const SLACK_SECONDS = 5;
const RETRY_MS = 2000;
const NOT_MODIFIED = 304;
const SIGNED_OUT = 401;
const LOST = {
  vi: "Mất kết nối: số liệu dưới đây có thể đã cũ. Trang tự thử lại.",
  en: "No connection: this page may be out of date. It will retry automatically.",
};

export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** Show or remove the notice that a poll has failed, at the top of the page. */
export function sayIfLost(isLost) {
  const shown = document.getElementById("lost");
  if (!isLost) shown?.remove();
  if (!isLost || shown) return;
  const textContent = LOST[document.documentElement.lang];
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
 * - `onConnection` receives false after a failure, when the page must say that it is out of date, and true after a success.
 */
export async function follow(address, { after = 0, onPart, onExpiry = () => {}, onConnection }) {
  let position = after;
  let tag = "";
  let wait = WAIT_SECONDS;
  for (;;) {
    await whenVisible();
    const { response, part, isInterrupted } = await poll(address, position, tag, wait);
    if (isInterrupted) continue;
    // The session has ended, and the sign-in page takes this one's place.
    if (response?.status === SIGNED_OUT) return location.reload();
    if (!part && response?.status !== NOT_MODIFIED) {
      onConnection(false);
      // A short wait ends the notice soon, even if nothing happens in the log.
      wait = 1;
      await pause(RETRY_MS);
      continue;
    }
    wait = WAIT_SECONDS;
    onConnection(true);
    if (part) {
      position = part.position;
      tag = response.headers.get("etag");
      onPart(part);
    } else {
      onExpiry();
    }
  }
}
