/** Strict JSON validation, which rejects unknown, duplicate or mistyped fields and non-canonical text. */

import { Fault, need, shown } from "./faults.js";

const MAX_DIGITS = 617;

/** Describe a value's JSON type for an error message, without revealing its content. */
export function kindOf(value) {
  if (value === null) return "null";
  if (Array.isArray(value)) return "a list";
  const kinds = { string: "text", number: "a number", boolean: "a truth value", object: "an object" };
  return kinds[typeof value] ?? "nothing";
}

/** Parse canonical JSON, or throw a Fault; text with a duplicate field is not canonical. */
export function parse(text, path) {
  let value;
  try {
    value = JSON.parse(text);
  } catch {
    throw new Fault(path, "JSON", shown(text));
  }
  need(JSON.stringify(value) === text, path, "the canonical text", "the same content written otherwise");
  return value;
}

/** Return the value after checking that it is an object with all required fields and otherwise only optional ones. */
export function members(value, path, required, optional = []) {
  need(value !== null && typeof value === "object" && !Array.isArray(value), path, "an object", kindOf(value));
  for (const name of required) need(Object.hasOwn(value, name), `${path}/${name}`, "a member", "none");
  for (const name of Object.keys(value)) {
    need(required.includes(name) || optional.includes(name), path, "no other members", shown(name));
  }
  return value;
}

/** Return the value after checking that it is an object with exactly these fields, in this order. */
export function readOrderedFields(value, path, names) {
  const read = members(value, path, names);
  need(Object.keys(read).join() === names.join(), path, "the canonical order", kindOf(read));
  return read;
}

/** Return the value after checking that it is an array, with exactly `count` items if `count` is given. */
export function items(value, path, count) {
  need(Array.isArray(value), path, "a list", kindOf(value));
  need(count === undefined || value.length === count, path, `${count} items`, `${value.length}`);
  return value;
}

/** Return the value after checking that it is a string that can be encoded as UTF-8. */
export function string(value, path) {
  need(typeof value === "string", path, "text", kindOf(value));
  // With the u flag, a surrogate pair is one code point, so only a lone surrogate matches.
  need(!/\p{Surrogate}/u.test(value), path, "text that UTF-8 can hold", "a lone surrogate");
  return value;
}

/** Return the value after checking that it is an integer from `least` to `most` inclusive. */
export function integer(value, path, least, most) {
  const right = Number.isInteger(value) && value >= least && value <= most;
  need(right, path, `a number from ${least} to ${most}`, kindOf(value));
  return value;
}

/** Return the value after checking that it is one of the `known` values. */
export function oneOf(value, path, known) {
  need(known.includes(value), path, known.join(" | "), kindOf(value));
  return value;
}

/** Parse a string of decimal digits, without a sign or leading zeros, as a BigInt. */
export function decimal(value, path) {
  const right =
    typeof value === "string" && value.length <= MAX_DIGITS && /^(?:0|[1-9][0-9]*)$/.test(value);
  need(right, path, "a decimal string without leading zero", kindOf(value));
  return BigInt(value);
}
