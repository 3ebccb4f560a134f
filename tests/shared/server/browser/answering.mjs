// Answers what a test asks of the shared modules: one JSON object a line in, one a line out.
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";

const folder = pathToFileURL(`${process.argv[2]}/`);
const load = (name) => import(new URL(name, folder));
const [faults, pkcs8, signing] = await Promise.all(["faults.js", "pkcs8.js", "signing.js"].map(load));
const [codes, p256] = await Promise.all(["sign_in_code.js", "p256.js"].map(load));

const ANSWERS = {
  parse({ text }) {
    const secret = codes.parseCode(text);
    return { secret: Buffer.from(secret).toString("hex"), code: codes.formatCode(secret) };
  },
  async derive({ code, root }) {
    return Promise.all((await codes.deriveKeys(code, root)).map(async (signer) => {
      const { token } = await signing.signDocument({ ...signer, kid: "LCA/1" }, "thidua-event+jws", {});
      return { spki: signer.spki, extractable: signer.key.extractable, token };
    }));
  },
  point: ({ scalar }) => Object.values(p256.publicPoint(BigInt(scalar))).map(String),
  async make({ passphrase }) {
    const { raw, spki } = await signing.makeKey();
    return { pem: await pkcs8.sealKeyFile(raw, passphrase), spki };
  },
  async open({ pem, passphrase }) {
    return { spki: await signing.publicHalfOf(await pkcs8.readKeyFile(pem, passphrase)) };
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const { ask, ...given } = JSON.parse(line);
  let told;
  try {
    told = await ANSWERS[ask](given);
  } catch (error) {
    if (!(error instanceof faults.Fault)) throw error;
    told = { fault: { path: error.path, expected: error.expected, given: error.given } };
  }
  process.stdout.write(`${JSON.stringify(told)}\n`);
}
