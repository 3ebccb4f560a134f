/** The invitee's page: make a personal key and register it with the link's one-time key. Opening it changes nothing. */

import { Refused } from "./faults.js";
import { oneTimeSigner, referenceOf, secretOf } from "./invitation_link.js";
import { offerKeyFile, passphraseError } from "./key_file.js";
import { checkCode, possession } from "./key_line.js";
import { freeKid, slugOf } from "./key_names.js";
import { at, onSubmit, showFieldError, tell, tellFault, time, words } from "./key_parts.js";
import { forgetKey, keepCopy, keyState, openStoredKey, storedKeyFile } from "./keys.js";
import { sealKeyFile } from "./pkcs8.js";
import { momentOf } from "./problems.js";
import { signAndSend } from "./sending.js";
import { openSession } from "./session.js";
import { needsSignIn, signIn } from "./signed_in.js";
import { makeKey, openKey } from "./signing.js";

const ACCEPTED = "thidua.units.invitation-accepted.v1";
const POLL_MS = 2000;
/** The pages lag a moment behind the log, so an invitation that was just issued is looked up several times. */
const LOOKUPS = 4;

const secret = secretOf(location.hash);
const pause = () => new Promise((resolve) => setTimeout(resolve, POLL_MS));
/** The key made on this page and its event, kept so that a retry sends the same event. */
let attempt = null;

/** Fetch the invitation, waiting while the server is unavailable; return null if the log has none for this link. */
async function findInvitation() {
  const address = `${words.invitations}/${await referenceOf(secret)}.json`;
  for (let misses = 0; misses < LOOKUPS; await pause()) {
    const response = await fetch(address, { cache: "no-store" }).catch(() => null);
    const found = response?.ok ? await response.json().catch(() => null) : null;
    if (found !== null) return found;
    if (response?.status === 404) misses += 1;
  }
  return null;
}

function showOnly(id) {
  for (const name of ["ready", "join", "waiting", "joined"]) at(name).hidden = name !== id;
  at("key-file").hidden = id !== "waiting" && id !== "joined";
  at("next").hidden = id !== "joined";
  if (id === "joined" && invitation.must_save) insistOnSaving();
}

/** Offer no way onward, and ask before the page is left, until the key file has been downloaded. */
function insistOnSaving() {
  const askBeforeLeaving = (event) => event.preventDefault();
  const show = (isSaved) => {
    at("next").hidden = !isSaved;
    at("must-save").hidden = isSaved;
    at("save").classList.toggle("main", !isSaved);
  };
  show(false);
  addEventListener("beforeunload", askBeforeLeaving);
  at("save").addEventListener("click", () => {
    removeEventListener("beforeunload", askBeforeLeaving);
    show(true);
  });
}

/** Show the state of a key that this browser made; `passphrase` unlocks the key once it is valid. */
async function showOwnKey(key, isPending, passphrase) {
  tell("outcome", "");
  offerKeyFile(at("save"), key.kid, await storedKeyFile(invitation.root, key.kid));
  if (isPending) {
    // The code comes from this browser's key. If somebody else used the link, theirs must not be read out.
    at("check-code").textContent = await checkCode({ ...key, origin: invitation.origin, owner: key.source });
    showOnly("waiting");
    at("waiting").focus();
    let status = "pending";
    while (status === "open" || status === "pending") {
      await pause();
      status = (await findInvitation())?.status;
    }
    if (status !== "used") return showEnded(words.declined);
  }
  if (passphrase !== undefined) await openStoredKey(invitation.root, { kid: key.kid, passphrase });
  await signIn();
  showOnly("joined");
  return at("joined").focus();
}

function showEnded(message) {
  showOnly(null);
  tell("outcome", message, true);
}

async function showInvitation() {
  if (invitation === null) return showEnded(words.unknown);
  at("invitee").textContent = invitation.name;
  at("next").href = invitation.next;
  if (invitation.status === "open") return showOnly("join");
  const own = (await keyState(invitation.root)).kept.find(({ spki }) => spki === invitation.request?.spki);
  if (own !== undefined && invitation.status !== "revoked") return showOwnKey(own, invitation.status === "pending");
  const status = invitation.status === "pending" ? "used" : invitation.status;
  return showEnded(words[status].replace("{time}", momentOf(invitation.used ?? invitation.expires)));
}

/** Make a key, store its encrypted copy before anything is sent, and return it with the event that registers it. */
async function prepare(name, passphrase) {
  const { origin, root, owner, use, authority } = invitation;
  const storedKids = (await keyState(root)).kept.map(({ kid }) => kid);
  const kid = freeKid(owner.split("/")[2], name, [...invitation.used_kids, ...storedKids]);
  const { raw, alg, spki } = await makeKey();
  const proof = await possession(origin, await openKey(raw, [{ kid, alg, spki }]));
  const key = { kid, source: owner, alg, spki, use, proof };
  await keepCopy(root, key, await sealKeyFile(raw, passphrase));
  raw.fill(0);
  const data = { invitation: invitation.kid, kid, alg, spki, proof, use, pending: invitation.needs_confirmation };
  return { key, passphrase, event: { id: crypto.randomUUID(), type: ACCEPTED, subject: authority, time, data } };
}

onSubmit("join", async (fields) => {
  if (showFieldError(slugOf(fields.name.value) === "" ? [fields.name, words.badName] : passphraseError(fields))) return;
  tell("outcome", words.making);
  try {
    attempt ??= await prepare(fields.name.value, fields.first.value);
    const request = { door: "", origin: invitation.origin, event: attempt.event, called: document.querySelector("h1").textContent };
    const signer = await oneTimeSigner(secret, invitation);
    // The one-time key's session permits only the door's lookups for this event.
    if (needsSignIn()) await openSession(invitation.origin, signer);
    await signAndSend(request, signer);
  } catch (error) {
    const isRefused = error instanceof Refused && attempt !== null;
    if (isRefused) {
      await forgetKey(invitation.root, attempt.key.kid);
      attempt = null;
      invitation = await findInvitation();
    }
    tellFault("outcome", error);
    if (isRefused) await showInvitation();
    return;
  }
  at("join").reset();
  await showOwnKey(attempt.key, attempt.event.data.pending, attempt.passphrase);
});

// Opening another link in this tab changes only the fragment.
addEventListener("hashchange", () => secretOf(location.hash) && location.reload());
for (const link of document.querySelectorAll("a[hreflang]")) link.hash = location.hash;
let invitation = secret === null ? null : await findInvitation();
showInvitation();
