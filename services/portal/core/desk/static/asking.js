/** Fetching of data that a page requires, with retries and a status message while it waits. */

const AGAIN_MS = 2000;
const english = document.documentElement.lang === "en";
const AWAY = english
  ? "The server does not answer. This page tries again by itself and goes on when the line is back."
  : "Máy chủ chưa trả lời. Trang tự thử lại và chạy tiếp khi có mạng.";

/** Fetch a JSON document, retrying until it arrives; `say` receives a status message while waiting, then "". */
export async function askUntilAnswered(address, say) {
  for (let tries = 0; ; tries += 1) {
    try {
      const answer = await fetch(address, { cache: "no-store" });
      if (answer.ok) {
        const told = await answer.json();
        if (tries > 0) say("");
        return told;
      }
    } catch {
      // The connection is down or dropped during the response.
    }
    say(AWAY);
    await new Promise((resolve) => setTimeout(resolve, AGAIN_MS));
  }
}
