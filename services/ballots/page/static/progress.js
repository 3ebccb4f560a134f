/** The one way in which every screen follows its ballot. Its request is the same for every voter and on every screen. */

import { fetchInTime } from "./deadline.js";
import { addressWith, at, inLanguage, made, moment, tell } from "./words.js";

const EVERY_MS = 3000;
/** The answer is small, and a voter must soon learn that her line has fallen silent. */
const SILENT_SECONDS = 8;
const LOST = [
  "Mất kết nối: cuộc bỏ phiếu có thể đã chuyển bước. Trang tự thử lại.",
  "No connection: the ballot may have moved on. This page tries again.",
];
const ERROR = [
  "Máy chủ đang báo lỗi: cuộc bỏ phiếu có thể đã chuyển bước. Trang tự thử lại.",
  "The server reports an error: the ballot may have moved on. This page tries again.",
];
const FAILED = [
  "Trang gặp lỗi khi cập nhật và sẽ tự thử lại. Nếu vẫn thấy dòng này, hãy tải lại trang.",
  "This page failed to update, and tries again. If this stays, reload it.",
];
const AWAITED = [
  "Đang chờ người giữ khóa của đơn vị mình: hãy về hội nghị và mở trang giữ khóa.",
  "Your unit's trustee is awaited: go back to the conference and open the trustee's page.",
];
const SIGNED_OUT = [
  "Phiên đăng nhập đã hết nên trang không tự cập nhật. Hãy tải lại trang.",
  "Your session has ended, so this page does not update. Reload it.",
];

export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** Return the name of a ballot, with its round unless that is the first. */
export function nameOf([vi, en], round) {
  if (round > 1) return inLanguage(`${vi}, vòng ${round}`, `${en}, round ${round}`);
  return inLanguage(vi, en);
}

/** Show `text` above everything else, with a link or a button as its `action`. Without a text, remove the news. */
export function showNews(text = "", action = "") {
  const fresh = made("div", {}, made("p", {}, text), action);
  // Screen readers would repeat it, and a press could miss its button.
  if (at("news").firstChild?.isEqualNode(fresh)) return;
  if (text === "") at("news").replaceChildren();
  else at("news").replaceChildren(fresh);
}

function linkToConference() {
  if (at("ways-back").hidden) return "";
  return made("a", { href: at("to-conference").href }, at("to-conference").textContent);
}

/** Say that this ballot has closed or that another has begun, followed by any `warnings`. Return whether either is so. */
function showMovingOn(setup, { state, others }, ...warnings) {
  const isClosed = state === "closed";
  // A secret ballot can be prepared long before its turn, so its registration is news only after this one.
  const begun = others.filter((other) => isClosed || (other.state === "open" && state !== "open"));
  const next =
    begun.find((other) => other.state === "open") ??
    begun.find((other) => other.matter[0] === setup.matter.vi) ??
    begun[0];
  document.body.classList.toggle("past", isClosed);
  const sentences = [];
  const round = setup.election.bound.x_round ?? 1;
  if (isClosed) {
    sentences.push(
      inLanguage(`Hòm phiếu vòng ${round} của nội dung này đã đóng.`, `Round ${round} of this ballot has closed.`),
    );
    // Another round may follow, so from now on the heading names even the first.
    tell(at("name"), `${setup.matter.vi}, vòng ${round}`, `${setup.matter.en}, round ${round}`);
  }
  let action = linkToConference();
  if (next !== undefined) {
    const name = nameOf(next.matter, next.round);
    if (next.state === "open") sentences.push(inLanguage(`Đang nhận phiếu: ${name}.`, `Voting is open: ${name}.`));
    else sentences.push(inLanguage(`Đang đăng ký bỏ phiếu: ${name}.`, `Registration is open: ${name}.`));
    if (next.is_secret)
      action = made(
        "a",
        { href: addressWith({ phieu: next.ballot }) },
        inLanguage("Sang cuộc bỏ phiếu đó", "Go to that ballot"),
      );
  }
  if (sentences.length === 0) return false;
  showNews([...sentences, ...warnings].join(" "), action);
  return true;
}

export function showDeadline(closes) {
  if (closes) tell(at("closes"), `Nhận phiếu đến ${moment(closes)}`, `Voting closes at ${moment(closes)}`);
  else tell(at("closes"));
}

async function readProgress() {
  const query = new URLSearchParams(location.search);
  const address = `/bo-phieu/dien-bien.json?${new URLSearchParams({ nam: query.get("nam"), phieu: query.get("phieu") })}`;
  try {
    const response = await fetchInTime(address, {}, SILENT_SECONDS);
    if (response.ok) return { progress: await response.json() };
    if (response.status === 401) return { failure: SIGNED_OUT };
    return { failure: ERROR };
  } catch {
    return { failure: LOST };
  }
}

/** Bring the page up to date. An error is reported, so that the next answer is still asked for. */
async function showProgress(setup, progress, onProgress, unit) {
  try {
    const own = await onProgress(progress);
    showDeadline(progress.state === "open" && progress.closes && new Date(progress.closes));
    const calls = progress.awaited_trustees.includes(unit()) ? [inLanguage(...AWAITED)] : [];
    if (showMovingOn(setup, progress, ...calls)) return;
    if (own.length === 0 && calls.length > 0) showNews(calls[0], linkToConference());
    else showNews(...own);
  } catch (error) {
    console.error(error);
    showNews(inLanguage(...FAILED));
  }
}

/**
 * Follow the ballot of `setup` for as long as the page is open.
 *
 * `unit` returns the code of the unit that votes here, if that is known.
 * `onProgress` receives each answer. It may move to another screen, and returns that screen's own news: `[text, action]` or `[]`.
 */
export async function followBallot(setup, unit, onProgress) {
  let last = null;
  for (;;) {
    while (document.hidden)
      await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
    const { progress, failure } = await readProgress();
    if (progress !== undefined) {
      last = progress;
      await showProgress(setup, progress, onProgress, unit);
    } else if (last?.state === "closed") {
      showMovingOn(setup, last, inLanguage(...failure));
    } else {
      showNews(inLanguage(...failure));
    }
    await pause(EVERY_MS);
  }
}
