/** The registration screen, on which one press makes a unit's voting code, stores it, and registers its public part. */

import { Refused } from "./faults.js";
import { chosenKey, keyField } from "./keyfile.js";
import { clear, onSubmit, refusal, say, show } from "./screens.js";
import { signAndSend } from "./sending.js";
import { keepCode, keptFor } from "./voter.js";
import { at, tell, WRONG } from "./words.js";

const CREDENTIAL_REGISTERED_TYPE = "thidua.ballots.credential-registered.v1";

/**
 * Set up and show the registration screen. `voter` is the member at this device, if that is known.
 *
 * Return a function that takes the ballot's progress, and returns how to leave a code that another device has replaced, or null.
 */
export async function registering(setup, encrypting, fetchSetup, voter) {
  /** The registered credential whose replacement she was warned of. */
  let warnedOf = null;
  let pending = null;
  /** The unit and the credential that this device has registered, and whether the service has listed it. */
  let registered = null;

  function showRegistered({ unit, name }, { code, credential }) {
    registered = { unit, credential, wasListed: false };
    at("registered-unit").textContent = name;
    at("registered-unit").hidden = at("voter").textContent === name;
    at("made-code").textContent = code;
    show("registered");
  }

  async function startAgain() {
    const member = (await fetchSetup()).roll.get(registered.unit);
    registered = null;
    pending = null;
    warnOfReplacing(member);
    show("register");
  }

  function checkRegistration({ credentials }) {
    if (registered === null) return null;
    const listed = credentials[registered.unit];
    const isListed = listed !== undefined && registered.credential.endsWith(listed);
    registered.wasListed ||= isListed;
    if (registered.wasListed && !isListed) return startAgain;
    return null;
  }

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
    // The page moves on with the ballot's next progress.
    if (now.state !== "registering") return;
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
    showRegistered(member, pending.made);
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
  const stored = voter?.credential && (await keptFor(voter));
  if (stored?.code) {
    showRegistered(voter, { code: stored.code, credential: voter.credential });
  } else {
    if (voter?.credential) warnOfReplacing(voter);
    show("register");
  }
  return checkRegistration;
}
