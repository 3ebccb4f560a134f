// The archive in a ZIP file or a chosen folder. Files are read when they are needed, so a large ZIP is never in memory.

import { toText, viewOf } from "../core/bytes.mjs";
import { CheckFailure, UnreadableError } from "../core/errors.mjs";
import { crc32, inflate } from "./inflate.mjs";

const ZIP_END = 0x06054b50;
const ZIP64_LOCATOR = 0x07064b50;
const ZIP_DIRECTORY_ENTRY = 0x02014b50;
const IN_ZIP64 = 0xffffffff;
const DAMAGED_ZIP = "Tệp ZIP bị hỏng hoặc chưa tải xong. Hãy tải lại.";

// An error in what the inspector chose or typed. Its message is for the inspector.
export class InputError extends Error {}

export const readSlice = async (file, start, length) => new Uint8Array(await file.slice(start, start + length).arrayBuffer());
const readUint64 = (view, offset) => Number(view.getBigUint64(offset, true));

async function readZipDirectory(file) {
  const tail = viewOf(await readSlice(file, Math.max(0, file.size - 66_000), 66_000));
  let end = tail.byteLength - 22;
  // Without an end record, reading before the start throws.
  while (tail.getUint32(end, true) !== ZIP_END) end -= 1;
  if (end >= 20 && tail.getUint32(end - 20, true) === ZIP64_LOCATOR) {
    const record = viewOf(await readSlice(file, readUint64(tail, end - 12), 56));
    return readSlice(file, readUint64(record, 48), readUint64(record, 40));
  }
  return readSlice(file, tail.getUint32(end + 16, true), tail.getUint32(end + 12, true));
}

// Replace the numbers that do not fit 32 bits by their values in the ZIP64 extra field.
function widenNumbers(numbers, extra) {
  if (!numbers.includes(IN_ZIP64)) return numbers;
  let offset = 0;
  while (extra.getUint16(offset, true) !== 1) offset += 4 + extra.getUint16(offset + 2, true);
  offset -= 4;
  return numbers.map((number) => (number === IN_ZIP64 ? readUint64(extra, (offset += 8)) : number));
}

async function readZipMember(file, { name, method, checksum, size, packedSize, start }) {
  const header = viewOf(await readSlice(file, start, 30));
  const packed = await readSlice(file, start + 30 + header.getUint16(26, true) + header.getUint16(28, true), packedSize);
  const bytes = method === 0 ? packed : inflate(packed, size, name).bytes;
  if (bytes.length !== size || crc32(bytes) !== checksum) throw new Error("a wrong checksum");
  return bytes;
}

async function listZipMembers(file) {
  const directory = await readZipDirectory(file);
  const view = viewOf(directory);
  const members = [];
  for (let offset = 0; offset < directory.length; ) {
    if (view.getUint32(offset, true) !== ZIP_DIRECTORY_ENTRY) throw new InputError(DAMAGED_ZIP);
    const [flags, method, nameLength, extraLength, commentLength] = [8, 10, 28, 30, 32].map((field) => view.getUint16(offset + field, true));
    if (flags & 1) throw new InputError("Tệp ZIP có đặt mật khẩu. Hãy giải nén rồi chọn thư mục vừa giải nén.");
    if (method !== 0 && method !== 8) throw new InputError("Tệp ZIP dùng kiểu nén khác thường. Hãy giải nén rồi chọn thư mục vừa giải nén.");
    const nameEnd = offset + 46 + nameLength;
    const numbers = [24, 20, 42].map((field) => view.getUint32(offset + field, true));
    const [size, packedSize, start] = widenNumbers(numbers, viewOf(directory.subarray(nameEnd, nameEnd + extraLength)));
    // Windows PowerShell separates the parts of a name with backslashes.
    const name = toText(directory.subarray(offset + 46, nameEnd)).replaceAll("\\", "/");
    const member = { name, method, checksum: view.getUint32(offset + 16, true), size, packedSize, start };
    members.push({ name, size, read: () => readZipMember(file, member) });
    offset = nameEnd + extraLength + commentLength;
  }
  return members;
}

// Return the archive among the files, ignoring enclosing folders and all other files.
function findArchive(members) {
  const prefixes = new Set(members.filter(({ name }) => /(^|\/)checkpoint$/.test(name)).map(({ name }) => name.slice(0, -"checkpoint".length)));
  if (prefixes.size === 0) throw new InputError("Không thấy kho lưu trong tệp hoặc thư mục đã chọn. Hãy tải kho lưu ở trang Kiểm tra của sổ.");
  if (prefixes.size > 1) throw new InputError("Tệp hoặc thư mục đã chọn chứa nhiều kho lưu. Mỗi lần chỉ kiểm tra một kho lưu.");
  const [prefix] = prefixes;
  const files = new Map();
  for (const member of members.filter(({ name }) => name.startsWith(prefix) && !name.endsWith("/"))) {
    const path = member.name.slice(prefix.length);
    // Another program could extract the other one of the two.
    if (files.has(path)) throw new InputError(`Tệp ZIP có hai tệp trùng tên ${path}. Hãy tải lại kho lưu.`);
    files.set(path, member);
  }
  const damaged = new Set();
  return {
    damaged,
    has: (path) => files.has(path),
    list: (folder) => [...files.keys()].filter((path) => path.startsWith(`${folder}/`)).map((path) => path.slice(folder.length + 1)),
    async read(path, maxBytes, check) {
      const member = files.get(path);
      if (!member) throw new UnreadableError(`thiếu tệp ${path}`);
      if (member.size > maxBytes) throw new CheckFailure(check, `${path}: ${member.size} bytes, at most ${maxBytes}`);
      try {
        return await member.read();
      } catch {
        damaged.add(path);
        throw new UnreadableError(`tệp ${path} bị hỏng`);
      }
    },
  };
}

export async function openZip(file) {
  try {
    return findArchive(await listZipMembers(file));
  } catch (error) {
    throw error instanceof RangeError ? new InputError(DAMAGED_ZIP) : error;
  }
}

export const openFolder = (files) => findArchive(files.map((file) => ({ name: file.webkitRelativePath, size: file.size, read: () => readSlice(file, 0, file.size) })));
