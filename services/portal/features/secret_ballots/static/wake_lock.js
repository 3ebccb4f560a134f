/** Keeps the screen on, where the browser can. */

let isWanted = false;
let sentinel = null;
let queue = Promise.resolve();

async function adjust() {
  const isHeld = sentinel?.released === false;
  if (isHeld && !isWanted) await sentinel.release();
  if (!isHeld && isWanted && !document.hidden) sentinel = await navigator.wakeLock?.request("screen");
}

function askForTap(isRefused) {
  for (const note of document.querySelectorAll("[data-wake-refused]")) note.hidden = !isRefused;
}

export function keepAwake(wanted) {
  isWanted = wanted;
  // Safari refuses a page's first lock until she taps, and any browser may refuse when the battery is low.
  queue = queue.then(adjust).then(
    () => askForTap(false),
    () => askForTap(isWanted),
  );
}

document.addEventListener("click", () => keepAwake(isWanted));
// The browser releases the lock whenever the page is hidden.
document.addEventListener("visibilitychange", () => keepAwake(isWanted));
