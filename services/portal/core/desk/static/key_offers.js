/** What a signed-in person is invited to do about her keys. */

import { officeName } from "./key_names.js";
import { isActive, isAlive } from "./keys.js";

/** Return the unlocked key from a file whose holder can add a code for its office and has not done so. */
export const keyWithoutCode = (held) =>
  held.find((key) => isActive(key) && key.offers?.code && !held.some((other) => other.codeId && other.source === key.source));

/** Return the authority's key whose holder belongs to a member unit but has no key for it. */
export const keyWithoutUnit = (held) =>
  held.find((key) => isActive(key) && key.offers?.unit && !held.some((other) => isAlive(other) && other.source === key.offers.unit.source));

/** Return whether only some of a code's keys were replaced. */
export const isHalfReplaced = (held) =>
  held.some(({ status, codeId }) => status === "rotated" && codeId && held.some((other) => other.codeId === codeId && isActive(other)));

/** Show the links of the macro `offers` that apply to the key state reported by `watchKey`. */
export function showOffers({ held }) {
  const at = (id) => document.getElementById(id);
  const unit = keyWithoutUnit(held)?.offers.unit;
  at("offer-unit").hidden = unit === undefined;
  at("offer-unit").querySelector("span").textContent = unit ? officeName(unit) : "";
  at("offer-code").hidden = keyWithoutCode(held) === undefined;
  at("offer-resume").hidden = !isHalfReplaced(held);
}
