/** Counts down in every element with `data-seconds`, including those that are added later. */

const TICK_MS = 250;
const ends = new WeakMap();

function clockText(seconds) {
  const twoDigits = (number) => String(number % 60).padStart(2, "0");
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes}:${twoDigits(seconds)}`;
  return `${Math.floor(minutes / 60)}:${twoDigits(minutes)}:${twoDigits(seconds)}`;
}

function tick() {
  for (const element of document.querySelectorAll("[data-seconds]")) {
    if (!ends.has(element)) ends.set(element, Date.now() + element.dataset.seconds * 1000);
    const seconds = Math.max(0, Math.floor((ends.get(element) - Date.now()) / 1000));
    const text = clockText(seconds);
    if (element.textContent !== text) element.textContent = text;
  }
}

setInterval(tick, TICK_MS);
