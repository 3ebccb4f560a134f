// The Merkle tree of a growing log. It keeps the root of each full bundle, so that a new root costs few hashes.

import { leafHash, treeHash, WIDTH } from "./archive.mjs";
import { areEqual, joinBytes, toBase64url } from "./bytes.mjs";

const HASH_BYTES = 32;

export class GrowingTree {
  // `leaves` has all leaf hashes in one array of bytes, which a browser stores much faster than many small ones.
  constructor(leaves = new Uint8Array(), bundleRoots = []) {
    this.leaves = leaves;
    this.bundleRoots = bundleRoots;
  }

  get size() {
    return this.leaves.length / HASH_BYTES;
  }

  // Return a new tree that also has these entries.
  async extendedBy(entries) {
    const added = await Promise.all(entries.map(leafHash));
    const tree = new GrowingTree(joinBytes([this.leaves, ...added]), [...this.bundleRoots]);
    for (let index = this.bundleRoots.length; (index + 1) * WIDTH <= tree.size; index++) {
      tree.bundleRoots.push(await tree.#hashBundle(index, WIDTH));
    }
    return tree;
  }

  // Return the root of the first `size` entries, in base64url.
  async rootAt(size) {
    const full = Math.floor(size / WIDTH);
    const nodes = this.bundleRoots.slice(0, full);
    if (size % WIDTH > 0) nodes.push(await this.#hashBundle(full, size % WIDTH));
    return toBase64url(await treeHash(nodes));
  }

  // Return whether the tree's root covers each `{ position, raw }`.
  async includes(entries) {
    const bundles = new Set();
    for (const { position, raw } of entries) {
      if (!areEqual(await leafHash(raw), this.#leaf(position - 1))) return false;
      bundles.add(Math.floor((position - 1) / WIDTH));
    }
    for (const [index, root] of this.bundleRoots.entries()) {
      if (bundles.has(index) && !areEqual(await this.#hashBundle(index, WIDTH), root)) return false;
    }
    return true;
  }

  #leaf(index) {
    return this.leaves.subarray(index * HASH_BYTES, (index + 1) * HASH_BYTES);
  }

  #hashBundle(index, length) {
    return treeHash(Array.from({ length }, (_, offset) => this.#leaf(index * WIDTH + offset)));
  }
}
