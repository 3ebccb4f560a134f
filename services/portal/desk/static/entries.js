/** What was signed, as a link to the page that tells it in words. */

const root = document.documentElement.lang === "en" ? "/en" : "";

/** An entry of the log by its position, after the words that say what it is. */
export const entryLink = (words, position) =>
  Object.assign(document.createElement("a"), { href: `${root}/su-kien/${position}`, textContent: `${words} ${position}` });
