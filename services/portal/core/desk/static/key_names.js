/** Conversion between key ids and the names that people type and read. */

const LONGEST = 40;
/** The words of common posts, whose diacritics a key's id cannot hold. */
const POSTS = [
  "văn thư", "thư ký", "giám đốc", "hiệu trưởng", "hiệu phó", "chủ tịch", "chánh văn phòng", "văn phòng", "trưởng phòng", "trưởng ban",
  "chuyên viên", "cán bộ", "giáo viên", "kế toán", "thi đua", "khen thưởng", "tổ chức", "hành chính", "công đoàn", "bí thư", "phòng", "phó",
];
const language = document.documentElement.lang;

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

/** Return the part of a key's id that names its holder's post: "van-thu" for `SOH/van-thu-2`. */
export const postSlug = (kid) => kid.slice(kid.indexOf("/") + 1).replace(/-\d{1,2}$/, "");

/** Return the post of a key's holder: "Văn thư" for `SOH/van-thu`, and "số 1" for `SOH/1`. */
export function postOf(kid) {
  const slug = postSlug(kid);
  if (/^\d+$/.test(slug)) return `${language === "en" ? "no." : "số"} ${slug}`;
  if (slug === "root") return language === "en" ? "root key" : "khóa gốc";
  let post = `-${slug}-`;
  for (const words of POSTS) post = post.replace(`-${slugOf(words)}-`, `-${words}-`);
  return post.replaceAll("-", " ").trim().replace(/^./, (letter) => letter.toUpperCase());
}

/** Return the name of a key's office, or its code until the key has been looked up. */
export const officeName = (key) => key.names?.[language] ?? key.name ?? key.source.split("/")[2];

/** Return the office and the post of a key's holder. */
export const holderLabel = (key) => `${officeName(key)} – ${postOf(key.kid)}`;
