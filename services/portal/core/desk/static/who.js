/** The selected unit or authority, remembered in this browser. */

const PLACE = "thidua/desk";

export const remember = (code, name) => localStorage.setItem(PLACE, JSON.stringify({ code, name }));

const shown = document.getElementById("who");
if (shown !== null) {
  const last = JSON.parse(localStorage.getItem(PLACE) ?? "null");
  if (last !== null) {
    const link = shown.querySelector("a");
    // A public page names the year's tab that its reader wants to edit.
    const tab = /^#nam(\/[\w-]+)+$/.test(location.hash) ? `/${location.hash.slice(1)}` : "";
    link.href = `${shown.dataset.desk}/${last.code}${tab}`;
    // A query means that the user came to choose another office.
    if (location.search === "") location.replace(link.href);
    link.textContent = last.name;
    shown.hidden = false;
  }
}
