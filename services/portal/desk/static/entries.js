/** Links from signed events to their log entry pages. */

const root = document.documentElement.lang === "en" ? "/en" : "";

/** Return a link to the log entry at a position, with a label before the number. */
export const entryLink = (words, position) =>
  Object.assign(document.createElement("a"), { href: `${root}/su-kien/${position}`, textContent: `${words} ${position}` });
