/** The key status on every desk page: the unlocked key and its owner, or a form to unlock one in place. */

import { officeName, postOf } from "./key_names.js";
import { attendOpening, isOfThisDesk } from "./key_opening.js";
import { isActive, maySign, officeOf, watchKey } from "./keys.js";
import { needsSignIn, signIn, signOut } from "./signed_in.js";

const WRONG_MS = 5 * 60_000;
const shown = document.getElementById("key");
const opening = document.getElementById("closed");
const told = document.getElementById("key-told");
/** The offset of the server's clock from the local one, which may be wrong. */
const ahead = Date.parse(shown.dataset.now) - Date.now();

/** Return the current time according to the server's clock. */
export const now = () => Date.now() + ahead;

const element = (name, given) => Object.assign(document.createElement(name), given);

function say(text, wrong = false) {
  told.textContent = text;
  told.hidden = text === "";
  if (wrong) told.focus();
}

/** Keep a form on the page if the server would answer it with the sign-in page. */
function holdFormIfSignedOut(event) {
  if (event.target.method !== "post" || !needsSignIn()) return;
  event.preventDefault();
  event.stopImmediatePropagation();
  askToSignIn();
}

function askToSignIn() {
  say(shown.dataset.signedOut, true);
  askKey();
}

/** Put the focus where the form was, and let the page resume what waited for the key. */
function resume() {
  shown.querySelector("a").focus();
  dispatchEvent(new Event("thidua-signed-in"));
}

/** Expand the forms for unlocking a key. */
export function askKey() {
  opening.hidden = false;
  opening.querySelector("form:not([hidden]) :is(input, select):not([hidden])").focus();
}

/** Return links to the desks of the signed-in person's other offices. */
function deskLinks(desks, held) {
  const names = new Map(held.filter((key) => isActive(key) && !isOfThisDesk(key)).map((key) => [officeOf(key), officeName(key)]));
  return [...names].flatMap(([code, name]) => [" ", element("a", { href: `${desks}/${code}`, className: "button small", textContent: `${name} →` })]);
}

/** Call `changed` with the unlocked key, if it belongs to this unit, now and on every change. */
export function tellKey(changed = () => {}) {
  const { name, desks, root, keys, open, closed, other, close, unlock, ask, insecure, clock } = shown.dataset;
  if (!maySign()) {
    // In a secure context the browser is too old, which browser_check.js reports.
    shown.textContent = isSecureContext ? "" : insecure;
    return;
  }
  const button = (textContent, work) => {
    const made = element("button", { type: "button", textContent });
    made.addEventListener("click", work);
    return made;
  };
  addEventListener("submit", holdFormIfSignedOut, true);
  addEventListener("thidua-signed-out", askToSignIn);
  attendOpening({ say, opened: resume });
  const link = element("a");
  const otherDesks = element("span");
  let lastKid;
  watchKey(root, ({ open: key, held }) => {
    const mine = isOfThisDesk(key);
    link.href = mine ? keys : `${keys}?ve=${encodeURIComponent(location.pathname + location.search)}`;
    link.textContent = key === null ? closed : mine ? `${open}: ${name || officeName(key)} – ${postOf(key.kid)}` : other;
    if (desks) otherDesks.replaceChildren(...deskLinks(desks, held));
    // A look-up that adds only details must not close the form or restart the page's work.
    if (lastKid === (key?.kid ?? null)) return;
    lastKid = key?.kid ?? null;
    if (key !== null) signIn();
    const does = [];
    if (key !== null) does.push(Object.assign(button(close, signOut), { className: "plain" }));
    if (!mine && !ask) does.push(button(unlock, askKey));
    // The focused element is about to be hidden; keep keyboard users at the same place.
    const hadFocus = [shown, opening].some((one) => one.contains(document.activeElement));
    shown.replaceChildren(link, mine ? " ✓ " : " ", ...does, otherDesks);
    shown.className = mine ? "open" : "";
    opening.hidden = mine || !ask;
    if (hadFocus && !opening.contains(document.activeElement)) link.focus();
    changed(mine ? key : null);
  });
  if (Math.abs(ahead) > WRONG_MS) say(clock);
}
