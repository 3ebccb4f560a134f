/** The screen on which a unit looks up its vote by tracker and signs a confirmation, immediately or later. */

import { readBox, trackerIn } from "./boxed.js";
import { Fault, Refused, Unanswered } from "./faults.js";
import { chosenKey, keyField } from "./keyfile.js";
import { clear, mark, onSubmit, refusal, say, show } from "./screens.js";
import { signAndSend } from "./sending.js";
import { receiptPage } from "./setup.js";
import { at, inLanguage, made, MISSING, OTHER_BOX, STANDING, UNANSWERED_CHECK, WRONG } from "./words.js";

const TRACKER_CHECKED_TYPE = "thidua.ballots.tracker-checked.v1";
const MAX_LAG_MS = 10_000;

/** Set up the lookup screen and return a function that shows it, optionally prefilled from a vote just cast. */
export function checking(setup, fetchSetup, fetchBox, goBack) {
  const signedIn = keyField("check-key", setup);
  let signer = null;
  let found = null;
  let event = null;

  function forget() {
    found = null;
    event = null;
    for (const id of ["found", "missing", "affirm"]) at(id).hidden = true;
  }

  /** Fetch the vote for a tracker, retrying until the service has processed the log up to position `after`. */
  async function fetchVote(tracker, after) {
    const until = Date.now() + MAX_LAG_MS;
    for (;;) {
      const box = await readBox(await fetchBox(tracker), setup, tracker);
      if (box.vote !== null || box.position >= after) return box;
      if (Date.now() > until) throw new Unanswered({ code: "hom.json" });
      await new Promise((resolve) => setTimeout(resolve, 300));
    }
  }

  async function look(after = 0) {
    clear();
    forget();
    const tracker = trackerIn(at("sought").value);
    mark("sought", tracker === null ? WRONG.tracker : undefined);
    if (tracker === null) return at("sought").focus();
    say("Đang tìm trong hòm…", "Looking in the box…");
    try {
      const { position, vote } = await fetchVote(tracker, after);
      say();
      return vote === null ? showMissing(position) : showFound(vote, tracker);
    } catch (error) {
      return failed(error);
    }
  }

  function showMissing(position) {
    const steps = [...MISSING, ...(setup.state === "open" && setup.repeat === "last" ? [STANDING.again] : [])];
    const command = `thidua ballot check ${setup.subject} ${setup.ballot} --receipt bien-nhan.jws`;
    at("missing-told").replaceChildren(
      made("p", {}, inLanguage(`Đã đọc nhật ký đến vị trí ${position}.`, `The log was read up to position ${position}.`)),
      made("ol", {}, steps.map((each) => made("li", {}, inLanguage(...each)))),
      made("p", {}, made("code", {}, command)),
    );
    at("missing").hidden = false;
    at("missing-title").focus();
  }

  function showFound(vote, tracker) {
    found = { ...vote, tracker };
    at("found-title").replaceChildren(inLanguage(...STANDING[vote.state]));
    const told = [[
      `${vote.name} (${vote.unit}), lần bỏ phiếu ${vote.sequence}. Phiếu trong hòm cho ra đúng mã tra cứu này.`,
      `${vote.name} (${vote.unit}), vote ${vote.sequence}. The vote in the box has exactly this tracker.`,
    ]];
    if (vote.state === "replaced") told.push(STANDING.stranger);
    if (vote.checked) told.push(STANDING.checked);
    at("found-told").replaceChildren(...told.map((each) => made("p", {}, inLanguage(...each))));
    at("affirm").hidden = vote.checked || vote.state !== "counts";
    at("affirm-key").hidden = signer?.unit === vote.unit || signedIn.has(vote.unit);
    at("found").hidden = false;
    at("found-title").focus();
  }

  async function affirm() {
    clear();
    const voted = signer?.unit === found.unit ? signer : null;
    const own = voted ?? (await chosenKey("check-key", setup, found.unit, WRONG.notYours));
    if (own === null) return null;
    say("Đang gửi xác nhận…", "Sending the confirmation…");
    try {
      event ??= await newEvent();
      showConfirmed(await signAndSend({ door: setup.door, origin: setup.origin, event }, own));
      signer = null;
      return forget();
    } catch (error) {
      event = error instanceof Refused ? null : event;
      if (!(error instanceof Refused && error.problem.code === "ALREADY_DONE")) return failed(error);
      say();
      return showFound({ ...found, checked: true }, found.tracker);
    }
  }

  async function newEvent() {
    const { fingerprint, clock: time } = await fetchSetup();
    if (fingerprint !== setup.fingerprint) throw new Fault("setup/fingerprint", setup.fingerprint, "another");
    const data = { ballot: setup.ballot, tracker: found.tracker };
    return { id: crypto.randomUUID(), type: TRACKER_CHECKED_TYPE, subject: setup.subject, time, data };
  }

  function showConfirmed(receipt) {
    say();
    for (const id of ["look", "affirm"]) at(id).reset();
    at("done-title").replaceChildren(inLanguage("Đã ghi xác nhận của đơn vị.", "Your unit's confirmation is recorded."));
    at("receipt").replaceChildren(
      made("p", {}, `${found.name} (${found.unit}). `, inLanguage(
        "Đã ký xác nhận: phiếu của đơn vị có trong hòm. Trang kết quả và biên bản kiểm phiếu đếm xác nhận này.",
        "Your unit has confirmed that its vote is in the ballot box. The results page and the counting minutes include this confirmation.",
      )),
      made("p", {}, made("code", { id: "tracker" }, found.tracker)),
      made("p", {}, made("a", { href: receiptPage(setup, receipt) }, inLanguage("Biên nhận", "Receipt"))),
    );
    show("done");
  }

  const failed = (error) => refusal(error, { malformed: OTHER_BOX, unanswered: UNANSWERED_CHECK });

  at("sought").addEventListener("input", () => {
    mark("sought");
    forget();
  });
  at("check-back").hidden = setup.state !== "open";
  at("check-back").addEventListener("click", () => {
    clear();
    goBack();
  });
  onSubmit("look", "look-send", () => look());
  onSubmit("affirm", "affirm-send", affirm);

  return (voted) => {
    clear();
    forget();
    signer = voted?.signer ?? null;
    at("sought").value = voted?.tracker ?? "";
    show("check");
    if (voted?.tracker) look(voted.position);
  };
}
