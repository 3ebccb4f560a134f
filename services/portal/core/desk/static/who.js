/** The selected unit or authority, remembered in this browser. */

const PLACE = "thidua/desk";

export const remember = (code, name) => localStorage.setItem(PLACE, JSON.stringify({ code, name }));

const shown = document.getElementById("who");
if (shown !== null) {
  const last = JSON.parse(localStorage.getItem(PLACE) ?? "null");
  if (last !== null) {
    const link = shown.querySelector("a");
    link.href = `${shown.dataset.desk}/${last.code}`;
    link.textContent = last.name;
    shown.hidden = false;
  }
}
