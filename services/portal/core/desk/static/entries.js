/** Links from signed events to the pages that show them. */

const root = document.documentElement.lang === "en" ? "/en" : "";

/** Return a link to the submission recorded at a log position. */
export const entryLink = (words, position) =>
  Object.assign(document.createElement("a"), { href: `${root}/ban-lam-viec/ban-nop/${position}`, textContent: words });
