/** The list of ballots that accept registrations or votes, shown when the URL names no ballot. */

import { items, members, oneOf, string } from "./reading.js";
import { show } from "./screens.js";
import { addressWith, at, inLanguage, made, tell } from "./words.js";

const STATES = {
  registering: ["đang đăng ký mã phiếu", "open for registration of voting codes"],
  open: ["đang nhận phiếu", "open for voting"],
};

/** Validate and show the list of ballots; throws a Fault if it is malformed. */
export function listing(document) {
  const { running } = members(document, "list", ["running"]);
  const links = items(running, "list/running").map((each, number) => link(each, `list/running/${number}`));
  at("running").replaceChildren(...links.map((each) => made("li", {}, each)));
  tell(at("none"), ...(links.length > 0 ? [] : ["Hiện không có cuộc bỏ phiếu kín nào.", "There is no secret ballot now."]));
  show("list");
}

function link(value, path) {
  const read = members(value, path, ["subject", "ballot", "matter", "state", "authority", "cluster"]);
  const matter = members(read.matter, `${path}/matter`, ["vi", "en"]);
  for (const name of ["subject", "ballot", "authority", "cluster"]) string(read[name], `${path}/${name}`);
  for (const name of ["vi", "en"]) string(matter[name], `${path}/matter/${name}`);
  const state = STATES[oneOf(read.state, `${path}/state`, Object.keys(STATES))];
  const address = addressWith({ nam: read.subject, phieu: read.ballot });
  return [
    made("a", { href: address }, inLanguage(matter.vi, matter.en)),
    ` ${read.cluster} (${read.authority}): `,
    inLanguage(...state),
  ];
}
