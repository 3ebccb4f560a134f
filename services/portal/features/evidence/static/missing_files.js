/** The page of missing files: a chosen file is uploaded only if it is the one that the event cites. */

import { askKey, tellKey } from "./key_state.js";
import { openStoredKey } from "./keys.js";
import { linkRefusal, sentences } from "./problems.js";
import { hashOf, storeFile } from "./uploading.js";

const { origin, office, root } = document.querySelector("meta[name=thidua-log]").dataset;
const { source } = document.getElementById("uploads").dataset;
const t = (vietnamese, english) => (document.documentElement.lang === "en" ? english : vietnamese);
const inputs = document.querySelectorAll("input[data-missing]");

const statusOf = (input) => input.closest("section").querySelector("[role=status]");

function report(input, text, className = "") {
  Object.assign(statusOf(input), { textContent: text, className });
}

/** Upload a file, and return whether the store has it. */
async function upload(input, file, signer) {
  if ((await hashOf(await file.arrayBuffer())) !== input.dataset.missing) {
    const text = t(
      "Chưa tải lên: đây không phải tệp được dẫn. Hãy chọn đúng tệp gốc, chưa sửa hay lưu lại.",
      "Not uploaded: this is not the cited file. Choose the original, not an edited or newly saved copy.",
    );
    report(input, `${file.name}: ${text}`, "wrong");
    return false;
  }
  const place = { door: "", origin, unit: office, subject: input.dataset.subject };
  report(input, `${t("Đang gửi", "Sending")}…`);
  try {
    await storeFile(place, file, signer, (sent) => {
      report(input, `${t("Đang gửi", "Sending")} ${Math.round((100 * sent) / file.size)} %`);
    });
  } catch (error) {
    report(input, sentences(error), "wrong");
    linkRefusal(statusOf(input), error);
    return false;
  }
  report(input, t("✓ Đã tải lên.", "✓ Uploaded."));
  return true;
}

async function sendChosen(input) {
  const signer = await openStoredKey(root);
  const [file] = input.files;
  if (file === undefined || input.disabled) return;
  if (signer?.source !== source) {
    report(input, t("Hãy đăng nhập; tệp sẽ được gửi ngay sau đó.", "Sign in, and the file will be sent."), "wrong");
    askKey();
    return;
  }
  input.disabled = true;
  let isStored = false;
  try {
    isStored = await upload(input, file, signer);
  } finally {
    if (!isStored) {
      // A browser reports no change if the same file is chosen again.
      input.value = "";
      input.disabled = false;
    }
  }
}

for (const input of inputs) input.addEventListener("change", () => sendChosen(input));
tellKey((key) => {
  if (key !== null) inputs.forEach(sendChosen);
});
