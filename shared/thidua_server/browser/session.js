/** The read-only session of a members-only installation: a short-lived token signed by the user's key, kept in a cookie. */

import { fetchInTime } from "./deadline.js";
import { isUnlocked } from "./keys.js";
import { signDocument } from "./signing.js";

const ACCESS_COOKIE = "thidua_access";
const CLIENT_TOKEN_COOKIE = "thidua_client";
const LIFETIME_MS = 4 * 3600 * 1000;
const RENEW_AFTER_MS = 10 * 60 * 1000;
const CLIENT_TOKEN_SECONDS = 365 * 24 * 3600;
/** The stored `{ kid, at }` of the session; `at` is by the local clock, which may be wrong. */
const LATEST = "thidua/session";

/** Set a cookie for the whole site, or remove it if `value` is empty. */
export function setCookie(name, value, attributes = "") {
  const secure = location.protocol === "https:" ? "; secure" : "";
  document.cookie = `${name}=${value}; path=/; samesite=lax${secure}${value === "" ? "; max-age=0" : attributes}`;
}

/** Return whether this browser has signed in. The cookie lasts until the browser closes, even if its token has expired. */
export const hasSession = () => document.cookie.split("; ").some((cookie) => cookie.startsWith(`${ACCESS_COOKIE}=`));

const latest = () => (hasSession() ? JSON.parse(localStorage.getItem(LATEST)) : null);

/** Return whether a request would fail for want of a current session. */
export const isSignedOut = () => !hasSession() || (latest() !== null && Date.now() - latest().at > LIFETIME_MS);

async function serverTime() {
  const response = await fetchInTime(import.meta.url).catch(() => null);
  return Date.parse(response?.headers.get("date")) || Date.now();
}

/** Return a session token for the log `origin`. */
export async function signToken(origin, signer) {
  const exp = Math.floor(((await serverTime()) + LIFETIME_MS) / 1000);
  const { token } = await signDocument(signer, "thidua-session+jws", { aud: origin, exp });
  return token;
}

function keepToken(token, signer) {
  setCookie(ACCESS_COOKIE, token);
  localStorage.setItem(LATEST, JSON.stringify({ kid: signer.kid, at: Date.now() }));
}

/** Sign in to the log `origin` with an unlocked key. */
export async function openSession(origin, signer) {
  keepToken(await signToken(origin, signer), signer);
}

/** Sign in, unless this key did so a few minutes ago. */
export async function renewSession(origin, signer) {
  const session = latest();
  if (session?.kid === signer.kid && Math.abs(Date.now() - session.at) <= RENEW_AFTER_MS) return;
  const token = await signToken(origin, signer);
  // Signing needs the server's time, and the user may have signed out while that was on its way.
  if (hasSession() || (await isUnlocked(signer))) keepToken(token, signer);
}

/** Sign in with an auditor's read token. */
export function useReadToken(token) {
  setCookie(ACCESS_COOKIE, encodeURIComponent(token));
  localStorage.removeItem(LATEST);
}

/** Sign out. */
export const endSession = () => useReadToken("");

/** Store the bearer token that the operator requires of a unit; an empty one removes it. */
export function storeClientToken(token) {
  setCookie(CLIENT_TOKEN_COOKIE, encodeURIComponent(token), `; max-age=${CLIENT_TOKEN_SECONDS}`);
}
