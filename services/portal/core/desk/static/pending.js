/** The status of events signed earlier in this browser, which are resent until their outcome is known. */

import { dropSigned } from "./drafts.js";
import { entryLink } from "./entries.js";
import { maySign, openStoredKey } from "./keys.js";
import { linkRefusal, momentOf, sentences } from "./problems.js";
import { dismissLost, watchPending } from "./sending.js";

const shown = document.getElementById("pending");
const { origin, root, signed, entry, outdated, lost, dismiss } = shown.dataset;

/** Describe an event's outcome, with a link to its entry once it is recorded. */
function told({ event, called, receipt, problem, waiting }) {
  const className = receipt ? "result" : waiting ? "next" : "wrong";
  const line = Object.assign(document.createElement("p"), { className });
  const what = `${called ?? event.type.split(".")[2]}, ${signed} ${momentOf(event.time)}: `;
  line.append(what, receipt ? entryLink(entry, receipt.position) : sentences({ problem }));
  linkRefusal(line, { problem });
  return line;
}

/** Add to the `line` of a lost event the request to enter it again, and the button that calls `onDismissed`. */
function markAsLost(line, event, onDismissed) {
  const button = Object.assign(document.createElement("button"), { type: "button", textContent: dismiss });
  button.addEventListener("click", async () => {
    await dismissLost(origin, event.id);
    onDismissed();
  });
  line.prepend(Object.assign(document.createElement("strong"), { textContent: lost }), " ");
  line.append(" ", button);
}

function reloadLink() {
  const line = document.createElement("p");
  line.append(Object.assign(document.createElement("a"), { href: location.pathname, textContent: outdated }));
  return line;
}

/** Show the latest status of each pending event, except those for which `isToldHere` says that the page reports them. */
export function tellPending(isToldHere = () => false) {
  if (!maySign()) return null;
  const lines = new Map();
  const listedAsLost = new Set();
  const show = () => shown.replaceChildren(...lines.values());
  return watchPending({ door: "", origin }, () => openStoredKey(root), (all) => {
    // Only the desk lists the lost events. Each is drawn once, so that a screen reader does not repeat it.
    const results = all.filter((one) => !one.isLost || (lost && !listedAsLost.has(one.event.id)));
    if (results.length === 0) return;
    for (const one of results) {
      if (one.receipt) dropSigned(one.event.id);
      if (isToldHere(one)) continue;
      const line = told(one);
      lines.set(one.event.id, line);
      if (!one.isLost) continue;
      listedAsLost.add(one.event.id);
      markAsLost(line, one.event, () => {
        lines.delete(one.event.id);
        show();
      });
    }
    // The desk's tasks were listed before these events were recorded.
    if (outdated && results.some(({ receipt }) => receipt)) lines.set("reload", reloadLink());
    show();
  });
}
