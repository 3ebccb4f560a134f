/** Keeps a delegate signed in while she watches an open conference that her unit attends. */

import { noteAttending } from "./keys.js";

const EVERY_MS = 30_000;
const { root, source } = document.getElementById("live").dataset;

function note(options) {
  if (document.visibilityState !== "visible" || document.getElementById("attending") === null) return;
  noteAttending(root, source, options);
}

for (const action of ["pointerdown", "keydown"]) addEventListener(action, () => note({ hasActed: true }));
document.addEventListener("visibilitychange", () => note());
setInterval(note, EVERY_MS);
note();
