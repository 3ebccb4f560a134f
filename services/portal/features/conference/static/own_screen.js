/** Takes a phone that is signed in for exactly one of the listed units straight to that unit's screen. */

import { isActive, keyState, officeOf } from "./keys.js";
import { root } from "./signed_in.js";

keyState(root).then(({ held }) => {
  const offices = held.filter(isActive).map(officeOf);
  const links = [...document.querySelectorAll(".tasks a")];
  const own = links.filter(({ pathname }) =>
    offices.some((code) => pathname.includes(`/ban-lam-viec/${code}/hoi-nghi/`)),
  );
  if (own.length === 1) location.replace(own[0].href);
});
