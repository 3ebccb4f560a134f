/** Appending of files to a server-made ZIP, byte for byte as the server would write them: uncompressed, with a fixed timestamp. */

const LOCAL = 0x04034b50;
const LISTED = 0x02014b50;
const END = 0x06054b50;
const END_SIZE = 22;
/** 1 January 1980, the earliest date that ZIP supports. */
const DAY = 0x21;
const VERSION = 20;
const UNIX = 3;
const READABLE_BY_OWNER = (0o600 << 16) >>> 0;

const TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let sum = byte;
  for (let bit = 0; bit < 8; bit += 1) sum = sum & 1 ? (sum >>> 1) ^ 0xedb88320 : sum >>> 1;
  return sum;
});

function checksum(bytes) {
  let sum = 0xffffffff;
  for (const byte of bytes) sum = TABLE[(sum ^ byte) & 0xff] ^ (sum >>> 8);
  return (sum ^ 0xffffffff) >>> 0;
}

/** Pack numbers as consecutive little-endian integers of 2 or 4 bytes. */
function packed(...numbers) {
  const view = new DataView(new ArrayBuffer(numbers.reduce((size, [bytes]) => size + bytes, 0)));
  let at = 0;
  for (const [bytes, value] of numbers) {
    if (bytes === 2) view.setUint16(at, value, true);
    else view.setUint32(at, value, true);
    at += bytes;
  }
  return new Uint8Array(view.buffer);
}

/** Return the archive with *files* appended, each given as an ASCII name and its bytes. */
export function withFiles(archive, files) {
  const end = new DataView(archive.buffer, archive.byteOffset + archive.length - END_SIZE);
  const [size, start] = [end.getUint32(12, true), end.getUint32(16, true)];
  const contents = [archive.subarray(0, start)];
  const list = [archive.subarray(start, start + size)];
  let at = start;
  for (const { name, bytes } of files) {
    const called = new TextEncoder().encode(name);
    const about = [[2, 0], [2, 0], [2, 0], [2, DAY], [4, checksum(bytes)], [4, bytes.length], [4, bytes.length], [2, called.length], [2, 0]];
    contents.push(packed([4, LOCAL], [2, VERSION], ...about), called, bytes);
    list.push(packed([4, LISTED], [2, VERSION | (UNIX << 8)], [2, VERSION], ...about, [2, 0], [2, 0], [2, 0], [4, READABLE_BY_OWNER], [4, at]), called);
    at += 30 + called.length + bytes.length;
  }
  const listed = list.reduce((sum, part) => sum + part.length, 0);
  const count = end.getUint16(10, true) + files.length;
  return new Blob([...contents, ...list, packed([4, END], [2, 0], [2, 0], [2, count], [2, count], [4, listed], [4, at], [2, 0])]);
}
