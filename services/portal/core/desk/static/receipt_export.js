/** Saving the signed receipts and events that this browser has kept, as one file for an auditor. */

import { Refused } from "./faults.js";
import { everything, keep } from "./store.js";

const VIETNAM_OFFSET_MS = 7 * 3_600_000;
const MAX_NAMED_OFFICES = 3;
const { origin, office } = document.querySelector('meta[name="thidua-log"]').dataset;
const t = (vietnamese, english) => (document.documentElement.lang === "en" ? english : vietnamese);
const element = (tag, properties) => Object.assign(document.createElement(tag), properties);
const ofThisLog = async (store) => (await everything(store)).filter((record) => record.origin === origin);
/** Return the source of a signed event. A receipt has none. */
const sourceOf = (token) => JSON.parse(atob(token.split(".")[1].replaceAll("-", "+").replaceAll("_", "/"))).source;

function fileName(tokens) {
  const signers = tokens.map(sourceOf).filter(Boolean).map((source) => source.split("/").pop());
  const offices = [...new Set(signers.length > 0 ? signers : [office])].sort().slice(0, MAX_NAMED_OFFICES);
  const day = new Date(Date.now() + VIETNAM_OFFSET_MS).toISOString().slice(0, 10);
  return `${["bien-nhan", ...offices, day].filter(Boolean).join("-")}.jws`;
}

/** Download everything that is kept, note that it was saved on this `occasion`, and return the file's name. */
async function saveReceipts(occasion = "") {
  const records = await ofThisLog("receipts");
  // Releases up to 0.8.0 kept a recorded event only in the outbox.
  const events = (await ofThisLog("outbox")).map(({ recordedToken }) => recordedToken).filter(Boolean);
  const tokens = [...new Set([...records.map(({ token }) => token), ...events])];
  // Phones append ".txt" to the name of a text file.
  const file = new Blob([`${tokens.join("\n")}\n`], { type: "application/octet-stream" });
  const link = element("a", { href: URL.createObjectURL(file), download: fileName(tokens) });
  link.click();
  const unsaved = records.filter(({ savedOn }) => savedOn === undefined);
  await Promise.allSettled(unsaved.map((record) => keep("receipts", { ...record, savedOn: occasion })));
  return link.download;
}

/** Make the key page offer the file, or say that there is nothing to save. */
export async function offerReceipts() {
  const button = document.getElementById("save-receipts");
  button.addEventListener("click", () => saveReceipts());
  button.hidden = (await ofThisLog("receipts")).length === 0;
  document.getElementById("no-receipts").hidden = !button.hidden;
}

/** Return whether a receipt is unsaved. One saving is enough for an occasion. */
export async function hasReceiptsToOffer(occasion) {
  const records = await ofThisLog("receipts").catch((error) => {
    // A browser that blocks storage holds no receipts.
    if (error instanceof Refused) return [];
    throw error;
  });
  const hasUnsaved = records.some(({ savedOn, token }) => savedOn === undefined && !sourceOf(token));
  return hasUnsaved && !records.some(({ savedOn }) => savedOn === occasion);
}

/** Offer the file, if the page names an occasion for it. */
export async function offerUnsavedReceipts() {
  const place = document.querySelector("#receipt-offer:not([data-is-checked])");
  if (place === null) return;
  place.dataset.isChecked = "1";
  const { occasion } = place.dataset;
  if (!(await hasReceiptsToOffer(occasion))) return;
  const text = element("p", {
    textContent: t(
      "Máy này còn biên nhận chưa lưu. Biên nhận là bằng chứng đơn vị đã gửi, đã biểu quyết, kể cả khi máy chủ mất dữ liệu. Hãy lưu tệp vào hồ sơ của cơ quan, để đưa cho thanh tra khi được hỏi.",
      "This device has unsaved receipts. They prove what you sent and voted on, even if the server loses data. Keep the file with your office's records, for an auditor who asks.",
    ),
  });
  text.setAttribute("aria-live", "polite");
  const button = element("button", { type: "button", textContent: t("Lưu tệp biên nhận", "Save the receipts") });
  button.addEventListener("click", async () => {
    const name = await saveReceipts(occasion);
    text.textContent = t(`Hãy tìm tệp ${name} trong mục Tải xuống và chuyển cho văn thư lưu giữ.`, `Find ${name} in your downloads, and pass it to your office's clerk.`);
  });
  place.className = "notice info";
  place.append(text, button);
}
