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

/** Return the confirmation that must be answered before signing, or null. */
export function questionLeft() {
  const box = document.getElementById("nobodys");
  return box === null || box.checked ? null : box.dataset.asks;
}

/** Format a timestamp in the page's language. */
export const momentOf = (time) =>
  new Date(time).toLocaleString(english ? "en-GB" : "vi-VN", {
    timeZone: "Asia/Ho_Chi_Minh", day: "2-digit", month: "2-digit", year: "numeric", hour: "2-digit", minute: "2-digit",
  });
