/** Values of an event, read from the very bytes that are signed, as people write them. */

import { momentOf } from "./problems.js";

const english = document.documentElement.lang === "en";

/** What writes a value of an event as people do; `names` are those of its codes and files. */
export const writer = ({ names, yes, no }) => (value, kind) => {
  if (typeof value === "boolean") return value ? yes : no;
  if (isShare(value)) return `${value.op === "more-than" ? (english ? "more than " : "trên ") : english ? "at least " : "từ "}${value.num}${value.den === 100 ? " %" : `/${value.den}`}`;
  if (isFile(value)) return `${names[value.sha256] ?? value.name} (${value.sha256.slice(0, 12)}…)`;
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

/** Every single value of the event with its place. */
export function* leaves(value, place = "") {
  if (value === null || typeof value !== "object" || isFile(value) || isShare(value)) yield [place, value];
  else for (const [name, one] of Object.entries(value)) yield* leaves(one, place ? `${place}/${name}` : name);
}
