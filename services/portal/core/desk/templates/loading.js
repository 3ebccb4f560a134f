/**
 * An inline script, which a dropped connection cannot lose, that retries scripts that failed to load and
 * keeps what the user enters meanwhile. Until they have loaded, the buttons that need them are disabled.
 *
 * Browsers may cache a failed load; a different URL makes them refetch the script and all its imports.
 */
(() => {
  const AGAIN_MS = 2000;
  const SLOW_MS = 10_000;
  const TEXT = document.documentElement.lang === "en"
    ? "This page is not fully loaded: the line is cut or very slow. It goes on by itself when the line is back; what you filled in stays. Should it take long, load the page again."
    : "Trang chưa tải xong: đường mạng bị ngắt hoặc rất chậm. Khi có mạng, trang tự chạy tiếp; những gì đã điền vẫn còn. Nếu chờ quá lâu, hãy tải lại trang.";
  const note = Object.assign(document.createElement("p"), { id: "unloaded", className: "wrong", textContent: TEXT });
  note.setAttribute("role", "alert");
  const waiting = new Set();
  const lost = new Set();
  const loaded = new Set();
  let turn = 1;
  let timer = 0;

  const nameOf = ({ src }) => src.split("/").pop();
  const isOurs = (node) => node.localName === "script" && node.type === "module";

  function show() {
    if (waiting.size === 0) note.remove();
    else if (!note.isConnected) document.querySelector("main")?.prepend(note);
  }

  function again() {
    clearTimeout(timer);
    turn += 1;
    for (const name of lost) {
      const src = document.querySelector(`script[src$="/${name}"]`).src.replace(/\/tep\/.*/, `/tep/${turn}/${name}`);
      document.head.append(Object.assign(document.createElement("script"), { type: "module", src }));
    }
    lost.clear();
  }

  // A press before its script listens would be lost. The scripts own the attribute "disabled", so this uses another.
  const SCRIPTED = "button[type=button], form:not([action], [method]) button";
  const held = new Set();
  const watcher = new MutationObserver(() => {
    for (const button of document.querySelectorAll(SCRIPTED)) {
      if (button.hasAttribute("aria-disabled")) continue;
      button.setAttribute("aria-disabled", "true");
      held.add(button);
    }
  });
  watcher.observe(document.documentElement, { childList: true, subtree: true });
  document.addEventListener("click", (event) => {
    if (!held.has(event.target.closest?.("button"))) return;
    event.preventDefault();
    event.stopImmediatePropagation();
  }, true);

  const unloaded = () => [...document.querySelectorAll("script[type=module]")].map(nameOf).filter((name) => !loaded.has(name));

  function releaseButtons() {
    if (unloaded().length > 0) return;
    watcher.disconnect();
    for (const button of held) button.removeAttribute("aria-disabled");
    held.clear();
  }

  const entered = new WeakMap();
  document.addEventListener("input", ({ target }) => {
    if (target.type === "radio") for (const other of document.getElementsByName(target.name)) entered.delete(other);
    if (target.type !== "password") entered.set(target, ["checkbox", "radio"].includes(target.type) ? { checked: target.checked } : { value: target.value });
  }, true);
  // A script sends this to a field or a container once it listens there. It may have filled in a draft by then.
  document.addEventListener("thidua-listening", ({ target }) => {
    for (const field of [target, ...target.querySelectorAll("input, select, textarea")].filter((one) => entered.has(one))) {
      if (field.type !== "file") Object.assign(field, entered.get(field));
      for (const name of ["input", "change"]) field.dispatchEvent(new Event(name, { bubbles: true }));
    }
  }, true);
  document.addEventListener("error", ({ target }) => {
    if (!isOurs(target)) return;
    for (const all of [waiting, lost]) all.add(nameOf(target));
    show();
    clearTimeout(timer);
    timer = setTimeout(again, AGAIN_MS);
  }, true);
  document.addEventListener("load", ({ target }) => {
    if (!isOurs(target)) return;
    loaded.add(nameOf(target));
    waiting.delete(nameOf(target));
    releaseButtons();
    show();
  }, true);
  document.addEventListener("DOMContentLoaded", show);
  addEventListener("online", again);
  setTimeout(() => {
    for (const name of unloaded()) waiting.add(name);
    show();
  }, SLOW_MS);
})();
