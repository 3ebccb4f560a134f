/**
 * The names, numbers and dates that fill documents. Only this browser stores them, for each year of an authority.
 *
 * A detail is *typed* for this year, or *carried* from another. A carried one is marked until it is edited.
 */

const PREFIX = "ghi/";
// Heads of offices, places and symbols outlast a year. Numbers, dates, amounts, texts and those who serve at one meeting do not.
const LASTING = /^(thu-truong|chu-quan|dia-danh|ky-hieu|chuc-nang|chuc-vu|bo-phan|cap-tren|cap-tang|ten-khen-thuong)\//;
const { authority, year, ...words } = document.getElementById("details").dataset;
const placeOf = (number) => `thidua/details/${authority}/${number}`;
const only = (details, isKept) => Object.fromEntries(Object.entries(details).filter(([key]) => isKept(key)));
const lasting = (details) => only(details, (key) => LASTING.test(key));
const keyOf = (field) => field.name.slice(PREFIX.length);
export const fields = (within = document) => [...within.querySelectorAll(`[name^="${PREFIX}"]`)];

function read(place) {
  try {
    return JSON.parse(localStorage.getItem(place));
  } catch {
    return null;
  }
}

/** Return the year's details. A new year starts with the lasting ones of the year before. */
function stored() {
  const typed = read(placeOf(year));
  if (typed !== null) return { typed, carried: read(`${placeOf(year)}/carried`) ?? {} };
  return { typed: {}, carried: lasting({ ...read(`${placeOf(year - 1)}/carried`), ...read(placeOf(year - 1)) }) };
}

function all() {
  const { typed, carried } = stored();
  return { ...carried, ...typed };
}

function store(typed, carried) {
  localStorage.setItem(placeOf(year), JSON.stringify(typed));
  localStorage.setItem(`${placeOf(year)}/carried`, JSON.stringify(only(carried, (key) => !(key in typed))));
  show();
}

function show() {
  const { typed, carried } = stored();
  for (const field of fields()) {
    const key = keyOf(field);
    const text = typed[key] ?? carried[key];
    if (field.type === "checkbox") field.checked = text === field.value;
    else if (field !== document.activeElement) field.value = text ?? field.defaultValue;
    field.closest("label")?.querySelector("[data-assumed]")?.toggleAttribute("hidden", text !== undefined);
    field.closest("label")?.querySelector("[data-carried]")?.toggleAttribute("hidden", !(key in carried));
  }
  document.dispatchEvent(new Event("details"));
}

function save() {
  const href = URL.createObjectURL(new Blob([JSON.stringify({ authority, year, ...all() }, null, 2)], { type: "application/json" }));
  Object.assign(document.createElement("a"), { href, download: `thong-tin-van-ban-${year}.json` }).click();
  URL.revokeObjectURL(href);
}

async function textsIn(file) {
  try {
    const content = JSON.parse(await file.text());
    return content.constructor === Object && Object.values(content).every((text) => typeof text === "string") ? content : {};
  } catch {
    return {};
  }
}

/** Add a saved file's details, and return what to tell the user. Unless it states this year, only its lasting ones are taken. */
async function load(file) {
  const content = await textsIn(file);
  const details = only(content, (key) => key.includes("/") && content[key].trim() !== "");
  const count = (some) => Object.keys(some).length;
  if (count(details) === 0) return words.unreadable;
  if ((content.authority ?? authority) !== authority) return words.otherAuthority;
  const { typed, carried } = stored();
  if (content.year !== year) {
    const taken = only(lasting(details), (key) => !(key in typed));
    store(typed, { ...carried, ...taken });
    return words.otherYear.replace("#", count(taken));
  }
  const replaced = count(only(typed, (key) => key in details && details[key] !== typed[key]));
  if (replaced > 0 && !confirm(words.replace.replace("#", replaced))) return "";
  store({ ...typed, ...details }, carried);
  return words.loaded.replace("#", count(details));
}

document.addEventListener("input", ({ target }) => {
  if (!target.name?.startsWith(PREFIX)) return;
  const { typed, carried } = stored();
  const isCleared = target.type === "checkbox" && !target.checked;
  store({ ...typed, [keyOf(target)]: (!isCleared && target.value.trim()) || undefined }, carried);
});
// An emptied field shows its assumed value again, because that is what the document prints.
document.addEventListener("focusout", ({ target }) => {
  if (target.name?.startsWith(PREFIX) && target.value.trim() === "") target.value = target.defaultValue;
});
// An assumed value is not sent, so that it follows a change to what it derives from, such as the office's name.
document.addEventListener("formdata", ({ target, formData }) => {
  const details = all();
  for (const field of fields(target)) if (field.value === field.defaultValue && !(keyOf(field) in details)) formData.delete(field.name);
  if ("allDetails" in target.dataset) for (const [key, text] of Object.entries(details)) formData.set(PREFIX + key, text);
});
// Enter would press the form's first button, which may download some other file.
document.addEventListener("keydown", (event) => {
  if (event.key === "Enter" && event.target.matches(`input[name^="${PREFIX}"]`)) event.preventDefault();
});
document.getElementById("save-details").addEventListener("click", save);
document.getElementById("load-details").addEventListener("click", () => {
  // The chooser stays outside the page, so that no form uploads the file.
  const chooser = Object.assign(document.createElement("input"), { type: "file", accept: ".json" });
  chooser.addEventListener("change", async () => {
    document.getElementById("details-status").textContent = await load(chooser.files[0]);
  });
  chooser.click();
});
document.getElementById("forget-details").addEventListener("click", () => {
  if (confirm(words.question)) store({}, {});
});
addEventListener("storage", show);
show();
for (const field of fields()) field.dispatchEvent(new Event("thidua-listening"));
