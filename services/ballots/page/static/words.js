/** The voting page's Vietnamese and English messages, and DOM helpers that display them. */

/** Return the element with the given id. */
export const at = (id) => document.getElementById(id);

/** Create an element with the given attributes and child nodes or text. */
export function made(tag, attributes = {}, ...inside) {
  const node = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...inside.flat());
  return node;
}

export const isEnglish = new URLSearchParams(location.search).get("lang") === "en";

/** Return the text in the language that the page's address chooses. */
export function inLanguage(vi, en) {
  if (isEnglish) return en;
  return vi;
}

/** Put the page's fixed texts into the chosen language, and link to the other one. */
export function translatePage() {
  document.documentElement.lang = inLanguage("vi", "en");
  for (const node of document.querySelectorAll("[data-en]")) node.textContent = inLanguage(node.textContent, node.dataset.en);
  const lang = inLanguage("en", "vi");
  Object.assign(at("language"), { lang, href: addressWith({ lang }), textContent: inLanguage("English", "Tiếng Việt") });
  at("all").search = inLanguage("", "lang=en");
}

/** Return this page's address with other values for some parameters. */
export const addressWith = (changes) => `/bo-phieu?${new URLSearchParams({ ...Object.fromEntries(new URLSearchParams(location.search)), ...changes })}`;

/** Return the address of one of the site's other pages, in the chosen language. */
export const sitePage = (path) => inLanguage(path, `/en${path}`);

/** Replace an element's content with a message, or clear it if none is given. */
export function tell(node, vi = "", en = "") {
  node.textContent = inLanguage(vi, en);
}

/** Format a date and time in Vietnam's time zone. */
export function moment(date) {
  const how = { timeZone: "Asia/Ho_Chi_Minh", hour: "2-digit", minute: "2-digit", day: "2-digit", month: "2-digit", year: "numeric" };
  return `${new Intl.DateTimeFormat(inLanguage("vi-VN", "en-GB"), how).format(date)} (${inLanguage("giờ Việt Nam", "Vietnam time")})`;
}

const BASES = {
  members: ["tổng số đơn vị thành viên", "all members"],
  present: ["số đơn vị có mặt", "those present"],
  ballots: ["số phiếu thu về", "the ballots cast"],
  valid: ["số phiếu hợp lệ", "the valid ballots"],
};

/** Describe the election's pass threshold and how a unit that does not vote is counted. */
export function decision({ base, num, den, op }) {
  const [vi, en] = BASES[base];
  const from = op === ">=" ? ["ít nhất", "at least"] : ["trên", "more than"];
  const absent = base === "members"
    ? [" Đơn vị không bỏ phiếu tính như không đồng ý.", " A unit that does not vote counts as disagreeing."]
    : ["", ""];
  return [`Đạt khi được ${from[0]} ${num}/${den} ${vi}.${absent[0]}`, `Passes with ${from[1]} ${num}/${den} of ${en}.${absent[1]}`];
}

/** Describe how many trustees of each group are needed to decrypt the tally. */
export function holders(groups) {
  const parts = groups.map(({ enough, of }) => `${enough}/${of}`);
  return [`Tổng số chỉ mở được khi đủ người giữ khóa của mọi nhóm: ${parts.join(", ")}.`, `Decrypting the totals requires enough trustees from every group: ${parts.join(", ")}.`];
}

/** Error messages for an invalid voting code, key file or tracker. */
export const WRONG = {
  credential: [
    "Mã phiếu gõ chưa đúng: cần đủ 15 ký tự, đúng cả chữ hoa và chữ thường.",
    "The code is mistyped: it must have 15 characters, and capitals matter.",
  ],
  stranger: ["Mã phiếu này không có trong danh sách cử tri của cuộc bỏ phiếu.", "This code is not on the roll of this ballot."],
  twice: [
    "Đơn vị đã bỏ phiếu; theo quy chế phiếu không được thay.",
    "The unit has voted, and by the rulebook its vote cannot be replaced.",
  ],
  noKey: ["Hãy nhập mã đăng nhập, hoặc chọn tệp khóa của đơn vị.", "Enter your sign-in code, or choose your unit's key file."],
  signInCode: ["Mã đăng nhập gồm 8 nhóm, mỗi nhóm 6 chữ số; đó không phải mã phiếu.", "A sign-in code has 8 groups of 6 digits; it is not the voting code."],
  signInGroup: (number) => [`Nhóm thứ ${number} của mã đăng nhập bị gõ sai.`, `Group ${number} of the sign-in code is mistyped.`],
  signInUnknown: ["Mã đăng nhập này không có khóa ký còn hiệu lực của đơn vị nào trong danh sách.", "This sign-in code has no valid signing key of a unit on the voter roll."],
  whichUnit: ["Anh chị ký cho nhiều đơn vị. Hãy chọn một.", "You sign for several units. Choose one."],
  passphrase: ["Sai câu mật khẩu của tệp khóa. Hãy gõ lại.", "Wrong passphrase for this key file. Type it again."],
  key: [
    "Tệp không phải khóa ký (PKCS #8 PEM) của một đơn vị trong danh sách.",
    "The file is not the registered key (PKCS #8 in PEM) of a unit on the voter roll.",
  ],
  tracker: [
    "Mã tra cứu chưa đúng dạng: cần đủ 43 ký tự A–Z a–z 0–9 + /.",
    "The tracker is not valid: it must have 43 characters from A–Z a–z 0–9 + /.",
  ],
  notYours: [
    "Khóa ký không phải của đơn vị đã bỏ phiếu này; chỉ đơn vị đó xác nhận được.",
    "The key does not belong to the unit that cast this vote; only that unit can confirm it.",
  ],
  otherUnit: ["Khóa ký và mã phiếu là của hai đơn vị khác nhau.", "The key and the code belong to two different units."],
};

/** Messages for errors that stop voting. */
export const CLOSED = ["Hòm phiếu đã đóng; không nhận thêm phiếu.", "The ballot box is closed; no more votes are accepted."];
export const UNREGISTERED = [
  "Đơn vị không bỏ phiếu được ở cuộc này vì chưa đăng ký trước khi mở hòm. Hội nghị không chờ phiếu của đơn vị. Nếu có vòng sau, đơn vị đăng ký được cho vòng đó.",
  "Your unit cannot vote in this ballot, because it had not registered when the ballot opened. Nobody waits for its vote. It can register for any later round.",
];
export const MALFORMED = [
  "Trang từ chối dữ liệu của cuộc bỏ phiếu này và không mã hóa gì. Hãy báo cho Ban kiểm phiếu; đừng bỏ phiếu tại đây.",
  "This ballot's data is invalid, so nothing was encrypted. Tell the counting board; do not vote here.",
];
export const FOREIGN_KEY = [
  "Khóa mã hóa của cuộc bỏ phiếu không phải khóa chung của những người giữ khóa: có người khác mở được phiếu. Trang không mã hóa gì. Hãy báo cho Ban kiểm phiếu; đừng bỏ phiếu tại đây.",
  "The election's key is not the trustees' joint key, so somebody else could decrypt votes. Nothing was encrypted. Tell the counting board; do not vote here.",
];
export const BROKEN = [
  "Trang gặp sự cố; phiếu chưa chắc đã được bỏ. Hãy tải lại trang; bỏ lại không thành hai phiếu được tính.",
  "An error occurred, and your vote may not have been cast. Reload the page; voting again never counts twice.",
];
export const OTHER_RECEIPT = [
  "Biên nhận không mang mã tra cứu của phiếu đã lập. Hãy chép mã này, tìm nó trong hòm phiếu và báo cho Ban kiểm phiếu.",
  "The receipt does not contain this vote's tracker. Note the tracker down, look for it in the box, and tell the counting board.",
];
export const UNANSWERED = [
  "Cổng tiếp nhận chưa trả lời. Hãy bấm lại: trang gửi đúng phiếu đó, không thành hai phiếu.",
  "The door did not respond. Press again: the same vote is resent and does not count twice.",
];

/** Messages for the status of a vote that was found, and what the voter should do next. */
export const STANDING = {
  counts: ["Phiếu có trong hòm và được tính.", "The vote is in the box, and counts."],
  replaced: ["Phiếu có trong hòm, đã thay bằng phiếu sau của đơn vị.", "The vote is in the box, but the unit's later vote replaced it."],
  void: ["Phiếu có trong hòm, nhưng cuộc bỏ phiếu đã hủy.", "The vote is in the box, but the ballot is void."],
  stranger: [
    "Hãy tìm và xác nhận phiếu sau. Nếu đơn vị không bỏ lại thì báo ngay cho Ban kiểm phiếu: có người khác giữ mã và khóa của đơn vị.",
    "Look for the later one. If your unit cast none, tell the counting board at once: somebody else holds your code and key.",
  ],
  checked: ["Đơn vị đã xác nhận phiếu này; không cần làm gì thêm.", "Your unit has confirmed this vote; no further action is needed."],
  again: [
    "Hòm còn mở: đơn vị bỏ lại được, sau khi đã cất biên nhận cũ.",
    "The box is open: your unit can vote again after saving the old receipt.",
  ],
};
/** The steps to take if a vote is not found in the ballot box. */
export const MISSING = [
  ["So lại từng ký tự với bản đã chép, cả chữ hoa và chữ thường. Vừa bỏ xong thì tìm lại sau ít giây.", "Check every character, including upper and lower case. If you have just voted, try again in a few seconds."],
  [
    "Vẫn không có thì báo ngay cho Ban kiểm phiếu và đơn vị chủ trì, và cho họ xem mã tra cứu cùng biên nhận có chữ ký.",
    "If the vote is still missing, tell the counting board and the chair at once, and show them the tracker and the signed receipt.",
  ],
  [
    "Biên nhận chứng minh được: cổng đã ký rằng phiếu ở trong nhật ký. Ai cũng kiểm lại được trên bản kho lưu bằng lệnh dưới đây.",
    "The receipt is proof: the door signed that the vote is in the log. Anybody can check it on a copy of the archive with this command.",
  ],
];
export const OTHER_BOX = [
  "Câu trả lời không khớp mã tra cứu hoặc cuộc bỏ phiếu này; chưa xác nhận gì. Hãy chụp màn hình, giữ biên nhận và báo cho Ban kiểm phiếu.",
  "The response does not match this tracker or this ballot; nothing was confirmed. Take a screenshot, keep the receipt, and tell the counting board.",
];
export const UNANSWERED_CHECK = [
  "Chưa có trả lời. Hãy bấm lại: xác nhận không thành hai lần.",
  "There was no response. Press again; the confirmation is not recorded twice.",
];
