/** Keeps the screen on, where the browser can. */

let isWanted = false;
let sentinel = null;
let queue = Promise.resolve();

async function adjust() {
  const isHeld = sentinel?.released === false;
  if (isHeld && !isWanted) await sentinel.release();
  if (!isHeld && isWanted && !document.hidden) sentinel = await navigator.wakeLock?.request("screen");
}

export function keepAwake(wanted) {
  isWanted = wanted;
  // A browser may refuse, as when the battery is low. The page also asks her to keep the screen on.
  queue = queue.then(adjust).catch(() => {});
}

// The browser releases the lock whenever the page is hidden.
document.addEventListener("visibilitychange", () => keepAwake(isWanted));
