/** Keeps the typed figures of a paper count in this tab, so that they survive a reload or a new sign-in. */

const place = document.getElementById("live");
const countForm = () => place.querySelector(".paper-count")?.closest("form");
// A step's name includes its ballot's, so a later round or a new count starts empty.
const keyOf = (form) => `thidua/count/${place.dataset.root}/${place.dataset.cycle}/${form.dataset.name}`;
const typedIn = (form) => JSON.parse(sessionStorage.getItem(keyOf(form)) ?? "{}");

function restore() {
  const form = countForm();
  if (!form) return;
  for (const [name, value] of Object.entries(typedIn(form))) {
    const control = form.elements.namedItem(name);
    if (control !== null && control.value === control.defaultValue) control.value = value;
  }
}

place.addEventListener("input", ({ target }) => {
  const form = countForm();
  if (target.form !== form || target.type !== "text") return;
  sessionStorage.setItem(keyOf(form), JSON.stringify({ ...typedIn(form), [target.name]: target.value }));
});
place.addEventListener("thidua-refreshed", restore);
restore();
