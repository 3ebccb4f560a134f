/** The invitee's page: derive a key from a sign-in code and register it with the link's one-time key. Opening it changes nothing. */

import { askOwnCode, chosenCode, finishCode, keyFields, nameCode } from "./code_form.js";
import { fetchInTime } from "./deadline.js";
import { Refused } from "./faults.js";
import { failureOf, showFailure } from "./following.js";
import { oneTimeSigner, referenceOf, secretOf } from "./invitation_link.js";
import { checkCode } from "./key_line.js";
import { freeKid, holderLabel, slugOf } from "./key_names.js";
import { at, onSubmit, showFieldError, tell, tellFault, time, words } from "./key_parts.js";
import { isAlive, keyState } from "./keys.js";
import { momentOf } from "./problems.js";
import { signAndSend } from "./sending.js";
import { openSession } from "./session.js";
import { needsSignIn, refreshSignIn, signIn } from "./signed_in.js";

const ACCEPTED = "thidua.units.invitation-accepted.v1";
const POLL_MS = 2000;
/** The pages lag a moment behind the log, so an invitation that was just issued is looked up several times. */
const LOOKUPS = 4;

const secret = secretOf(location.hash);
const pause = () => new Promise((resolve) => setTimeout(resolve, POLL_MS));
/** The chosen code and the event that registers its key, kept so that a retry sends the same event. */
let attempt = null;

/** Fetch the invitation, waiting while the server is unavailable; return null if the log has none for this link. */
async function findInvitation() {
  const address = `${words.invitations}/${await referenceOf(secret)}.json`;
  for (let misses = 0; misses < LOOKUPS; await pause()) {
    const response = await fetchInTime(address).catch(() => null);
    const found = response?.ok ? await response.json().catch(() => null) : null;
    const isAnswered = found !== null || response?.status === 404;
    if (isAnswered) showFailure(null);
    else showFailure(failureOf(response));
    if (found !== null) return found;
    if (isAnswered) misses += 1;
  }
  return null;
}

function showOnly(id) {
  for (const name of ["ready", "join", "waiting", "joined"]) at(name).hidden = name !== id;
  at("onward").hidden = id !== "joined";
}

/** Show the state of a key that this browser holds. */
async function showOwnKey(key, isPending) {
  tell("outcome", "");
  if (isPending) {
    // The code comes from this browser's key. If somebody else used the link, theirs must not be read out.
    at("check-code").textContent = await checkCode({ ...key, origin: invitation.origin, owner: invitation.owner });
    showOnly("waiting");
    at("waiting").focus();
    let status = "pending";
    while (status === "open" || status === "pending") {
      await pause();
      status = (await findInvitation())?.status;
    }
    if (status !== "used") return showEnded(words.declined);
  }
  await refreshSignIn();
  await signIn();
  showOnly("joined");
  return at("joined").focus();
}

function showEnded(message) {
  showOnly(null);
  tell("outcome", message, true);
}

/** Show the form; `signedIn` is a key of the person who is signed in, if somebody is. */
function showForm(signedIn) {
  nameCode(invitation.name);
  if (signedIn !== undefined && at("whose").hidden) {
    at("signed-in").textContent = holderLabel(signedIn);
    // Firefox restores a choice when the page is reloaded.
    for (const radio of at("join").elements.whose) radio.checked = false;
    at("whose").hidden = false;
    at("code-form").hidden = true;
    at("whose").addEventListener("change", ({ target }) => {
      askOwnCode(target.value === "same" && signedIn.codeId !== undefined);
      at("code-form").hidden = false;
    });
  }
  showOnly("join");
}

async function showInvitation() {
  if (invitation === null) return showEnded(words.unknown);
  at("invitee").textContent = invitation.name;
  at("next").href = invitation.next;
  await refreshSignIn();
  const { open, held, kept } = await keyState(invitation.root);
  if (invitation.status === "open") return showForm(open ?? held.find(isAlive));
  const own = [...held, ...kept].find(({ spki }) => spki !== undefined && spki === invitation.request?.spki);
  if (own !== undefined && isAlive(own.shown ?? own)) return showOwnKey(own, invitation.status === "pending");
  at("to-sign-in").hidden = false;
  at("to-sign-in").querySelector("a").href = invitation.next;
  const status = invitation.status === "pending" ? "used" : invitation.status;
  showEnded(words[status].replace("{time}", momentOf(invitation.used ?? invitation.expires)));
  // Months later, the old link is the usual way back to the site, and no error.
  if (status === "used") at("outcome").className = "next";
  return undefined;
}

/** Return the chosen code with the event that registers its next key, or null if the form shows an error. */
async function prepare(name) {
  const chosen = await chosenCode(1);
  if (chosen === null) return null;
  const { owner, use, authority } = invitation;
  const kid = freeKid(owner.split("/")[2], name, invitation.used_kids);
  const data = { invitation: invitation.kid, kid, ...(await keyFields(chosen.free[0], kid)), use, pending: invitation.needs_confirmation };
  return { chosen, event: { id: crypto.randomUUID(), type: ACCEPTED, subject: authority, time, data } };
}

function firstError({ whose, name }) {
  if (!at("whose").hidden && whose.value === "") return [whose[0], words.noHolder];
  return slugOf(name.value) === "" ? [name, words.badName] : null;
}

onSubmit("join", async (fields) => {
  if (showFieldError(firstError(fields))) return;
  tell("outcome", words.making);
  try {
    attempt ??= await prepare(fields.name.value);
    if (attempt === null) return;
    const request = { door: "", origin: invitation.origin, event: attempt.event, called: document.querySelector("h1").textContent };
    const signer = await oneTimeSigner(secret, invitation);
    // The one-time key's session permits only the door's lookups for this event.
    if (needsSignIn()) await openSession(invitation.origin, signer);
    await signAndSend(request, signer);
  } catch (error) {
    const isRefused = error instanceof Refused && attempt !== null;
    if (isRefused) {
      attempt = null;
      invitation = await findInvitation();
    }
    tellFault("outcome", error);
    if (isRefused) await showInvitation();
    return;
  }
  const { data } = attempt.event;
  await finishCode(attempt.chosen, data.spki, fields.whose.value === "same");
  attempt = null;
  await showOwnKey(data, data.pending);
});

// Opening another link in this tab changes only the fragment.
addEventListener("hashchange", () => secretOf(location.hash) && location.reload());
for (const link of document.querySelectorAll("a[hreflang]")) link.hash = location.hash;
let invitation = secret === null ? null : await findInvitation();
showInvitation();
