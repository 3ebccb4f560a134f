// Encrypts and decrypts with the trustee's library: one JSON object a line in, one a line out, with bytes in hexadecimal.
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";

const { chacha20poly1305 } = await import(pathToFileURL(`${process.argv[2]}/chacha.js`));
const bytes = (hex) => Uint8Array.from(Buffer.from(hex, "hex"));

for await (const line of createInterface({ input: process.stdin })) {
  const { ask, key, nonce, extra, text } = JSON.parse(line);
  let answer;
  try {
    answer = { text: Buffer.from(chacha20poly1305(bytes(key), bytes(nonce), bytes(extra))[ask](bytes(text))).toString("hex") };
  } catch (error) {
    answer = { error: error.message };
  }
  process.stdout.write(`${JSON.stringify(answer)}\n`);
}
