// The printable report. Text from the archive is only ever inserted as text.

import { formatTime } from "../core/caveats.mjs";

const CHECK_TITLES = {
  V01: "Nội dung từng mục không bị sửa sau khi niêm phong",
  V02: "Không mục nào bị thêm, bớt hay đổi chỗ",
  V03: "Sổ được ký bằng đúng khóa có mã ghi trong biên bản",
  V04: "Có đủ chữ ký của các nhân chứng",
  V05: "Sổ tiếp nối các lần niêm phong trước",
  V06: "Chữ ký của bên gửi trên từng nội dung là hợp lệ",
  V07: "Khóa ký đã được đăng ký và còn hiệu lực khi sử dụng",
  V08: "Số thứ tự các nội dung của từng khóa ký liên tục",
  V09: "Không nội dung nào được ghi hai lần",
  V10: "Thời điểm nhận đúng trình tự, không có dấu hiệu ghi lùi",
  V11: "Sổ khớp với bản mà các bên gửi đã thấy và với mã QR được cung cấp",
  V12: "Các mục đúng cấu trúc và được gửi đến đúng sổ này",
  V18: "Sổ khớp với các biên nhận được cung cấp",
  V20: "Mỗi mục ghi đúng bộ phận xét và phiên bản quy tắc",
};
const NOTHING_TO_CHECK = { V04: "Không có danh sách nhân chứng", V05: "Bản sao không kèm theo", V11: "Sổ không có dữ liệu này", V18: "Không có biên nhận" };
const WITNESSES_NOT_COVERED = "Mã nhận dạng sổ không bao gồm nhân chứng; cần đối chiếu riêng khóa trong tệp chính sách với từng nhân chứng.";
const CHECKS_NOT_RUN = [
  "Xét lại theo quy tắc việc tiếp nhận, từ chối, chấm điểm, xếp hạng và kiểm phiếu (V13).",
  "Việc đến hạn có bị máy chủ bỏ sót hay không, ví dụ không công bố kết quả bầu (V14).",
  "Số liệu công bố trên trang có khớp với sổ hay không (V15).",
  "Bằng chứng mật mã của các cuộc bỏ phiếu kín (V16).",
  "Tài liệu kèm theo (V17) và dữ liệu cá nhân được cung cấp (V19).",
];
// The operator can seal a forged result into an intact log, so the heading itself states the limit.
const INTACT = "SỔ TOÀN VẸN; CHƯA KIỂM TRA ĐIỂM, THỨ HẠNG, KẾT QUẢ BIỂU QUYẾT";
const MAX_LISTED_RECORDS = 1000;
const SEVERITY_LABELS = { failure: "Không đạt", inconclusive: "Cần làm rõ", warning: "Lưu ý" };
const formatCount = (count) => count.toLocaleString("vi-VN");

export function element(tag, className, ...children) {
  const node = document.createElement(tag);
  if (className) node.className = className;
  node.append(...children.filter(Boolean));
  return node;
}

const paragraph = (...children) => element("p", "", ...children);
const bulletList = (items) => element("ul", "", ...items.map((item) => element("li", "", item)));
const table = (className, headings, rows) =>
  element(
    "table",
    className,
    element("thead", "", element("tr", "", ...headings.map((heading) => element("th", "", heading)))),
    element("tbody", "", ...rows.map((cells) => element("tr", "", ...cells.map((cell) => element("td", "", ...[cell].flat()))))),
  );
const factList = (facts) => element("dl", "", ...facts.filter(([, value]) => value).flatMap(([label, value]) => [element("dt", "", label), element("dd", "", value)]));

function conclusionBox(outcome, title, text) {
  const box = element("div", "conclusion", paragraph(element("strong", "", title)), paragraph(text));
  box.dataset.outcome = outcome;
  return box;
}

function conclude({ holds, fails, checks, caveats, omitted, papers, size, summary }, damaged) {
  const numbers = (verdict) => checks.filter((result) => result.verdict === verdict).map(({ check }) => check).join(", ");
  const titles = (verdict) => checks.filter((result) => result.verdict === verdict).map(({ check }) => `“${CHECK_TITLES[check]}”`).join(", ");
  const unread = papers.length ? "Nội dung các văn bản CHƯA được đối chiếu. " : "";
  const limit = `${unread}Kết luận này không xác nhận điểm, thứ hạng hay kết quả biểu quyết là đúng; xem phần V.`;
  if (fails) {
    return conclusionBox("fails", "KHÔNG ĐẠT", `${summary?.vi ?? `Bản sao không đạt yêu cầu ${titles("fails")}.`} Sai lệch thuộc nội dung kiểm tra ${numbers("fails")}. Đề nghị giữ nguyên bản sao và các biên nhận làm bằng chứng, đồng thời yêu cầu đơn vị vận hành giải trình.`);
  }
  if (damaged.size > 0) {
    return conclusionBox("inconclusive", "CHƯA ĐỦ CĂN CỨ KẾT LUẬN", `Bản sao bị hỏng, không đọc được tệp ${[...damaged].join(", ")}. Đề nghị tải lại kho lưu rồi kiểm tra lại.`);
  }
  if (!holds) {
    return conclusionBox("inconclusive", "CHƯA ĐỦ CĂN CỨ KẾT LUẬN", `${summary ? `${summary.vi} ` : ""}Chưa kết luận được nội dung kiểm tra ${numbers("not-checked")}; lý do nêu tại phần III và phần IV. Đề nghị bổ sung tài liệu còn thiếu hoặc kiểm tra đầy đủ theo phần V.`);
  }
  const passed = `Trong phạm vi các nội dung đã kiểm tra, không phát hiện sai lệch ở ${formatCount(size)} mục của sổ.`;
  return caveats.length
    ? conclusionBox("warnings", `${INTACT}; CÓ ĐIỂM CẦN LƯU Ý`, `${passed} Có ${formatCount(caveats.length + omitted)} điểm cần xác minh thêm, nêu tại phần IV. ${limit}`)
    : conclusionBox("holds", INTACT, `${passed} ${limit}`);
}

function checkRow({ check, verdict, what, position }, caveats) {
  const title = CHECK_TITLES[check];
  if (verdict === "holds") return [check, title, ["Đạt", check === "V04" && element("small", "", WITNESSES_NOT_COVERED)]];
  if (verdict === "nothing") return [check, title, ["Không kiểm tra", element("small", "", NOTHING_TO_CHECK[check])]];
  const label = element("strong", "", verdict === "fails" ? "KHÔNG ĐẠT" : "Chưa kết luận", position !== null && ` tại mục số ${position}`);
  const isExplained = caveats.some(({ en }) => en === what);
  return [check, title, [label, element("small", "", isExplained ? "Xem phần IV" : `Chi tiết kỹ thuật: ${what}`)]];
}

function caveatSection({ caveats, omitted, records, sandbox, lastArrival }) {
  const rows = caveats.map(({ position, severity, vi, subject, summary }) => [
    position === null ? "–" : String(position),
    SEVERITY_LABELS[severity],
    [summary && severity !== "warning" && summary.vi !== vi ? `${summary.vi} ${vi}` : vi, subject && element("small", "", `Có thể ảnh hưởng đến kết quả của: ${subject}`)],
  ]);
  const none = lastArrival ? "Không có." : "Chưa rà soát được, do không đọc hết sổ.";
  return [
    rows.length ? table("caveats", ["Mục số", "Mức độ", "Nội dung"], rows) : paragraph(none),
    omitted > 0 && paragraph(`Còn ${formatCount(omitted)} trường hợp cùng loại không liệt kê.`),
    records > 0 && paragraph(`Có ${formatCount(records)} nội dung do nơi khác nhập thay đơn vị. Sổ chỉ chứng minh bên nhập đã nhập gì; cần đối chiếu với các văn bản gốc nêu tại phụ lục.`),
    sandbox && paragraph("Đây là sổ thử: thời điểm nhận do bên gửi tự chọn, nên không được đối chiếu với thời điểm ký."),
  ];
}

function paperSection(papers) {
  if (papers.length === 0) return [];
  return [
    paragraph("Kết quả đối chiếu mã QR trên văn bản:"),
    bulletList(papers.map(({ name, vi }) => `${name}: ${vi}`)),
    paragraph("Muốn đối chiếu nội dung văn bản và biết kết quả nào thay đổi sau đó, cần chạy lệnh thidua report."),
  ];
}

function coverageSection(coverage) {
  if (coverage.length === 0) return [];
  const rows = coverage.map(({ name, events, with_receipt: covered, uncounted }) => [
    name,
    formatCount(events),
    [formatCount(covered), uncounted > 0 && element("small", "", `Không tính ${formatCount(uncounted)} biên nhận không kèm nội dung đã ký, vì có thể mới lấy từ máy chủ`)],
  ]);
  return [
    paragraph("Bảng dưới đây chỉ đếm các nội dung có trong sổ. Vì vậy, dù đủ biên nhận vẫn chưa loại trừ được việc một nội dung khác đã bị bỏ."),
    table("coverage", ["Cơ quan ký", "Số nội dung trong sổ", "Có biên nhận do bên gửi giữ"], rows),
  ];
}

function recordsAnnex(records) {
  if (records.length === 0) return [];
  const rows = records.slice(0, MAX_LISTED_RECORDS).map(({ position, subject, type, unit, recorder, stated, document }) => [
    String(position),
    [unit, element("small", "", subject)],
    type,
    recorder,
    stated.split("-").reverse().join("/"),
    /^[0-9a-f]{64}$/.test(document) ? ["Tệp có mã SHA-256", element("small", "", document)] : document,
  ]);
  const rest = records.length - rows.length;
  return [
    element("h2", "", "Phụ lục. Các nội dung nhập thay đơn vị"),
    table("records", ["Mục số", "Đơn vị", "Loại nội dung", "Bên nhập", "Ngày khai", "Văn bản gốc"], rows),
    ...(rest > 0 ? [paragraph(`Còn ${formatCount(rest)} mục; lệnh thidua verify --json liệt kê đầy đủ.`)] : []),
  ];
}

function reportFrame(now, sections, annex = []) {
  const signatures = element(
    "div",
    "signatures",
    paragraph("Công cụ kiểm tra nhận từ: ……………………………", element("br"), "Đã đối chiếu mã SHA-256 của công cụ:  ☐ Có  ☐ Không"),
    paragraph(element("strong", "", "NGƯỜI KIỂM TRA"), element("br"), element("em", "", "(Ký, ghi rõ họ tên, chức vụ)")),
  );
  return [
    element("h1", "", "BÁO CÁO", element("br"), element("span", "", "Kết quả kiểm tra tính toàn vẹn của Sổ thi đua")),
    element("p", "date", `Lập lúc ${formatTime(now)}`),
    ...sections.flatMap(([heading, ...content]) => [element("h2", "", heading), ...content.filter(Boolean)]),
    signatures,
    ...annex,
  ];
}

// Return the report for an archive or a policy whose keys are not those of the paper record.
export function renderOtherKeysReport({ fingerprint, source, policyName }, now) {
  const holder = policyName ? `tệp chính sách ${policyName}` : "bản sao";
  const text = `Khóa trong ${holder} không khớp mã nhận dạng sổ đã nhập: đây không phải sổ ghi trong biên bản. Mã đã nhập không có lỗi gõ. Đề nghị xem lại có dùng đúng biên bản của sổ này không; nếu đúng, yêu cầu đơn vị vận hành giải trình. Các nội dung khác không được kiểm tra.`;
  return reportFrame(now, [
    ["I. Kết luận", conclusionBox("fails", "KHÔNG ĐẠT", text)],
    ["II. Đối tượng kiểm tra", factList([["Bản sao kho lưu", source], ["Mã nhận dạng sổ đã nhập", fingerprint]])],
  ]);
}

export function renderReport(report, { fingerprint, source, damaged, policyName, receiptNames }, now) {
  const { origin, size, root, authority, firstArrival, lastArrival, refused, cosigners, confirmedReceipts } = report;
  const facts = factList([
    ["Cơ quan chủ trì", authority],
    ["Tên sổ", report.sandbox ? `${origin} (sổ thử, không có giá trị chính thức)` : origin],
    ["Mã nhận dạng sổ đã nhập", fingerprint],
    ["Bản sao kho lưu", source],
    ["Số mục trong sổ", root && `${formatCount(size)}${refused ? `, trong đó ${formatCount(refused)} mục bị từ chối` : ""}`],
    ["Thời gian ghi sổ", lastArrival && `Từ ${formatTime(firstArrival)} đến ${formatTime(lastArrival)}`],
    ["Mã xác nhận của sổ", root && `${size} · ${root.slice(0, 20).match(/.{4}/g).join(" ")}`],
    ["Tệp chính sách", policyName],
    ["Nhân chứng đã ký", cosigners.join(", ")],
    ["Biên nhận kèm theo", receiptNames.length > 0 && `${receiptNames.join(", ")}${confirmedReceipts ? ` (${formatCount(confirmedReceipts)} biên nhận khớp với sổ)` : ""}`],
  ]);
  return reportFrame(now, [
    ["I. Kết luận", conclude(report, damaged)],
    ["II. Đối tượng kiểm tra", facts],
    ["III. Kết quả từng nội dung kiểm tra", table("checks", ["Mã", "Nội dung kiểm tra", "Kết quả"], report.checks.map((result) => checkRow(result, report.caveats))), ...paperSection(report.papers)],
    ["IV. Những điểm cần lưu ý", ...caveatSection(report)],
    [
      "V. Những nội dung chưa được kiểm tra",
      paragraph("Công cụ này không thực hiện các nội dung sau. Để kiểm tra đầy đủ, đề nghị cán bộ tin học chạy lệnh thidua verify trên cùng bản sao."),
      bulletList(CHECKS_NOT_RUN),
      paragraph(
        "Riêng bản sao không cho biết máy chủ có bỏ qua hoặc ghi chậm một nội dung đã nhận, hay cắt bỏ các mục cuối sổ hay không. " +
          "Muốn phát hiện, cần biên nhận của các đơn vị hoặc chữ ký của nhân chứng. Việc kiểm tra cũng không xác nhận nội dung báo cáo của đơn vị là đúng sự thật.",
      ),
      ...coverageSection(report.coverage),
    ],
  ], recordsAnnex(report.on_behalf));
}
