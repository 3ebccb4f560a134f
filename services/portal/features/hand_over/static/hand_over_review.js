/** The review of a hand-over, which shows the successor's invitation once everything is recorded. */

import { steps } from "./batch_review.js";
import { addSlip } from "./invitation_slip.js";

const events = JSON.parse(document.getElementById("review").dataset.events);
const invitation = events.find(({ type }) => type === "thidua.units.invitation-issued.v1");

if (invitation !== undefined) {
  const place = `thidua/invitation/${invitation.data.kid}`;
  const link = sessionStorage.getItem(place);
  // Only an invitation that this tab made may be signed; the form makes another.
  steps.before = async () => {
    if (link !== null) return events;
    setTimeout(() => document.querySelector("#back button").click());
    return null;
  };
  steps.after = async () => {
    addSlip(document.getElementById("slips").dataset.name, link, invitation.time);
    sessionStorage.removeItem(place);
  };
}
