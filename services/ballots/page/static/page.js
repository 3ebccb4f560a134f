/** The voting page's entry point, which fetches and validates the ballot and moves between the screens. */

import { casting } from "./casting.js";
import { checking } from "./checking.js";
import { answered, choice, fields } from "./choosing.js";
import { Encrypting } from "./encrypting.js";
import { browserWarning } from "./environment.js";
import { Fault, Unanswered } from "./faults.js";
import { openAmong } from "./keys.js";
import { listing } from "./listing.js";
import { registering } from "./registering.js";
import { refuse, say, show } from "./screens.js";
import { hasSession, renewSession } from "./session.js";
import { FOREIGN, readSetup } from "./setup.js";
import { at, both, BROKEN, CLOSED, decision, FOREIGN_KEY, holders, made, MALFORMED, moment, tell } from "./words.js";

const SMALL_ROLL_SIZE = 9;

/** Whether the ballot is on the screen; from then on the voter's choices must not be lost to a redirect. */
let isStarted = false;

function signInFirst() {
  location.replace(`/dang-nhap?${new URLSearchParams({ ve: location.pathname + location.search })}`);
}

async function fetchJson(address) {
  let answer;
  let document;
  try {
    answer = await fetch(address, { cache: "no-store" });
    document = await answer.json();
  } catch {
    // The connection failed, or something other than the service responded.
    throw new Unanswered({ code: address });
  }
  if (answer.status >= 500) throw new Unanswered({ code: address });
  if (answer.status === 401 && !isStarted) signInFirst();
  if (!answer.ok) throw new Error(typeof document.title_vi === "string" ? document.title_vi : `HTTP ${answer.status}`);
  return document;
}

/** Fetch and validate the ballot's current setup. */
const fetchSetup = async () => readSetup(await fetchJson(`/bo-phieu/cuoc.json${location.search}`));

/** Fetch the service's current record for a tracker. */
const fetchBox = (tracker) => fetchJson(`/bo-phieu/hom.json${location.search}&${new URLSearchParams({ ma: tracker })}`);

function showHeader(setup) {
  at("name").replaceChildren(...both(setup.matter.vi, setup.matter.en));
  at("authority").textContent = setup.authority;
  at("cycle").textContent = setup.cluster;
  // The link to the ledger works only if the door and the pages share this origin.
  at("ledger").hidden = setup.door !== "";
  at("ledger").href = `/nam/${setup.subject}/bo-phieu/${setup.ballot}`;
  at("fingerprint").textContent = setup.fingerprint;
  at("sandbox").hidden = !setup.sandbox;
  if (setup.closes) tell(at("closes"), `Nhận phiếu đến ${moment(setup.closes)}`, "voting closes at this time");
}

function notes(setup) {
  const [vi, en = ""] = setup.election.description.split(" / ");
  const told = [vi ? made("p", {}, ...both(vi, en)) : ""];
  if (setup.roll.size < SMALL_ROLL_SIZE) {
    told.push(made("p", {}, ...both(
      `Chỉ có ${setup.roll.size} đơn vị bỏ phiếu: kết quả gần như nhất trí cũng cho biết nhiều về từng phiếu.`,
      `Only ${setup.roll.size} units vote: a nearly unanimous result reveals a lot about each vote.`,
    )));
  }
  told.push(made("p", {}, ...both(...holders(setup.trustees.groups))));
  const again = setup.repeat === "last"
    ? ["Bỏ lại được trước khi đóng hòm; phiếu cuối cùng được tính.", "You can vote again until the ballot closes; the last vote counts."]
    : ["Chỉ bỏ được một lần; không thay phiếu.", "You vote once; the vote cannot be replaced."];
  told.push(made("p", {}, ...both(...decision(setup.election.rule))), made("p", {}, ...both(...again)));
  at("notes").replaceChildren(...told);
}

function showQuestions(setup, encrypting) {
  const { questions } = setup.election;
  const form = at("questions");
  notes(setup);
  at("asked").replaceChildren(...fields(questions));
  const check = checking(setup, fetchSetup, fetchBox);
  const confirm = casting(setup, encrypting, fetchSetup, check);
  at("voted").addEventListener("click", () => check());
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    const wrong = questions.map((question, number) => !answered(form, question, number));
    wrong.forEach((is, number) => at(`q${number}`).classList.toggle("wrong-one", is));
    const summary = at("wrong");
    summary.hidden = !wrong.includes(true);
    summary.replaceChildren(
      made("p", {}, ...both("Chưa chọn đúng quy định ở:", "Correct your selection for these questions:")),
      made("ul", {}, wrong.flatMap((is, number) =>
        is ? [made("li", {}, made("a", { href: `#q${number}` }, questions[number].title))] : [])),
    );
    if (!summary.hidden) return summary.focus();
    return confirm(questions.map((question, number) => choice(form, question, number)));
  });
  show("choose");
}

async function begin() {
  say("Đang lấy dữ liệu cuộc bỏ phiếu…", "Loading the ballot…");
  if (!globalThis.isSecureContext || !globalThis.crypto?.subtle) {
    return refuse([
      "Trang chỉ mã hóa được qua https. Hãy mở lại bằng địa chỉ https.",
      "The page can only encrypt over https. Open it at its https address.",
    ]);
  }
  const warning = browserWarning();
  if (warning !== null) at("name").before(made("p", { id: "browser-warning", class: "refused", role: "alert" }, ...both(...warning)));
  let setup;
  try {
    if (location.search === "") {
      listing(await fetchJson("/bo-phieu/cac-cuoc.json"));
      return say();
    }
    setup = await fetchSetup();
  } catch (error) {
    if (error instanceof Fault) return refuse(error.path === FOREIGN ? FOREIGN_KEY : MALFORMED, error.message, { instead: true });
    return refuse(["Không lấy được cuộc bỏ phiếu này.", "This ballot could not be loaded."], error.message, { instead: true });
  }
  isStarted = true;
  const unlocked = hasSession() ? await openAmong(setup.keys) : null;
  if (unlocked !== null) await renewSession(setup.origin, unlocked);
  showHeader(setup);
  say();
  if (setup.state === "closed") {
    checking(setup, fetchSetup, fetchBox)();
    return refuse(CLOSED);
  }
  const encrypting = new Encrypting();
  return setup.state === "open" ? showQuestions(setup, encrypting) : registering(setup, encrypting);
}

addEventListener("unhandledrejection", ({ reason }) => refuse(BROKEN, reason instanceof Error ? reason.name : ""));
begin();
