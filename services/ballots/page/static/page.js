/** The voting page's entry point, which fetches and validates the ballot and moves between the screens. */

import { casting, describeNewVote } from "./casting.js";
import { checking } from "./checking.js";
import { answered, choice, fields } from "./choosing.js";
import { fetchInTime } from "./deadline.js";
import { Encrypting } from "./encrypting.js";
import { browserWarning } from "./environment.js";
import { Fault, Unanswered } from "./faults.js";
import { openAmong } from "./keys.js";
import { listing } from "./listing.js";
import { followBallot, nameOf, pause, showDeadline, showNews } from "./progress.js";
import { registering } from "./registering.js";
import { clear, leadBack, refuse, say, show } from "./screens.js";
import { hasSession, renewSession } from "./session.js";
import { FOREIGN, readSetup } from "./setup.js";
import { chooseVoter, keptFor, membersHere } from "./voter.js";
import { addressWith, at, inLanguage, BROKEN, CLOSED, decision, FOREIGN_KEY, holders, made, MALFORMED, sitePage, translatePage, UNREGISTERED } from "./words.js";

const SMALL_ROLL_SIZE = 9;
const RETRY_MS = 2000;

/** Whether the ballot is on the screen; from then on the voter's choices must not be lost to a redirect. */
let isStarted = false;

function signInFirst() {
  location.replace(`${sitePage("/dang-nhap")}?${new URLSearchParams({ ve: location.pathname + location.search })}`);
}

async function fetchJson(address) {
  let answer;
  let document;
  try {
    answer = await fetchInTime(address);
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

/** Call `request` until the service answers. */
async function insist(request) {
  for (;;) {
    try {
      return await request();
    } catch (error) {
      if (!(error instanceof Unanswered)) throw error;
      say("Chưa lấy được dữ liệu cuộc bỏ phiếu. Trang tự thử lại.", "The ballot cannot be loaded just now. This page tries again.");
      await pause(RETRY_MS);
    }
  }
}

/** Fetch and validate the ballot's current setup. */
const fetchSetup = async () => readSetup(await fetchJson(`/bo-phieu/cuoc.json${location.search}`));

/** Fetch the service's current record for a tracker. */
const fetchBox = (tracker) => fetchJson(`/bo-phieu/hom.json${location.search}&${new URLSearchParams({ ma: tracker })}`);

function showHeader(setup) {
  at("name").replaceChildren(nameOf([setup.matter.vi, setup.matter.en], setup.election.bound.x_round));
  at("authority").textContent = setup.authority;
  at("cycle").textContent = setup.cluster;
  // The link to the ledger works only if the door and the pages share this origin.
  at("ledger").hidden = setup.door !== "";
  at("ledger").href = sitePage(`/nam/${setup.subject}/bo-phieu/${setup.ballot}`);
  at("fingerprint").textContent = setup.fingerprint;
  at("sandbox").hidden = !setup.sandbox;
  showDeadline(setup.closes);
}

function notes(setup) {
  const [vi, en = vi] = setup.election.description.split(" / ");
  const told = [vi ? made("p", {}, inLanguage(vi, en)) : ""];
  const voters = [...setup.roll.values()].filter(({ credential }) => credential !== null).length;
  if (voters < SMALL_ROLL_SIZE) {
    told.push(made("p", {}, inLanguage(
      `Chỉ có ${voters} đơn vị bỏ phiếu: kết quả gần như nhất trí cũng cho biết nhiều về từng phiếu.`,
      `Only ${voters} units vote: a nearly unanimous result reveals a lot about each vote.`,
    )));
  }
  told.push(made("p", {}, inLanguage(...holders(setup.trustees.groups))));
  const again = setup.repeat === "last"
    ? ["Bỏ lại được trước khi đóng hòm; phiếu cuối cùng được tính.", "You can vote again until the ballot closes; the last vote counts."]
    : ["Chỉ bỏ được một lần; không thay phiếu.", "You vote once; the vote cannot be replaced."];
  told.push(made("p", {}, inLanguage(...decision(setup.election.rule))), made("p", {}, inLanguage(...again)));
  at("notes").replaceChildren(...told);
}

/** Name the unit that votes, with a link for each other unit that this person or device acts for. */
function showVoter(setup, members, voter) {
  const others = members.filter((member) => member !== voter);
  const link = ({ unit, name }) => made("a", { href: addressWith({ "don-vi": unit }) }, inLanguage(`Bỏ phiếu với tư cách ${name}`, `Vote as ${name}`));
  at("voter").replaceChildren(...others.map(link));
  if (voter === null) return;
  at("voter").prepend(made("strong", {}, voter.name));
  at("ways-back").hidden = setup.door !== "";
  at("to-conference").href = sitePage(`/ban-lam-viec/${voter.unit}/hoi-nghi/${setup.subject}`);
  at("to-desk").href = sitePage(`/ban-lam-viec/${voter.unit}`);
}

/** Show the first screen of an open or closed ballot. */
async function showBallot(setup, voter, encrypting) {
  const showStart = () => {
    if (voter?.votes > 0) show("has-voted");
    else show("choose");
  };
  const check = checking(setup, fetchSetup, fetchBox, showStart);
  at("find").addEventListener("click", async () => check(await keptFor(voter)));
  at("again").addEventListener("click", () => show("choose"));
  at("again").hidden = setup.state !== "open" || setup.repeat !== "last";
  at("voted").addEventListener("click", () => check());
  at("voted").hidden = voter !== null;
  if (setup.state === "closed" && voter?.votes > 0) {
    say(...CLOSED);
    showStart();
  } else if (setup.state === "closed") {
    check();
    leadBack(true);
    refuse(CLOSED);
  } else if (voter?.credential === null) {
    refuse(UNREGISTERED, "", { instead: true });
  } else {
    const stored = voter && (await keptFor(voter));
    if (voter !== null) showWhereCodeIs(stored.code);
    setUpQuestions(setup, casting(setup, encrypting ?? new Encrypting(), fetchSetup, check, { voter, keptCode: stored?.code }));
    if (voter?.votes === 0) say("Đơn vị chưa bỏ phiếu.", "Your unit has not voted yet.");
    showStart();
  }
}

/** Say before she chooses that this device lacks the voting code, or else offer the code for another device. */
function showWhereCodeIs(code) {
  if (code === undefined) {
    at("elsewhere").hidden = false;
    return;
  }
  at("made-code").textContent = code;
  at("choose").append(at("made"));
}

function setUpQuestions(setup, confirm) {
  const { questions } = setup.election;
  const form = at("questions");
  notes(setup);
  at("asked").replaceChildren(...fields(questions));
  const { seats } = setup.election.rule;
  if (questions.length > seats) {
    at("asked").prepend(made("p", {}, inLanguage(
      `Lấy tối đa ${seats} đơn vị. Mỗi tên được hỏi riêng, nên phiếu đồng ý nhiều tên hơn vẫn hợp lệ.`,
      `At most ${seats} can win. Each name is a separate question, so a vote that agrees to more is valid too.`,
    )));
  }
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    const wrong = questions.map((question, number) => !answered(form, question, number));
    wrong.forEach((is, number) => at(`q${number}`).classList.toggle("wrong-one", is));
    const summary = at("wrong");
    summary.hidden = !wrong.includes(true);
    summary.replaceChildren(
      made("p", {}, inLanguage("Chưa chọn đúng quy định ở:", "Correct your selection for these questions:")),
      made("ul", {}, wrong.flatMap((is, number) =>
        is ? [made("li", {}, made("a", { href: `#q${number}` }, questions[number].title))] : [])),
    );
    if (!summary.hidden) return summary.focus();
    return confirm(questions.map((question, number) => choice(form, question, number)));
  });
}

/** Show who votes on this device, and return that member, or null if it is not known. */
async function findVoter(setup) {
  // If the browser blocks storage, the page still finds votes, and signing explains the remedy.
  const members = await membersHere(setup).catch(() => []);
  const voter = chooseVoter(members);
  showVoter(setup, members, voter);
  return voter;
}

/** Show the ballot's first screen, and keep the page in step with the ballot. */
async function follow(setup) {
  let voter = await findVoter(setup);
  let encrypting = null;
  let checkRegistration = null;
  say();
  if (setup.state === "registering") {
    encrypting = new Encrypting();
    checkRegistration = await registering(setup, encrypting, fetchSetup, voter);
  } else {
    await showBallot(setup, voter);
  }

  async function leaveRegistration() {
    const now = await fetchSetup();
    // A press and the next progress may both have come here.
    if (checkRegistration === null || now.state === "registering") return;
    checkRegistration = null;
    voter = await findVoter(now);
    clear();
    say();
    await showBallot(now, voter, encrypting);
  }

  /** Make a `move`, unless she may be copying the voting code. A failure leaves it to the next progress. */
  async function moveOn(move, news) {
    const attempt = () => move().catch((error) => {
      if (!(error instanceof Unanswered)) throw error;
    });
    if (at("registered").hidden || !at("made").open) {
      await attempt();
      return [];
    }
    const button = made("button", { type: "button" }, inLanguage("Tiếp tục", "Continue"));
    button.addEventListener("click", async () => {
      at("made").open = false;
      showNews();
      await attempt();
    });
    return [news, button];
  }

  await followBallot(setup, () => voter?.unit, (progress) => {
    if (checkRegistration === null) {
      const hasNewVote = !at("choose").hidden && progress.votes[voter?.unit] > voter?.votes;
      return hasNewVote ? describeNewVote(progress.votes[voter.unit], fetchBox) : [];
    }
    if (progress.state !== "registering") return moveOn(leaveRegistration, inLanguage("Hòm phiếu đã mở.", "The ballot is open."));
    const startAgain = checkRegistration(progress);
    if (startAgain === null) return [];
    return moveOn(startAgain, inLanguage("Mã này hết hiệu lực: đơn vị đã đăng ký trên máy khác.", "This code is void: your unit has registered on another device."));
  });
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
  if (warning !== null) at("name").before(made("p", { id: "browser-warning", class: "refused", role: "alert" }, inLanguage(...warning)));
  let setup;
  try {
    if (!new URLSearchParams(location.search).has("phieu")) {
      listing(await insist(() => fetchJson("/bo-phieu/cac-cuoc.json")));
      return say();
    }
    setup = await insist(fetchSetup);
  } catch (error) {
    if (error instanceof Fault) return refuse(error.path === FOREIGN ? FOREIGN_KEY : MALFORMED, error.message, { instead: true });
    return refuse(["Không lấy được cuộc bỏ phiếu này.", "This ballot could not be loaded."], error.message, { instead: true });
  }
  isStarted = true;
  const unlocked = hasSession() ? await openAmong(setup.keys) : null;
  if (unlocked !== null) await renewSession(setup.origin, unlocked);
  showHeader(setup);
  return follow(setup);
}

addEventListener("unhandledrejection", ({ reason }) => refuse(BROKEN, reason instanceof Error ? reason.name : ""));
translatePage();
begin();
