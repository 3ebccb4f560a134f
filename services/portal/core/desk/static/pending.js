/** The status of events signed earlier in this browser, which are resent until their outcome is known. */

import { dropSigned } from "./drafts.js";
import { entryLink } from "./entries.js";
import { maySign, openStoredKey } from "./keys.js";
import { linkRefusal, momentOf, sentences } from "./problems.js";
import { watchPending } from "./sending.js";

const shown = document.getElementById("pending");
const { origin, root, signed, entry, outdated } = shown.dataset;

/** Describe an event's outcome, with a link to its entry once it is recorded. */
function told({ event, called, receipt, problem, waiting }) {
  const className = receipt ? "result" : waiting ? "next" : "wrong";
  const line = Object.assign(document.createElement("p"), { className });
  const what = `${called ?? event.type.split(".")[2]}, ${signed} ${momentOf(event.time)}: `;
  line.append(what, receipt ? entryLink(entry, receipt.position) : sentences({ problem }));
  linkRefusal(line, { problem });
  return line;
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
  return watchPending({ door: "", origin }, () => openStoredKey(root), (results) => {
    for (const one of results) {
      if (one.receipt) dropSigned(one.event.id);
      if (!isToldHere(one)) lines.set(one.event.id, told(one));
    }
    // The desk's tasks were listed before these events were recorded.
    if (outdated && results.some(({ receipt }) => receipt)) lines.set("reload", reloadLink());
    shown.replaceChildren(...lines.values());
  });
}
