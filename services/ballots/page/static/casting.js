/** The confirmation screen, which encrypts the vote with the kept or typed voting code and then casts or challenges it. */

import { inWords } from "./choosing.js";
import { Fault, Refused } from "./faults.js";
import { chosenKey, keyField } from "./keyfile.js";
import { clear, mark, onSubmit, refuse, refusal, say, show } from "./screens.js";
import { signAndSend } from "./sending.js";
import { receiptPage } from "./setup.js";
import { keepTracker } from "./voter.js";
import { at, inLanguage, CLOSED, made, MALFORMED, OTHER_RECEIPT, WRONG } from "./words.js";

const VOTE_CAST_TYPE = "thidua.ballots.secret-vote-cast.v1";
const CODE_LENGTH = 15;
/** The votes that this page sent without getting a receipt, by tracker. Any of them may be in the box. */
const unanswered = new Map();
let explained = { count: 0, isOwn: false };

/** Set up the confirmation screen and return a function that shows it for given choices; `check` looks up a cast vote. */
export function casting(setup, encrypting, fetchSetup, check, { voter, keptCode }) {
  const { election } = setup;
  let choices = null;
  let prepared = null;
  let event = null;
  let turn = 0;
  let preparing = null;

  /** Discard any prepared vote and, if the typed voting code is complete, encrypt a new one. */
  function prepare() {
    preparing = encrypt();
  }

  async function encrypt() {
    turn += 1;
    const mine = turn;
    prepared = null;
    event = null;
    at("ready").hidden = true;
    const bare = (keptCode ?? at("code").value).replace(/[\s-]/g, "");
    if (bare.length < CODE_LENGTH) return;
    // A status that changed after the encryption would move the button under her finger.
    if (voter === null) say("Đang mã hóa phiếu…", "Encrypting the vote…");
    else sayNotCast(voter);
    const code = bare.match(/.{1,3}/g).join("-");
    const asked = { text: election.text, code, choices };
    try {
      const made = await encrypting.ask("prepare", asked);
      if (mine !== turn) return;
      const [member] = [...setup.roll.values()].filter((each) => each.credential === made.credential);
      if (member === undefined) {
        mark("code", WRONG.stranger);
        say();
        return;
      }
      if (member.votes > 0 && setup.repeat === "first") {
        mark("code", WRONG.twice);
        say();
        return;
      }
      mark("code");
      prepared = { ...made, member };
      at("prepared").textContent = made.tracker;
      at("ready").hidden = false;
      sayNotCast(member);
    } catch (error) {
      if (mine !== turn) return;
      say();
      if (!(error instanceof Fault)) throw error;
      if (error.path === "credential") mark("code", WRONG.credential);
      else refuse(MALFORMED, error.message);
    }
  }

  async function newEvent(key) {
    const now = await fetchSetup();
    if (now.fingerprint !== setup.fingerprint) throw new Fault("setup/fingerprint", setup.fingerprint, "another");
    if (now.state !== "open") return null;
    const sequence = now.roll.get(key.unit).votes + 1;
    const { text, tracker } = prepared;
    const data = { ballot: setup.ballot, vote: text, tracker, sequence };
    return { id: crypto.randomUUID(), type: VOTE_CAST_TYPE, subject: setup.subject, time: now.clock, data };
  }

  async function cast() {
    clear();
    await preparing;
    if (prepared === null) {
      if (at("code-wrong").childNodes.length === 0) mark("code", WRONG.credential);
      return at("code").focus();
    }
    const key = await chosenKey("key", setup, prepared.member.unit, WRONG.otherUnit);
    if (key === null) return null;
    say("Đang bỏ phiếu…", "Casting the vote…");
    // A vote that may have been sent must never be revealed.
    at("ready").hidden = true;
    try {
      event ??= await newEvent(key);
      if (event === null) return refuse(CLOSED, "", { instead: true });
      unanswered.set(prepared.tracker, prepared);
      const receipt = await signAndSend({ door: setup.door, origin: setup.origin, event }, key);
      unanswered.delete(prepared.tracker);
      if (receipt.tracker !== prepared.tracker) return refuse(OTHER_RECEIPT, prepared.tracker);
      await keepTracker(prepared);
      showReceipt(setup, prepared, receipt, () => check({ tracker: receipt.tracker, signer: key, position: receipt.position }));
      prepared.member.votes = event.data.sequence;
      turn += 1;
      choices = null;
      prepared = null;
      event = null;
      URL.revokeObjectURL(at("opened-file").href);
      return null;
    } catch (error) {
      if (error instanceof Refused) event = null;
      return refusal(error);
    }
  }

  /** Reveal the prepared vote for auditing, after which it must not be cast, and prepare a new one. */
  function open() {
    const { text, tracker, seed } = prepared;
    const hex = Array.from(seed, (byte) => byte.toString(16).padStart(2, "0")).join("");
    const file = JSON.stringify({ election: election.text, ballot: text, choices, seed: hex });
    at("opened-tracker").textContent = tracker;
    at("opened-seed").textContent = hex;
    at("opened-command").textContent =
      `thidua ballot check ${setup.subject} ${setup.ballot} --challenge phieu-kiem-tra.json`;
    URL.revokeObjectURL(at("opened-file").href);
    at("opened-file").href = URL.createObjectURL(new Blob([file], { type: "application/json" }));
    at("opened").hidden = false;
    at("opened-title").focus();
    prepare();
  }

  at("code").addEventListener("input", () => {
    mark("code");
    prepare();
  });
  at("code").parentElement.hidden = keptCode !== undefined;
  keyField("key", setup);
  at("challenge").addEventListener("click", open);
  at("back").addEventListener("click", () => {
    clear();
    show("choose");
  });
  onSubmit("cast", "send", async () => {
    // What she pressed for is what is cast.
    const lock = (isLocked) => {
      at("back").disabled = isLocked;
      at("challenge").disabled = isLocked;
      at("code").readOnly = isLocked;
    };
    lock(true);
    await cast().finally(() => lock(false));
  });

  return (chosen) => {
    choices = chosen;
    at("chosen").replaceChildren(
      ...election.questions.flatMap((question, number) => [
        made("h3", {}, question.title),
        made("ul", {}, inWords(question, chosen[number])),
      ]),
    );
    at("opened").hidden = true;
    show("confirm");
    prepare();
  };
}

/** Return the news that the box has `count` votes of the unit, which is more than this page has receipts for. */
export async function describeNewVote(count, fetchBox) {
  if (explained.count !== count) {
    let isOwn = false;
    for (const [tracker, sent] of unanswered) {
      if ((await fetchBox(tracker)).vote?.state !== "counts") continue;
      isOwn = true;
      await keepTracker(sent);
    }
    explained = { count, isOwn };
    // The status line may still say that the unit has not voted.
    say();
  }
  if (explained.isOwn) return [inLanguage("Phiếu vừa gửi từ máy này đã vào hòm.", "The vote that this device sent is in the box.")];
  return [inLanguage("Đơn vị vừa bỏ phiếu trên một máy khác.", "Your unit has just voted on another device.")];
}

function sayNotCast({ name, votes }) {
  if (votes === 0) say(`Phiếu của ${name} chưa bỏ.`, `The vote of ${name} is not cast yet.`);
  else say(`${name} đã có phiếu trong hòm; khi bỏ, phiếu này sẽ thay phiếu đó.`, `Once it is cast, this will replace the vote that ${name} has in the box.`);
}

/** Show the final screen with the cast vote's tracker as text and as a QR code. */
function showReceipt(setup, { tracker, member }, receipt, check) {
  for (const id of ["cast", "questions"]) at(id).reset();
  at("chosen").replaceChildren();
  say();
  at("done-title").replaceChildren(inLanguage("Phiếu của đơn vị đã vào hòm.", "Your unit's vote is in the box."));
  const look = made("button", { type: "button", id: "look-up" }, inLanguage("Tìm phiếu này trong hòm", "Find this vote in the box"));
  look.addEventListener("click", check);
  const qr = `/bo-phieu/ma-theo-doi.svg?${new URLSearchParams({ ma: tracker })}`;
  at("receipt").replaceChildren(
    made("p", {}, `${member.name} (${member.unit}). `, inLanguage("Mã tra cứu, là công khai:", "The tracker, which is public:")),
    made("p", {}, made("code", { id: "tracker" }, tracker)),
    made("img", { class: "qr", src: qr, alt: `${inLanguage("Mã QR của mã tra cứu", "QR code of the tracker")} ${tracker}`, width: "192", height: "192" }),
    made("p", {}, inLanguage(
      "Hãy giữ mã tra cứu này. Tìm thấy mã trong hòm phiếu nghĩa là phiếu của đơn vị còn nguyên vẹn.",
      "Keep the tracker: if you can find it in the ballot box, your vote is there unaltered.",
    )),
    made("p", {}, made("a", { href: receiptPage(setup, receipt) }, inLanguage("Biên nhận", "Receipt"))),
    made("p", {}, made("a", { href: `${setup.door}/v1/receipts/${receipt.hash}?signed=true`, download: "bien-nhan.jws" }, inLanguage(
      "Tải biên nhận có chữ ký", "Download the signed receipt",
    ))),
    made("p", {}, look),
  );
  show("done");
}
