/** The status of events signed earlier in this browser, which are resent until their outcome is known. */

import { dropSigned } from "./drafts.js";
import { entryLink } from "./entries.js";
import { maySign, openStoredKey } from "./keys.js";
import { dismissLost, resendLost } from "./lost_events.js";
import { linkRefusal, momentOf, sentences } from "./problems.js";
import { watchPending } from "./sending.js";

const shown = document.getElementById("pending");
const { origin, root, signed, entry, outdated, lost, dismiss, held, resend, signIn } = shown.dataset;

/** Describe an event's outcome, with a link to its entry once it is recorded. */
function told({ event, called, receipt, problem, waiting, isLost }) {
  const className = receipt ? "result" : waiting ? "next" : "wrong";
  const line = Object.assign(document.createElement("p"), { className });
  const word = event.type.split(".")[2];
  // The events of one batch share its title.
  const name = called && isLost ? `${called} (${word})` : (called ?? word);
  const what = `${name}, ${signed} ${momentOf(event.time)}: `;
  line.append(what, receipt ? entryLink(entry, receipt.position) : sentences({ problem }));
  linkRefusal(line, { problem });
  return line;
}

function offer(line, textContent, onclick) {
  line.append(" ", Object.assign(document.createElement("button"), { type: "button", textContent, onclick }));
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
  const show = () => shown.replaceChildren(...lines.values());
  const drawn = new Set();
  const isNews = ({ event, problem, isLost }) => {
    if (!isLost) return true;
    // Only the desk lists the lost events. Each is drawn once, so that a screen reader does not repeat it.
    const state = `${event.id} ${problem.code}`;
    const isNew = Boolean(lost) && !drawn.has(state);
    drawn.add(state);
    return isNew;
  };
  const dismissNow = async ({ id }) => {
    await dismissLost(origin, id);
    lines.delete(id);
    show();
  };
  const resendNow = async ({ id }, button) => {
    const signer = await openStoredKey(root);
    if (signer === null) {
      button.textContent = signIn;
      return;
    }
    await resendLost(origin, id, signer.kid);
    location.reload();
  };
  return watchPending({ door: "", origin }, () => openStoredKey(root), (all) => {
    const results = all.filter(isNews);
    if (results.length === 0) return;
    for (const one of results) {
      if (one.receipt) dropSigned(one.event.id);
      if (isToldHere(one)) continue;
      const line = told(one);
      const lead = one.canResend ? held : one.isLost && lost;
      if (lead) line.prepend(Object.assign(document.createElement("strong"), { textContent: lead }), " ");
      if (one.canResend) offer(line, resend, ({ target }) => resendNow(one.event, target));
      if (one.isLost) offer(line, dismiss, () => dismissNow(one.event));
      lines.set(one.event.id, line);
    }
    // The desk's tasks were listed before these events were recorded.
    if (outdated && results.some(({ receipt }) => receipt)) lines.set("reload", reloadLink());
    show();
  });
}
