/** Display formatting of an event's values, read from the exact bytes that are signed. */

import { momentOf } from "./problems.js";

const english = document.documentElement.lang === "en";

/** Return a formatter for event values; `names` maps codes and file hashes to display names. */
export const writer = ({ names, yes, no }) => (value, kind) => {
  if (typeof value === "boolean") return value ? yes : no;
  if (isShare(value)) return `${value.op === "more-than" ? (english ? "more than " : "trên ") : english ? "at least " : "từ "}${value.num}${value.den === 100 ? " %" : `/${value.den}`}`;
  if (isFile(value)) return names[value.sha256] ?? value.name;
  if (kind === "number" || kind === "whole") {
    const [whole, part] = String(value).split(".");
    const grouped = whole.replace(/\B(?=(\d{3})+$)/g, english ? "," : ".");
    return part && Number(part) ? grouped + (english ? "." : ",") + part : grouped;
  }
  const text = String(value);
  const day = /^(\d{4})-(\d\d)-(\d\d)$/.exec(text);
  if (day !== null && !english) return `${day[3]}/${day[2]}/${day[1]}`;
  if (/^\d{4}-\d\d-\d\dT/.test(text)) return momentOf(text);
  return names[text] ?? text;
};

const holds = (value, ...names) => typeof value === "object" && value !== null && names.every((name) => name in value);
const isFile = (value) => holds(value, "sha256", "bytes");
const isShare = (value) => holds(value, "num", "den");

/** Yield every scalar value of an event with its path. */
export function* leaves(value, place = "") {
  if (value === null || typeof value !== "object" || isFile(value) || isShare(value)) yield [place, value];
  else for (const [name, one] of Object.entries(value)) yield* leaves(one, place ? `${place}/${name}` : name);
}
