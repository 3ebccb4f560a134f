/** The code that trustees read to each other. It is the twin of thidua.voting.spoken_code. */

const ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
const LENGTH = 20;
/** Earlier releases read out the start of the fingerprint itself: at least 96 bits of base64. */
export const FINGERPRINT_LENGTH = 16;

export const inGroups = (text) => text.match(/.{4}/g).join(" ");

/** Return the first 100 bits of a fingerprint in Crockford's Base32. */
export function spokenCode(fingerprint) {
  const bits = [...atob(fingerprint)].map((byte) => byte.charCodeAt(0).toString(2).padStart(8, "0")).join("");
  const digits = bits.match(/.{5}/g).slice(0, LENGTH);
  return digits.map((digit) => ALPHABET[parseInt(digit, 2)]).join("");
}

/** Return whether `heard` is a fingerprint's whole code, or enough of the fingerprint itself. */
export function matchesFingerprint(heard, fingerprint) {
  const bare = heard.replace(/\s/g, "");
  const code = bare.toUpperCase().replaceAll("-", "").replaceAll("O", "0").replace(/[IL]/g, "1");
  return code === spokenCode(fingerprint) || (bare.length >= FINGERPRINT_LENGTH && fingerprint.startsWith(bare));
}
