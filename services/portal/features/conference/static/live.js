/** Live updates of the conference's screen. What the user has entered or expanded stays. */

import { HallFollower } from "./hall_follower.js";

const place = document.getElementById("live");

function isEdited(control) {
  if (["checkbox", "radio"].includes(control.type)) return control.checked !== control.defaultChecked;
  if (control.localName !== "select") return control.value !== control.defaultValue;
  return control.selectedIndex !== (control.querySelector("[selected]")?.index ?? 0);
}

function keepInput(form, fresh) {
  if (!form || form.dataset.name !== fresh?.dataset.name) return;
  for (const control of form.querySelectorAll("[name]")) {
    const same = fresh.elements.namedItem(control.name);
    if (same === null || (control.type === "radio" && !control.checked)) continue;
    if (control.matches("label > :not([type=radio])")) same.parentElement.hidden = control.parentElement.hidden;
    // An untouched control follows the log, or an old default would pass for what was recorded.
    if (!isEdited(control)) continue;
    if (control.type === "checkbox") same.checked = control.checked;
    else same.value = control.value;
  }
  fresh.querySelector("#step-status")?.replaceWith(form.querySelector("#step-status"));
}

/** Each part's markup as the server sent it. */
const sent = new Map([...place.querySelectorAll("[data-part]")].map((part) => [part.id, part.innerHTML.trim()]));

/** Show the button to vote that the stage offers this unit, or hide it. */
function showVoteOffer(offer) {
  const box = document.getElementById("vote-offer");
  if (box === null) return;
  box.hidden = offer === null;
  const bar = box.querySelector(".step-bar");
  if (offer === null) {
    bar.replaceChildren();
    return;
  }
  // The same link stays, so that a new stage does not take it from under her finger.
  const link = bar.firstElementChild ?? bar.appendChild(document.createElement("a"));
  Object.assign(link, { className: "main", href: `${box.dataset.desk}/${offer.task}` });
  if (link.textContent !== offer.title) link.textContent = offer.title;
}

function take(fresh) {
  place.classList.remove("behind");
  showVoteOffer(null);
  place.dataset.position = fresh.dataset.position;
  const focused = document.activeElement;
  for (const part of fresh.querySelectorAll("[data-part]")) {
    // Replacing an unchanged part would interrupt typing, and screen readers would repeat it.
    if (sent.get(part.id) === part.innerHTML.trim()) continue;
    sent.set(part.id, part.innerHTML.trim());
    const shown = document.getElementById(part.id);
    for (const one of shown.querySelectorAll("details[id]")) {
      const same = part.querySelector(`#${CSS.escape(one.id)}`);
      if (same !== null) same.open = one.open;
    }
    keepInput(shown.querySelector("#step"), part.querySelector("#step"));
    shown.replaceChildren(...part.childNodes);
  }
  place.dispatchEvent(new Event("thidua-refreshed"));
  if (focused?.id && !focused.isConnected) document.getElementById(focused.id)?.focus({ preventScroll: true });
}

function showStage({ stage, offer }, isAhead) {
  // Its buttons and lists belong to an earlier phase.
  place.classList.toggle("behind", isAhead);
  showVoteOffer(isAhead && offer?.units.includes(place.dataset.code) ? offer : null);
  if (sent.get("stage") === stage.trim()) return;
  sent.set("stage", stage.trim());
  document.getElementById("stage").innerHTML = stage;
}

const hall = new HallFollower({
  stage: place.dataset.stage,
  screen: location.href,
  own: place.dataset,
  onScreen: take,
  onStage: showStage,
});

/** Show the latest state, and return its log position. */
export const refresh = () => hall.refresh();

/** Keep the page as it is during `work`, so that it does not show half of a step. */
export async function whilePaused(work) {
  hall.isPaused = true;
  try {
    return await work();
  } finally {
    hall.isPaused = false;
  }
}

hall.start();
