/** Data that a page cannot do without: asked for until it comes, and the page says that it waits. */

const AGAIN_MS = 2000;
const english = document.documentElement.lang === "en";
const AWAY = english
  ? "The server does not answer. This page tries again by itself and goes on when the line is back."
  : "Máy chủ chưa trả lời. Trang tự thử lại và chạy tiếp khi có mạng.";

/** The JSON document at an address of this site; `say` is called with what to tell while it does not come, and then with "". */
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
      // The line is cut, or was while the answer came.
    }
    say(AWAY);
    await new Promise((resolve) => setTimeout(resolve, AGAIN_MS));
  }
}
