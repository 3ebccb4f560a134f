// DEFLATE (RFC 1951) and gzip (RFC 1952) decompression, because iOS has DecompressionStream only from 16.4.

import { viewOf } from "../core/bytes.mjs";
import { TruncatedError } from "../core/errors.mjs";

const CODE_LENGTH_ORDER = [16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15];
const END_OF_BLOCK = 256;
const CRC_TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let sum = byte;
  for (let bit = 0; bit < 8; bit++) sum = sum & 1 ? (sum >>> 1) ^ 0xedb88320 : sum >>> 1;
  return sum;
});

export function crc32(bytes) {
  let sum = 0xffffffff;
  for (const byte of bytes) sum = CRC_TABLE[(sum ^ byte) & 0xff] ^ (sum >>> 8);
  return (sum ^ 0xffffffff) >>> 0;
}

// Return a canonical Huffman code as the list of symbols for each code length.
function huffmanCode(lengths) {
  const symbolsByLength = Array.from({ length: 16 }, () => []);
  lengths.forEach((length, symbol) => symbolsByLength[length].push(symbol));
  return symbolsByLength;
}

const FIXED_CODES = [
  huffmanCode([[144, 8], [112, 9], [24, 7], [8, 8]].flatMap(([count, length]) => Array(count).fill(length))),
  huffmanCode(Array(30).fill(5)),
];

class Inflater {
  bitOffset = 0;
  length = 0;
  output = new Uint8Array(4096);

  constructor(input, maxLength, where) {
    Object.assign(this, { input, maxLength, where });
  }

  readBit() {
    const byte = this.input[this.bitOffset >>> 3];
    if (byte === undefined) throw new TruncatedError(this.where);
    return (byte >> (this.bitOffset++ & 7)) & 1;
  }

  readBits(count) {
    let value = 0;
    for (let bit = 0; bit < count; bit++) value |= this.readBit() << bit;
    return value;
  }

  readSymbol(code) {
    let rank = 0; // The bits read so far, minus the first code of their length.
    for (let length = 1; length < 16; length++) {
      rank = rank * 2 + this.readBit();
      if (rank < code[length].length) return code[length][rank];
      rank -= code[length].length;
    }
    throw new Error("an invalid code");
  }

  write(byte) {
    if (this.length === this.maxLength) throw new Error("more bytes than allowed");
    if (this.length === this.output.length) {
      const larger = new Uint8Array(this.length * 2);
      larger.set(this.output);
      this.output = larger;
    }
    this.output[this.length++] = byte;
  }

  readStoredBlock() {
    this.bitOffset = Math.ceil(this.bitOffset / 8) * 8;
    const length = this.readBits(16);
    if ((length ^ this.readBits(16)) !== 0xffff) throw new Error("an invalid block length");
    for (let index = 0; index < length; index++) this.write(this.readBits(8));
  }

  readDynamicCodes() {
    const [literals, distances, count] = [this.readBits(5) + 257, this.readBits(5) + 1, this.readBits(4) + 4];
    const lengthsOfLengths = Array(19).fill(0);
    for (const symbol of CODE_LENGTH_ORDER.slice(0, count)) lengthsOfLengths[symbol] = this.readBits(3);
    const code = huffmanCode(lengthsOfLengths);
    const lengths = [];
    while (lengths.length < literals + distances) {
      const symbol = this.readSymbol(code);
      if (symbol < 16) lengths.push(symbol);
      else if (symbol === 16) lengths.push(...Array(3 + this.readBits(2)).fill(lengths.at(-1)));
      else lengths.push(...Array(symbol === 17 ? 3 + this.readBits(3) : 11 + this.readBits(7)).fill(0));
    }
    return [huffmanCode(lengths.slice(0, literals)), huffmanCode(lengths.slice(literals))];
  }

  // Decode a length or a distance. After the first symbols, each `group` of symbols has one more extra bit.
  readNumber(symbol, group) {
    const extraBits = Math.floor(symbol / group) - 1;
    return extraBits <= 0 ? symbol : ((group + (symbol % group)) << extraBits) + this.readBits(extraBits);
  }

  readCompressedBlock([literals, distances]) {
    for (let symbol = this.readSymbol(literals); symbol !== END_OF_BLOCK; symbol = this.readSymbol(literals)) {
      if (symbol < END_OF_BLOCK) {
        this.write(symbol);
        continue;
      }
      const length = symbol === 285 ? 258 : 3 + this.readNumber(symbol - 257, 4);
      const distance = 1 + this.readNumber(this.readSymbol(distances), 2);
      if (distance > this.length) throw new Error("an invalid distance");
      for (let index = 0; index < length; index++) this.write(this.output[this.length - distance]);
    }
  }
}

// Return the decompressed bytes and the number of input bytes that they took.
export function inflate(input, maxLength, where) {
  const inflater = new Inflater(input, maxLength, where);
  for (let isLast = false; !isLast; ) {
    isLast = inflater.readBit() === 1;
    const kind = inflater.readBits(2);
    if (kind === 3) throw new Error("an invalid block");
    if (kind === 0) inflater.readStoredBlock();
    else inflater.readCompressedBlock(kind === 1 ? FIXED_CODES : inflater.readDynamicCodes());
  }
  return { bytes: inflater.output.slice(0, inflater.length), used: Math.ceil(inflater.bitOffset / 8) };
}

// Decompress a pack. The server writes no optional gzip fields.
export function gunzip(packed, maxLength, where) {
  if (packed.length < 10) throw new TruncatedError(where);
  if (viewOf(packed).getUint32(0) !== 0x1f8b0800) throw new Error("no gzip header");
  const { bytes, used } = inflate(packed.subarray(10), maxLength, where);
  const trailer = packed.subarray(10 + used);
  if (trailer.length < 8) throw new TruncatedError(where);
  if (trailer.length > 8 || viewOf(trailer).getUint32(0, true) !== crc32(bytes)) throw new Error("a wrong checksum");
  return bytes;
}
