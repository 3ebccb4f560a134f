/** Error messages in the page's language. */

const english = document.documentElement.lang === "en";

/** Return the messages of an error that the user can fix; rethrow any other error. */
export function sentences(error) {
  const { problem } = error;
  if (problem === undefined) throw error;
  const names = english ? ["title_en", "detail_en", "fix_en"] : ["title_vi", "detail_vi", "fix_vi"];
  const said = names.map((name) => problem[name]).filter(Boolean);
  return said.map((one) => (/[.!?]$/.test(one) ? one : `${one}.`)).join(" ");
}

/** What follows a file's name while its upload fails. */
export const UPLOAD_RETRYING = english ? "not sent. This page is trying again; keep it open." : "chưa gửi được. Trang đang tự thử lại; xin đừng đóng trang.";

/** Add a link to the refusal's page after the message in `node`, if `error` is a refusal of the catalogue. */
export function linkRefusal(node, { problem }) {
  if (!problem?.type?.startsWith("/v1/refusals/")) return;
  const href = `${english ? "/en" : ""}/tro-giup/tu-choi/${encodeURIComponent(problem.code)}`;
  const textContent = english ? "Explanation" : "Xem giải thích";
  node.append(" ", Object.assign(document.createElement("a"), { href, textContent, target: "_blank" }));
}

/** Lead to the first question that is not ticked, and return the request to answer it. Return null if there is none. */
export function askOpenQuestion(within = document) {
  const box = within.querySelector("[data-question]:not(:checked)");
  if (box === null) return null;
  box.setCustomValidity(english ? "Tick this if it is right." : "Hãy đánh dấu ô này nếu đúng.");
  // A page moves the focus to its message first.
  setTimeout(() => {
    box.reportValidity();
    box.addEventListener("change", () => box.setCustomValidity(""), { once: true });
  });
  const statement = box.closest("label").textContent.trim();
  return english
    ? `Nothing was signed. Tick “${statement}” if that is right, or go back and change it.`
    : `Chưa ký gì. Hãy đánh dấu ô “${statement}” nếu đúng, hoặc quay lại để sửa.`;
}

/** Format a timestamp in the page's language. */
export const momentOf = (time) =>
  new Date(time).toLocaleString(english ? "en-GB" : "vi-VN", {
    timeZone: "Asia/Ho_Chi_Minh", day: "2-digit", month: "2-digit", year: "numeric", hour: "2-digit", minute: "2-digit",
  });
