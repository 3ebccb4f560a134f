/**
 * A QR code encoder (ISO/IEC 18004) for links that must not leave the browser.
 *
 * It supports byte mode at error correction level M, up to version 10 (213 bytes).
 */

/** For each version: all codewords, blocks, error correction codewords per block, and alignment pattern centres. */
const VERSIONS = [
  [26, 1, 10, []], [44, 1, 16, [6, 18]], [70, 1, 26, [6, 22]], [100, 2, 18, [6, 26]], [134, 2, 24, [6, 30]],
  [172, 4, 16, [6, 34]], [196, 4, 18, [6, 22, 38]], [242, 4, 22, [6, 24, 42]], [292, 5, 22, [6, 26, 46]], [346, 5, 26, [6, 28, 50]],
].map(([total, blocks, checks, centres], index) => ({ version: index + 1, blocks, checks, centres, capacity: total - blocks * checks }));
/** The format information of level M with mask 0. The links are mostly random, so no other mask would read better. */
const FORMAT = 0x5412;
const QUIET_ZONE = 4;
const SVG = "http://www.w3.org/2000/svg";

const binary = (value, width) => value.toString(2).padStart(width, "0");
const lengthBits = (version) => (version < 10 ? 8 : 16);

/** Multiply in GF(256) modulo x^8 + x^4 + x^3 + x^2 + 1. */
function multiply(first, second) {
  let product = 0;
  for (let a = first, b = second; b > 0; b >>= 1, a = a & 0x80 ? (a << 1) ^ 0x11d : a << 1) if (b & 1) product ^= a;
  return product;
}

/** Return the `count` Reed-Solomon codewords of a block. */
function errorCorrection(block, count) {
  let generator = [1];
  for (let root = 1; generator.length <= count; root = multiply(root, 2)) {
    const previous = generator;
    generator = [...previous, 0].map((term, index) => term ^ multiply(previous[index - 1] ?? 0, root));
  }
  const remainder = [...block, ...Array(count).fill(0)];
  for (let start = 0; start < block.length; start += 1) {
    const factor = remainder[start];
    generator.forEach((term, index) => { remainder[start + index] ^= multiply(term, factor); });
  }
  return remainder.slice(block.length);
}

const interleave = (blocks) => blocks.at(-1).flatMap((_, index) => blocks.flatMap((block) => block.slice(index, index + 1)));

/** Return the symbol's data and error correction codewords as a string of bits. */
function encode(bytes, { version, blocks, checks, capacity }) {
  const bits = `0100${binary(bytes.length, lengthBits(version))}${Array.from(bytes, (byte) => binary(byte, 8)).join("")}0000`;
  const data = bits.match(/.{8}/g).map((byte) => parseInt(byte, 2));
  for (let index = 0; data.length < capacity; index += 1) data.push(index % 2 ? 0x11 : 0xec);
  const split = [];
  for (let left = blocks; left > 0; left -= 1) split.push(data.splice(0, Math.floor(data.length / left)));
  const codewords = [...interleave(split), ...interleave(split.map((block) => errorCorrection(block, checks)))];
  return codewords.map((codeword) => binary(codeword, 8)).join("");
}

/** Return a symbol with its function patterns drawn and every other module null. */
function functionPatterns({ version, centres }) {
  const size = 17 + 4 * version;
  const last = size - 1;
  const modules = Array.from({ length: size }, () => Array(size).fill(null));
  const rings = (row, column, pattern) => {
    const radius = pattern.length - 1;
    for (let y = Math.max(0, row - radius); y <= Math.min(last, row + radius); y += 1) {
      for (let x = Math.max(0, column - radius); x <= Math.min(last, column + radius); x += 1) {
        modules[y][x] = pattern[Math.max(Math.abs(y - row), Math.abs(x - column))];
      }
    }
  };
  for (const [row, column] of [[3, 3], [3, last - 3], [last - 3, 3]]) rings(row, column, [1, 1, 0, 1, 0]);
  for (const row of centres) for (const column of centres) if (modules[row][column] === null) rings(row, column, [1, 0, 1]);
  for (let index = 8; index < size - 8; index += 1) modules[6][index] = modules[index][6] = (index + 1) % 2;
  for (let index = 0; index < 15; index += 1) {
    const bit = (FORMAT >> index) & 1;
    modules[index < 6 ? index : index < 8 ? index + 1 : size - 15 + index][8] = bit;
    modules[8][index < 8 ? last - index : index === 8 ? 7 : 14 - index] = bit;
  }
  modules[size - 8][8] = 1;
  if (version >= 7) {
    let check = version << 12;
    for (let shift = 5; shift >= 0; shift -= 1) if (check & (1 << (shift + 12))) check ^= 0x1f25 << shift;
    for (let index = 0; index < 18; index += 1) {
      const [near, far] = [Math.floor(index / 3), size - 11 + (index % 3)];
      modules[near][far] = modules[far][near] = (((version << 12) | check) >> index) & 1;
    }
  }
  return modules;
}

/** Return the QR code of a text as rows of 1 (dark) and 0, or null if the text is too long. */
export function qrModules(text) {
  const bytes = new TextEncoder().encode(text);
  const layout = VERSIONS.find(({ version, capacity }) => bytes.length + 1 + lengthBits(version) / 8 <= capacity);
  if (layout === undefined) return null;
  const bits = encode(bytes, layout);
  const modules = functionPatterns(layout);
  const size = modules.length;
  let next = 0;
  // Data runs up and down in pairs of columns from the right, skipping the timing pattern in column 6.
  for (let right = size - 1, isUpward = true; right > 0; right -= right === 8 ? 3 : 2, isUpward = !isUpward) {
    for (let step = 0; step < size; step += 1) {
      const row = isUpward ? size - 1 - step : step;
      for (const column of [right, right - 1]) {
        if (modules[row][column] !== null) continue;
        modules[row][column] = Number(bits[next] ?? 0) ^ ((row + column + 1) % 2);
        next += 1;
      }
    }
  }
  return modules;
}

/** Draw the QR code of a text into an empty SVG element, or remove the element if the text is too long. */
export function drawQrCode(svg, text) {
  const modules = qrModules(text);
  if (modules === null) return svg.remove();
  const side = modules.length + 2 * QUIET_ZONE;
  const path = document.createElementNS(SVG, "path");
  path.setAttribute("d", modules.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : ""))).join(""));
  svg.setAttribute("viewBox", `${-QUIET_ZONE} ${-QUIET_ZONE} ${side} ${side}`);
  return svg.append(path);
}
