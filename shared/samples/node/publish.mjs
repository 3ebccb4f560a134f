// Gửi một sự kiện đã ký lên cổng tiếp nhận bằng Node.js 26, không cần gói nào. / Publish one signed event using only Node.js 26.
//
//     node publish.mjs TYPE SUBJECT DATA.json [ID]
//
// THIDUA_URL, THIDUA_ORIGIN, THIDUA_KEY (PEM), THIDUA_KID, THIDUA_SOURCE, THIDUA_DOOR_KEY (PEM): docs/integrate/other-languages.md.
// Kết thúc / exit: 0 đã ghi / recorded, 3 bị từ chối / refused, 1 chưa có kết quả / no result.
// Nếu chưa rõ kết quả, mẫu in lệnh gửi lại với cùng ID. / If the outcome is unknown, it prints the command that repeats the ID.
// Mẫu này không tự chống gửi trùng, không thử lại khi tiến trình khác dùng cùng khóa, không chuẩn hóa chữ về NFC.
// It does not recognise a repeated run, retry when another worker uses the key, or normalise text to NFC.
import { createHash, createPublicKey, randomUUID, sign, verify } from "node:crypto";
import { readFileSync } from "node:fs";

const { THIDUA_URL, THIDUA_ORIGIN, THIDUA_KEY, THIDUA_KID, THIDUA_SOURCE, THIDUA_DOOR_KEY } = process.env;
// Report an unreadable or invalid file in one line.
process.on("uncaughtException", (fault) => {
  console.error(`LỖI / error: ${fault.message}`);
  process.exit(1);
});
if (![5, 6].includes(process.argv.length)) throw new Error("Cách dùng / usage: publish.mjs TYPE SUBJECT DATA.json [ID]");
const needed = { THIDUA_URL, THIDUA_ORIGIN, THIDUA_KEY, THIDUA_KID, THIDUA_SOURCE, THIDUA_DOOR_KEY };
const missing = Object.keys(needed).filter((name) => !needed[name]);
if (missing.length) throw new Error(`CHƯA ĐẶT / not set: ${missing.join(", ")}`);
const [type, subject, file, id = randomUUID()] = process.argv.slice(2);
const service = type.split(".")[1];
// The log records each ID of a source once, so a repeat with the same ID is harmless.
const isIdGiven = process.argv.length === 6;
let mayBeRecorded = isIdGiven;

const b64u = (raw) => Buffer.from(raw).toString("base64url");
const sha256u = (raw) => createHash("sha256").update(raw).digest("base64url");
const unjson = (part) => JSON.parse(Buffer.from(part, "base64url"));

// Send a request and return the response body, even for an error: it explains the fix in Vietnamese.
async function ask(path, options = {}) {
  // A members-only site asks for a session, and a public one ignores it.
  const session = signed({ aud: THIDUA_ORIGIN, exp: Math.floor(Date.now() / 1000) + 600 }, "thidua-session+jws");
  const headers = { ...options.headers, "Thidua-Access": session.jws };
  try {
    return await (await fetch(THIDUA_URL.replace(/\/$/, "") + path, { ...options, headers, redirect: "manual" })).text();
  } catch (error) {
    noResult(`KHÔNG NỐI ĐƯỢC cổng tiếp nhận ${THIDUA_URL}: ${error.cause ?? error}`);
  }
}

// A gateway may answer in the door's place, with any text.
async function answer(path, options) {
  const text = await ask(path, options);
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}

function noResult(reason) {
  console.log(reason);
  if (mayBeRecorded) {
    console.log("Sự kiện CÓ THỂ ĐÃ ĐƯỢC GHI. Lệnh sau gửi lại mà không ghi hai lần; nếu bị từ chối vì trùng ID thì lần trước đã vào sổ.");
    console.log("The event MAY HAVE BEEN RECORDED. This command never records it twice; a refusal for its ID means that it was logged before:");
    console.log(["node", ...process.argv.slice(1, 5), id].map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(" "));
  }
  process.exit(1);
}

// Only the door's own final refusal shows that nothing was written, and it says nothing about an earlier run.
function notDecided(told) {
  if (told.type !== `/v1/refusals/${told.code}`) noResult(`CHƯA CÓ KẾT QUẢ của cổng tiếp nhận / no result from the door ${THIDUA_URL}`);
  const reason = `${told.title_vi}. ${told.detail_vi}\nCách sửa: ${told.fix_vi}`;
  if (isIdGiven || (mayBeRecorded && told.retryable)) noResult(`CHƯA CÓ KẾT QUẢ: ${reason}`);
  console.log(`CHƯA VÀO SỔ: ${reason}`);
  process.exit(1);
}

// Sign with ES256: r and s as 32 bytes each ("ieee-p1363"). Only the smaller of s and n - s is accepted.
function es256(input) {
  const n = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
  const raw = sign("sha256", input, { key: readFileSync(THIDUA_KEY), dsaEncoding: "ieee-p1363" });
  const s = BigInt("0x" + raw.toString("hex", 32));
  const low = (s > n / 2n ? n - s : s).toString(16).padStart(64, "0");
  return Buffer.concat([raw.subarray(0, 32), Buffer.from(low, "hex")]);
}

// Sign an event or a session; return the compact JWS and its hash.
function signed(content, typ) {
  const input = `${b64u(JSON.stringify({ alg: "ES256", kid: THIDUA_KID, typ }))}.${b64u(JSON.stringify(content))}`;
  return { jws: `${input}.${b64u(es256(Buffer.from(input)))}`, hash: sha256u(input) };
}

// Check that the server's signed receipt matches the response.
async function receiptHolds(told, hash) {
  const token = await ask(`/v1/receipts/${hash}?signed=true`);
  if (!/^[\w-]+\.[\w-]+\.[\w-]+$/.test(token)) noResult("CHƯA LẤY ĐƯỢC biên nhận / the receipt could not be fetched");
  const [header, payload, signature] = token.split(".");
  const key = createPublicKey(readFileSync(THIDUA_DOOR_KEY));
  if (key.asymmetricKeyType !== "ed25519") {
    console.error("CHƯA KIỂM ĐƯỢC biên nhận: mẫu này chỉ kiểm khóa cổng Ed25519; hãy dùng thidua receipt check");
    process.exit(1);
  }
  if (!verify(null, Buffer.from(`${header}.${payload}`), key, Buffer.from(signature, "base64url"))) return false;
  const receipt = unjson(payload);
  const wanted = { ...told, hash, origin: THIDUA_ORIGIN };
  const members = ["hash", "origin", "position", "entry_hash", "outcome"];
  return unjson(header).typ === "thidua-receipt+jws" && told.hash === hash && members.every((name) => receipt[name] === wanted[name]);
}

const asked = await answer(`/v1/keys/${THIDUA_KID}/head?service=${service}`);
const head = asked.heads?.[service] ?? notDecided(asked);
const event = {
  specversion: "1.0",
  id,
  source: THIDUA_SOURCE,
  type,
  subject,
  time: new Date().toISOString(),
  datacontenttype: "application/json",
  aud: THIDUA_ORIGIN,
  seq: head.seq + 1,
  prev: head.hash ?? sha256u(""),
  data: JSON.parse(readFileSync(file, "utf8")),
};
const { jws: body, hash } = signed(event, "thidua-event+jws");
const headers = { "Content-Type": "application/jose", Prefer: "wait=10" };
mayBeRecorded = true;
const told = await answer("/v1/events", { method: "POST", headers, body });

if (told.position === undefined) notDecided(told);
if (told.outcome === "recorded") console.log(`ĐÃ GHI NHẬN tại vị trí ${told.position}, lúc ${told.rx}.`);
else console.log(`BỊ TỪ CHỐI tại vị trí ${told.position}: ${told.title_vi}. ${told.detail_vi}\nCách sửa: ${told.fix_vi}`);
if (!(await receiptHolds(told, hash))) {
  console.error("BIÊN NHẬN KHÔNG ĐÚNG: hãy báo người vận hành");
  process.exit(1);
}
console.log(`Biên nhận đúng, có chữ ký của cổng: ${hash}`);
process.exitCode = told.outcome === "recorded" ? 0 : 3;
