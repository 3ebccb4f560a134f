// The archive's files (C2SP tlog-tiles) and its Merkle tree (RFC 6962).
//
// An `archive` is any object with has(path), list(folder) and read(path, maxBytes, check).

import { toText } from "./bytes.mjs";
import { CheckFailure, TruncatedError } from "./errors.mjs";
import { MAX_NOTE_BYTES, parseCheckpoint } from "./notes.mjs";
import { gunzip, sha256 } from "./platform.mjs";

export const WIDTH = 256;
const MAX_ENTRY_BYTES = 65535;
const MAX_PACK_BYTES = 1024 * (512 + MAX_NOTE_BYTES) + 1024;
const LEAF = Uint8Array.of(0);
const NODE = Uint8Array.of(1);

export const leafHash = (entry) => sha256(LEAF, entry);
const nodeHash = (left, right) => sha256(NODE, left, right);

// Return the Merkle tree hash, following RFC 6962 section 2.1 literally.
export async function treeHash(leaves, from = 0, to = leaves.length) {
  if (to === from) return sha256();
  if (to - from === 1) return leaves[from];
  let middle = 1;
  while (middle * 2 < to - from) middle *= 2;
  return nodeHash(await treeHash(leaves, from, from + middle), await treeHash(leaves, from + middle, to));
}

// Return the root hashes of the log at the given sizes, by size. Each leaf is hashed once.
export async function rootsAtSizes(leaves, sizes) {
  const roots = new Map();
  const subtrees = []; // The complete subtrees so far, largest first.
  let taken = 0;
  for (const size of [...new Set(sizes)].sort((a, b) => a - b)) {
    for (; taken < size; taken++) {
      let tree = { width: 1, root: leaves[taken] };
      while (subtrees.at(-1)?.width === tree.width) tree = { width: tree.width * 2, root: await nodeHash(subtrees.pop().root, tree.root) };
      subtrees.push(tree);
    }
    let root = subtrees.at(-1)?.root ?? (await treeHash([]));
    for (let index = subtrees.length - 2; index >= 0; index--) root = await nodeHash(subtrees[index].root, root);
    roots.set(size, root);
  }
  return roots;
}

function indexPath(index) {
  let path = String(index % 1000).padStart(3, "0");
  for (let rest = Math.floor(index / 1000); rest > 0; rest = Math.floor(rest / 1000)) {
    path = `x${String(rest % 1000).padStart(3, "0")}/${path}`;
  }
  return path;
}

// Read the full tile if it exists, or else the partial one of this width. Return its path, content and item count.
async function readTile(archive, kind, index, width, maxBytes) {
  const full = `tile/${kind}/${indexPath(index)}`;
  const isFull = width === WIDTH || archive.has(full);
  const path = isFull ? full : `${full}.p/${width}`;
  return [path, await archive.read(path, maxBytes, kind === "entries" ? "V01" : "V02"), isFull ? WIDTH : width];
}

export async function readHashTile(archive, level, index, width) {
  const [where, bytes, count] = await readTile(archive, level, index, width, WIDTH * 32);
  if (bytes.length < count * 32) throw new TruncatedError(where);
  if (bytes.length > count * 32) throw new CheckFailure("V02", `${where}: more than ${count} hashes`);
  return [where, bytes.subarray(0, width * 32)];
}

export async function readBundle(archive, index, width) {
  const [where, bytes, count] = await readTile(archive, "entries", index, width, WIDTH * (2 + MAX_ENTRY_BYTES));
  const entries = [];
  let offset = 0;
  while (entries.length < count) {
    const end = offset + 2 > bytes.length ? Infinity : offset + 2 + bytes[offset] * 256 + bytes[offset + 1];
    if (end > bytes.length) throw new TruncatedError(where, entries);
    entries.push(bytes.subarray(offset + 2, end));
    offset = end;
  }
  if (offset !== bytes.length) throw new CheckFailure("V01", `${where}: more than ${count} entries`);
  return entries.slice(0, width);
}

export async function readCheckpoint(archive, path, check) {
  return parseCheckpoint(await archive.read(path, MAX_NOTE_BYTES, check), path, check);
}

// Read a pack: a .tar.gz of older checkpoints under their original file names.
async function readPack(archive, path) {
  const packed = await archive.read(path, MAX_PACK_BYTES, "V05");
  let tar;
  try {
    tar = gunzip(packed, MAX_PACK_BYTES, path);
  } catch (error) {
    throw error instanceof TruncatedError ? error : new CheckFailure("V05", `${path}: no gzip`);
  }
  const files = [];
  for (let offset = 0; tar[offset]; ) {
    const name = toText(tar.subarray(offset, offset + 12));
    const size = parseInt(toText(tar.subarray(offset + 124, offset + 135)), 8);
    if (!/^[0-9]{12}$/.test(name) || !(size >= 0) || tar[offset + 12] !== 0 || offset + 512 + size > tar.length) {
      throw new CheckFailure("V05", `${path}: no pack of checkpoints`);
    }
    files.push([name, tar.subarray(offset + 512, offset + 512 + size)]);
    offset += 512 + Math.ceil(size / 512) * 512;
  }
  return files;
}

// Yield every stored checkpoint with its file name.
export async function* readStoredCheckpoints(archive) {
  for (const file of archive.list("checkpoints")) {
    const path = `checkpoints/${file}`;
    if (/^[0-9]+$/.test(file)) yield [file, await readCheckpoint(archive, path, "V05")];
    if (/^[0-9]+\.tar\.gz$/.test(file)) {
      for (const [name, bytes] of await readPack(archive, path)) yield [name, parseCheckpoint(bytes, `${path} ${name}`, "V05")];
    }
  }
}
