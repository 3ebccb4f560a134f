/** The pages of a large cluster's score grid. The last link leads to the page with all units. */

const linksIn = (root) => [...root.querySelectorAll(".unit-pages a")];
const unitsOf = (link) => link.dataset.units.split(" ");

/** Return the address of the first page that has the unit in a cell's `key`, or undefined if that page is shown. */
export function otherPageOf(root, key) {
  const links = linksIn(root).filter((link) => unitsOf(link).some((unit) => key.split("/").includes(unit)));
  return links.some((link) => link.hasAttribute("aria-current")) ? undefined : links[0]?.href;
}

/** Return the address of the whole grid, and the number of columns before those of the page that has `cell`. Return null if it has all. */
export function wholeGridOf(cell) {
  const sheet = cell.closest(".paged");
  if (sheet === null) return null;
  const links = linksIn(sheet);
  const [first] = unitsOf(links.find((link) => link.hasAttribute("aria-current")));
  const width = sheet.querySelector("thead a").parentElement.colSpan;
  return { address: links.at(-1).href, skipped: unitsOf(links.at(-1)).indexOf(first) * width };
}
