/** The forms in which spreadsheets put a range of cells on the clipboard. */

/** Parse rows of tab-separated cells. A cell is quoted if it contains a line break, a tab or, in some programs, a quotation mark. */
function parseRange(text) {
  const rows = [[]];
  for (const [whole, quoted, plain, end] of `${text.replace(/\r\n?/g, "\n").replace(/\n$/, "")}\n`.matchAll(/(?:"((?:[^"]|"")*)"|([^\t\n]*))([\t\n])/g)) {
    const isEscaped = quoted !== undefined && /["\t\n]/.test(quoted);
    rows[rows.length - 1].push((isEscaped ? quoted.replace(/""/g, '"') : plain ?? whole).trim());
    if (end === "\n") rows.push([]);
  }
  return rows.slice(0, -1);
}

/** Return the lines of text in a cell of the clipboard's markup. */
function linesOf(cell) {
  const BREAK = "\u0000";
  for (const node of cell.querySelectorAll("br")) node.replaceWith(BREAK);
  for (const node of cell.querySelectorAll("p, li")) if (node.querySelector("p, li") === null) node.append(node.textContent.trimEnd().endsWith(BREAK) ? "" : BREAK);
  const lines = cell.textContent.split(BREAK).map((line) => line.replace(/\s+/g, " ").trim());
  return lines.length > 1 && lines.at(-1) === "" ? lines.slice(0, -1) : lines;
}

/** Return the rows of the first table in `markup`. A cell is its lines, or null where a merged cell covers it. */
function parseTable(markup) {
  // The page's security policy reports every inline style, even in a document that is never shown.
  const bare = markup.replace(/<style[^]*?<\/style>/gi, "").replace(/<[^>]*>/g, (tag) => tag.replace(/\sstyle(?=\s*=)/gi, " data-style"));
  const sources = [...(new DOMParser().parseFromString(bare, "text/html").querySelector("table")?.rows ?? [])];
  const rows = sources.map(() => []);
  sources.forEach(({ cells }, top) => {
    let left = 0;
    for (const cell of cells) {
      while (rows[top][left] !== undefined) left += 1;
      for (const row of rows.slice(top, top + Math.max(cell.rowSpan, 1))) for (let right = 0; right < cell.colSpan; right += 1) row[left + right] = null;
      rows[top][left] = linesOf(cell);
    }
  });
  return rows.map((row) => Array.from(row, (cell) => cell ?? null)).filter((row) => row.length > 0);
}

/**
 * Return the rows of texts on the clipboard, with the shape of its markup and the values of its plain text.
 *
 * Writer's text has each cell on a line, and Calc's does not quote a single cell of two lines. Excel's markup is rounded to the column's width.
 */
export function readRange(clipboard) {
  const text = clipboard.getData("text/plain");
  const [rows, shape] = [parseRange(text), parseTable(clipboard.getData("text/html"))];
  if (shape.length === 0 || (rows.length === shape.length && rows.every((row, index) => row.length === shape[index].length))) return rows;
  const pieces = text.replace(/\r\n?/g, "\n").split(/[\t\n]/);
  const count = shape.flat().reduce((sum, lines) => sum + (lines?.length ?? 0), 0);
  if (pieces.length >= count && pieces.slice(count).every((piece) => piece.trim() === "") && !/(^|[\t\n])"[^"]*\n/.test(text)) {
    return shape.map((row) => row.map((lines) => pieces.splice(0, lines?.length ?? 0).join("\n").trim()));
  }
  // A text without tabs that fits no better comes from a word processor, whose markup is exact.
  return text.includes("\t") || text.startsWith('"') ? rows : shape.map((row) => row.map((lines) => lines?.join("\n").trim() ?? ""));
}

/** Return whether the clipboard holds a spreadsheet's cells, rather than paragraphs. */
export const holdsCells = (clipboard) => /<td\b/i.test(clipboard.getData("text/html")) || /^"[^]*\n[^]*"\r?\n$/.test(clipboard.getData("text/plain"));

/** Put rows of `{ text, isNumber }` on the clipboard. The markup keeps Excel from reading a text as a date or a formula. */
export function writeRange(clipboard, rows) {
  const plain = ({ text }) => (/["\t\n]/.test(text) ? `"${text.replace(/"/g, '""')}"` : text);
  const markup = ({ text, isNumber }) => {
    const escaped = text.replace(/&/g, "&amp;").replace(/</g, "&lt;").replace(/\n/g, '<br style="mso-data-placement:same-cell">');
    // Calc reads a number from sdval and Excel from x:num, whatever their regional settings.
    const value = text.replace(",", ".");
    if (isNumber && /^-?\d+(\.\d+)?$/.test(value)) return `<td sdval="${value}" sdnum="1033;" x:num="${value}">${escaped}</td>`;
    return isNumber && text === "" ? "<td></td>" : `<td style='mso-number-format:"\\@"'>${escaped}</td>`;
  };
  clipboard.setData("text/plain", rows.map((row) => `${row.map(plain).join("\t")}\n`).join(""));
  clipboard.setData("text/html", `<meta charset="utf-8"><table xmlns:x="urn:schemas-microsoft-com:office:excel">${rows.map((row) => `<tr>${row.map(markup).join("")}</tr>`).join("")}</table>`);
}
