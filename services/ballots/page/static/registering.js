/** The registration screen, on which one press makes a unit's voting code, stores it, and registers its public part. */

import { Refused } from "./faults.js";
import { chosenKey, keyField } from "./keyfile.js";
import { clear, onSubmit, refusal, say, show } from "./screens.js";
import { signAndSend } from "./sending.js";
import { keepCode, keptFor } from "./voter.js";
import { at, tell, WRONG } from "./words.js";

const CREDENTIAL_REGISTERED_TYPE = "thidua.ballots.credential-registered.v1";
const EVERY_MS = 3000;

/** Show that the unit is registered, and reload once the ballot opens or its code is replaced. */
function awaitOpening({ unit, name }, { code, credential }, fetchSetup) {
  at("registered-unit").textContent = name;
  at("registered-unit").hidden = at("voter").textContent === name;
  at("made-code").textContent = code;
  show("registered");
  let wasListed = false;
  setInterval(async () => {
    // She may be copying the code.
    if (at("made").open) return;
    const now = await fetchSetup().catch(() => null);
    if (now === null) return say("Mất kết nối: hòm phiếu có thể đã mở. Trang tự thử lại.", "No connection: the ballot may have opened. This page tries again.");
    say();
    const isListed = now.roll.get(unit).credential === credential;
    if (now.state !== "registering" || (wasListed && !isListed)) location.reload();
    wasListed = isListed;
  }, EVERY_MS);
}

/** Set up and show the registration screen. `voter` is the member at this device, if that is known. */
export async function registering(setup, encrypting, fetchSetup, voter) {
  /** The registered credential whose replacement she was warned of. */
  let warnedOf = null;
  let pending = null;

  function warnOfReplacing({ credential }) {
    warnedOf = credential;
    at("replaced").hidden = false;
    tell(at("enrol-send"), "Thay bằng máy này", "Use this device instead");
  }

  async function newRegistration({ unit }, time) {
    const made = await encrypting.ask("register", { uuid: setup.election.uuid, member: unit });
    await keepCode(made);
    const data = { ballot: setup.ballot, credential: made.credential, proof: made.proof };
    return { unit, made, event: { id: crypto.randomUUID(), type: CREDENTIAL_REGISTERED_TYPE, subject: setup.subject, time, data } };
  }

  async function register() {
    const signer = await chosenKey("enrol-key", setup, voter?.unit, WRONG.otherUnit);
    if (signer === null) return;
    const now = await fetchSetup();
    const member = now.roll.get(signer.unit);
    if (now.state !== "registering") {
      location.reload();
      return;
    }
    if (pending?.unit !== member.unit) {
      if (member.credential !== null && member.credential !== warnedOf) {
        warnOfReplacing(member);
        return;
      }
      pending = await newRegistration(member, now.clock);
    }
    say("Đang đăng ký…", "Registering…");
    await signAndSend({ door: setup.door, origin: setup.origin, event: pending.event }, signer);
    say();
    at("enrol").reset();
    awaitOpening(member, pending.made, fetchSetup);
  }

  if (voter?.credential) {
    const { code } = await keptFor(voter);
    if (code) {
      awaitOpening(voter, { code, credential: voter.credential }, fetchSetup);
      return;
    }
    warnOfReplacing(voter);
  }
  keyField("enrol-key", setup);
  onSubmit("enrol", "enrol-send", async () => {
    clear();
    try {
      await register();
    } catch (error) {
      if (error instanceof Refused) pending = null;
      refusal(error);
    }
  });
  show("register");
}
