/** Conversion between key ids and the names that people type and read. */

const LONGEST = 40;

/** Return a name such as "Văn thư" as "van-thu"; the result is empty if the name has no letter or digit. */
export const slugOf = (name) =>
  name.toLowerCase().normalize("NFD").replace(/\p{M}/gu, "").replaceAll("đ", "d")
    .replace(/[^a-z0-9.]+/g, "-").slice(0, LONGEST).replace(/^[-.]+|[-.]+$/g, "");

/** Return a key id for the owner's code and a typed name, numbered if it is among `usedKids`. */
export function freeKid(code, name, usedKids) {
  const first = `${code}/${slugOf(name)}`;
  let kid = first;
  for (let number = 2; usedKids.includes(kid); number += 1) kid = `${first}-${number}`;
  return kid;
}

/** Return a key's name for display, without its owner's code: "số 1" for `SOH/1`, and "van thu" for `SOH/van-thu`. */
export function keyLabel(kid) {
  const name = kid.slice(kid.indexOf("/") + 1);
  if (!/^\d+$/.test(name)) return name.replaceAll("-", " ");
  return `${document.documentElement.lang === "en" ? "no." : "số"} ${name}`;
}
