/** Key ids derived from the names that people type. */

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
