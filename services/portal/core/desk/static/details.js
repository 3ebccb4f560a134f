/** The names, numbers and dates that fill documents. Only this browser stores them, for each year of an authority. */

const PREFIX = "ghi/";
const { authority, year, question } = document.getElementById("details").dataset;
const placeOf = (number) => `thidua/details/${authority}/${number}`;
const fields = () => document.querySelectorAll(`[name^="${PREFIX}"]`);
const keyOf = (field) => field.name.slice(PREFIX.length);

function read(number) {
  try {
    return JSON.parse(localStorage.getItem(placeOf(number)));
  } catch {
    return null;
  }
}

/** Return the year's details. A new year starts with those that outlast one: heads of offices, places and symbols. */
function stored() {
  const lasting = ([key]) => /^(thu-truong|chu-quan|dia-danh|ky-hieu|chuc-nang|chuc-vu|cap-tren|cap-tang|ten-khen-thuong)\//.test(key);
  return read(year) ?? Object.fromEntries(Object.entries(read(year - 1) ?? {}).filter(lasting));
}

function show() {
  const details = stored();
  for (const field of fields()) {
    const typed = details[keyOf(field)];
    if (field !== document.activeElement) field.value = typed ?? field.defaultValue;
    field.closest("label")?.querySelector("[data-assumed]")?.toggleAttribute("hidden", typed !== undefined);
  }
}

document.addEventListener("input", ({ target }) => {
  if (!target.name?.startsWith(PREFIX)) return;
  localStorage.setItem(placeOf(year), JSON.stringify({ ...stored(), [keyOf(target)]: target.value.trim() || undefined }));
  show();
});
// An emptied field shows its assumed value again, because that is what the document prints.
document.addEventListener("focusout", ({ target }) => {
  if (target.name?.startsWith(PREFIX) && target.value.trim() === "") target.value = target.defaultValue;
});
// An assumed value is not sent, so that it follows a change to what it derives from, such as the office's name.
document.addEventListener("formdata", ({ formData }) => {
  const details = stored();
  for (const field of fields()) if (field.value === field.defaultValue && !(keyOf(field) in details)) formData.delete(field.name);
});
// Enter would press the form's first button, which downloads some other document.
document.addEventListener("keydown", (event) => {
  if (event.key === "Enter" && event.target.matches(`input[name^="${PREFIX}"]`)) event.preventDefault();
});
document.getElementById("save-details").addEventListener("click", () => {
  const href = URL.createObjectURL(new Blob([JSON.stringify(stored(), null, 2)], { type: "application/json" }));
  Object.assign(document.createElement("a"), { href, download: `thong-tin-van-ban-${year}.json` }).click();
  URL.revokeObjectURL(href);
});
document.getElementById("forget-details").addEventListener("click", () => {
  if (!confirm(question)) return;
  localStorage.setItem(placeOf(year), "{}");
  show();
});
addEventListener("storage", show);
show();
