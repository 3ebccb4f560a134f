/** The registration screen, on which a unit generates its voting code and registers the public part before voting opens. */

import { Refused } from "./faults.js";
import { chosenKey, keyField } from "./keyfile.js";
import { clear, onSubmit, refusal, say, show } from "./screens.js";
import { signAndSend } from "./sending.js";
import { at, both, made, tell } from "./words.js";

const CREDENTIAL_REGISTERED_TYPE = "thidua.ballots.credential-registered.v1";
const WRITE_DOWN_MESSAGE = ["Hãy chép mã ra giấy, rồi đánh dấu và bấm Đăng ký.", "Write the code down, tick the box, and press Register."];

const REPLACED_MESSAGE = [
  "Đơn vị đã đăng ký một mã; mã mới này thay mã đó, mã cũ không còn dùng được.",
  "Your unit has already registered a code. This one replaces it, and the old one will no longer work.",
];

/** Set up and show the registration screen; the first submission generates the code and the second registers it. */
export function registering(setup, encrypting) {
  let signer = null;
  let credential = null;
  let event = null;

  async function makeCode() {
    signer = await chosenKey("enrol-key", setup);
    if (signer === null) return null;
    credential = await encrypting.ask("register", { uuid: setup.election.uuid, member: signer.unit });
    at("made-code").textContent = credential.code;
    tell(at("replaced"), ...(setup.roll.get(signer.unit).credential === null ? [] : REPLACED_MESSAGE));
    at("made").hidden = false;
    at("enrol-send").replaceChildren(...both("Đăng ký", "Register"));
    say(...WRITE_DOWN_MESSAGE);
    return at("kept").focus();
  }

  async function register() {
    if (!at("kept").checked) {
      say(...WRITE_DOWN_MESSAGE);
      return at("kept").focus();
    }
    say("Đang đăng ký…", "Registering…");
    const data = { ballot: setup.ballot, credential: credential.credential, proof: credential.proof };
    const { door, origin, subject, clock: time } = setup;
    event ??= { id: crypto.randomUUID(), type: CREDENTIAL_REGISTERED_TYPE, subject, time, data };
    await signAndSend({ door, origin, event }, signer);
    say();
    at("made-code").textContent = "";
    at("enrol").reset();
    at("done-title").replaceChildren(...both("Mã phiếu đã được đăng ký.", "The voting code is registered."));
    const { name, unit } = setup.roll.get(signer.unit);
    at("receipt").replaceChildren(made("p", {}, `${name} (${unit}). `, ...both(
      "Trang không giữ mã; chỉ còn bản giấy của đơn vị.", "The page does not keep the code; your paper copy is the only one.",
    )));
    return show("done");
  }

  async function step() {
    clear();
    try {
      return await (credential === null ? makeCode() : register());
    } catch (error) {
      if (error instanceof Refused) event = null;
      return refusal(error);
    }
  }

  keyField("enrol-key", setup);
  onSubmit("enrol", "enrol-send", step);
  show("register");
}
