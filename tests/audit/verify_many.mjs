// The JavaScript verifier for tests that verify many archives, where starting Node.js would take most of the time.
// Each line of input is JSON with a folder, a policy and receipts. Each line of output is the report.

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";

import { verifyArchive } from "../../shared/verifiers/core/checks.mjs";
import { parsePolicy } from "../../shared/verifiers/core/policy.mjs";

for await (const line of createInterface({ input: process.stdin })) {
  const { folder, policy, receipts } = JSON.parse(line);
  const archive = {
    has: (path) => existsSync(join(folder, path)),
    list: (path) => (existsSync(join(folder, path)) ? readdirSync(join(folder, path)) : []),
    read: (path) => readFileSync(join(folder, path)),
  };
  const files = receipts ? [{ name: "receipts.jws", read: () => receipts }] : [];
  console.log(JSON.stringify(await verifyArchive({ archive, loadPolicy: () => parsePolicy(policy), receipts: files })));
}
