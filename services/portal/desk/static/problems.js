/** What went wrong, in the page's language. */

const english = document.documentElement.lang === "en";

/** The sentences of a fault that says what to do; any other error is thrown on. */
export function sentences(error) {
  const { problem } = error;
  if (problem === undefined) throw error;
  const names = english ? ["title_en", "detail_en", "fix_en"] : ["title_vi", "detail_vi", "fix_vi"];
  const said = names.map((name) => problem[name]).filter(Boolean);
  return said.map((one) => (/[.!?]$/.test(one) ? one : `${one}.`)).join(" ");
}

/** What has to be answered on the page before anything is signed, or null. */
export function questionLeft() {
  const box = document.getElementById("nobodys");
  return box === null || box.checked ? null : box.dataset.asks;
}

/** A moment as the page's readers write it. */
export const momentOf = (time) =>
  new Date(time).toLocaleString(english ? "en-GB" : "vi-VN", {
    timeZone: "Asia/Ho_Chi_Minh", day: "2-digit", month: "2-digit", year: "numeric", hour: "2-digit", minute: "2-digit",
  });
