// Conversions between bytes and text that work in Node.js and in browsers.

const LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
const URL_ALPHABET = `${LETTERS}-_`;
const URL_VALUES = Int8Array.from({ length: 128 }, (_, code) => URL_ALPHABET.indexOf(String.fromCharCode(code)));
const ENCODER = new TextEncoder();
const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });

export const fromText = (text) => ENCODER.encode(text);
export const toText = (bytes) => DECODER.decode(bytes);
export const toHex = (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
export const areEqual = (left, right) => left.length === right.length && left.every((byte, index) => byte === right[index]);
export const viewOf = (bytes) => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

export function joinBytes(parts) {
  const joined = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
  let offset = 0;
  for (const part of parts) {
    joined.set(part, offset);
    offset += part.length;
  }
  return joined;
}

// Decode a file that a person may have saved again. Windows programs add byte order marks, and some write UTF-16.
export function decodeTextFile(bytes) {
  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[toHex(bytes.subarray(0, 2))] ?? "utf-8";
  return new TextDecoder(encoding).decode(bytes);
}

export const toBase64url = (bytes) => btoa(String.fromCharCode(...bytes)).replaceAll("+", "-").replaceAll("/", "_").replace(/=+$/, "");

// Decode unpadded base64url. Only the canonical spelling is accepted, so that equal bytes mean equal text.
export function fromBase64url(text) {
  const bytes = new Uint8Array((text.length * 3) >> 2);
  let pending = 0;
  let bits = 0;
  let length = 0;
  for (let index = 0; index < text.length; index++) {
    const value = URL_VALUES[text.charCodeAt(index)] ?? -1;
    if (value < 0) throw new Error("not base64url");
    pending = (pending << 6) | value;
    bits += 6;
    if (bits >= 8) {
      bits -= 8;
      bytes[length++] = pending >> bits;
      pending &= (1 << bits) - 1;
    }
  }
  if (pending !== 0 || bits === 6) throw new Error("not base64url");
  return bytes;
}

// Decode padded base64, in its canonical spelling only.
export function fromBase64(text) {
  if (text.length % 4 !== 0 || /[-_]/.test(text)) throw new Error("not base64");
  return fromBase64url(text.replace(/={1,2}$/, "").replaceAll("+", "-").replaceAll("/", "_"));
}
