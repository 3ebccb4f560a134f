/** A warning at the top of every desk page if this browser cannot sign or save, so that the user learns it before typing. */

import { browserWarning } from "./environment.js";

const PROBE = "thidua/probe";

function storageWarning() {
  try {
    localStorage.setItem(PROBE, "1");
    localStorage.removeItem(PROBE);
    return null;
  } catch {
    return [
      "Trình duyệt không cho trang lưu dữ liệu nên không giữ được khóa và bản nháp. Hãy mở trang ở cửa sổ thường và cho phép lưu dữ liệu trước khi nhập.",
      "This browser does not let the page store keys or drafts. Open it in a normal window and allow site data before you type.",
    ];
  }
}

const warning = browserWarning() ?? storageWarning();
if (warning !== null) {
  const textContent = warning[document.documentElement.lang === "en" ? 1 : 0];
  const notice = Object.assign(document.createElement("p"), { id: "browser-warning", className: "notice warning", textContent });
  notice.setAttribute("role", "alert");
  document.querySelector("main").prepend(notice);
}
