/** The details of a batch, built from the exact events that are signed. */

import { writer } from "./values.js";

const english = document.documentElement.lang === "en";
const t = (vietnamese, inEnglish) => (english ? inEnglish : vietnamese);
const format = writer({ names: {}, yes: t("Có", "Yes"), no: t("Không", "No") });

/** The envelope attributes that are shown beside an event's data. */
const ATTRIBUTES = {
  subject: { label: t("Thuộc", "For"), vocabulary: "subject" },
  onbehalfof: { label: t("Nhập thay cho", "On behalf of"), vocabulary: "unit" },
  stated: { label: t("Ngày nhận hoặc ngày diễn ra", "Received or done on") },
  document: { label: t("Theo văn bản", "Source document") },
  correction: { label: t("Lý do đính chính", "Reason for the correction") },
};

function element(name, ...children) {
  const node = document.createElement(name);
  node.append(...children);
  return node;
}

function table(caption, headings, rows) {
  const head = element("thead", element("tr", ...headings.map((text) => element("th", text))));
  const body = element("tbody", ...rows.map((cells) => element("tr", ...cells.map((cell) => element("td", cell)))));
  const region = Object.assign(element("div", element("table", head, body)), { className: "table", tabIndex: 0 });
  region.setAttribute("role", "region");
  region.setAttribute("aria-label", caption);
  return region;
}

const list = (pairs) =>
  Object.assign(element("dl", ...pairs.map(([label, value]) => element("div", element("dt", label), element("dd", value)))), { className: "said" });

const isObject = (value) => typeof value === "object" && value !== null;
const isBlank = (value) => value === undefined || (isObject(value) && Object.keys(value).length === 0);
const usedParts = (parts, records) =>
  Object.entries(parts).filter(([name, part]) => (!part.internal || part.vocabulary) && records.some((record) => !isBlank(record[name])));

/** Return a value as text or as an element; `names` holds the display names of codes, by vocabulary. */
function render(value, field, names) {
  if (value === undefined || value === null) return "";
  const { label, kind, parts = {} } = field;
  const nameOf = (code, vocabulary) => names[vocabulary]?.[code];
  if (kind === "keyed") {
    const item = { label, parts, vocabulary: field.itemVocabulary };
    return list(Object.entries(value).map(([key, entry]) => [nameOf(key, field.vocabulary) ?? key, render(entry, item, names)]));
  }
  if (kind === "rows") {
    const columns = usedParts(parts, value);
    const rows = value.map((row) => columns.map(([name, part]) => render(row[name], part, names)));
    return value.length === 0 ? "" : table(label, columns.map(([, part]) => part.label), rows);
  }
  if (Array.isArray(value)) return value.map((item) => render(item, { vocabulary: field.vocabulary }, names)).join("; ");
  if (!isObject(value)) return nameOf(value, field.vocabulary) ?? (kind === "file" ? t("tệp đính kèm", "attached file") : format(value, kind));
  if ("sha256" in value) return value.name ?? t("tệp đính kèm", "attached file");
  if (kind === "share") return format(value, kind);
  if (Object.keys(parts).length === 0) return Object.values(value).map((item) => render(item, {}, names)).join(", ");
  return list(usedParts(parts, [value]).map(([name, part]) => [part.label, render(value[name], part, names)]));
}

/** Return the elements that show events of one type: what they share once, then one row for each. */
export function eventDetails(caption, events, fields, names) {
  const columns = [
    ...usedParts(ATTRIBUTES, events).map(([name, field]) => ({ field, read: (event) => event[name] })),
    ...usedParts(fields, events.map(({ data }) => data)).map(([name, field]) => ({ field, read: ({ data }) => data[name] })),
  ];
  const yearName = (year, { subject, type, data }) => names[subject][[type, data.unit, data.year_kind].join(" ")]?.[year] ?? String(year ?? "");
  const cell = ({ field, read }, event) => (field.isYear ? yearName(read(event), event) : render(read(event), field, names[event.subject]));
  const shared = columns.filter(({ read }) => new Set(events.map((event) => JSON.stringify(read(event)))).size === 1);
  const varying = columns.filter((column) => !shared.includes(column));
  const rows = events.map((event) => varying.map((column) => cell(column, event)));
  return [
    list(shared.map((column) => [column.field.label, cell(column, events[0])])),
    ...(varying.length > 0 ? [table(caption, varying.map(({ field }) => field.label), rows)] : []),
  ];
}
