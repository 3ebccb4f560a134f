/** The draft of a year, which all its tabs share. `core/workspace/draft.py` describes the document. */

import { ask } from "./asking.js";
import { draftOf, dropDraft, idOf, keepDraft } from "./drafts.js";
import { openStoredKey } from "./keys.js";
import { storeFile } from "./uploading.js";
import { YearHistory } from "./year_history.js";

const FIELD = "nhap";
const REVIEW_QUERY = "xem-lai";
/** The door's limit on one field of a draft that is handed over, with room for characters that count twice. */
const FIELD_LENGTH = 30_000;

const split = (key) => [key.slice(0, key.lastIndexOf("/")), key.slice(key.lastIndexOf("/") + 1)];
const typedOf = (entry) => (typeof entry === "string" ? entry : entry?.[0]);

function entryOf(groups, key) {
  const [group, name] = split(key);
  return groups[group]?.[name] ?? null;
}

/** Give a cell its `entry`, or none for null, and return the one that it had. */
function swap(groups, key, entry) {
  const [[group, name], old] = [split(key), entryOf(groups, key)];
  groups[group] ??= {};
  if (entry === null) delete groups[group][name];
  else groups[group][name] = entry;
  return old;
}

export const t = (vietnamese, english) => (document.documentElement.lang === "en" ? english : vietnamese);

const fileNameKey = (sha256) => `thidua/file-name/${sha256}`;

/** Give the files within `root` the names under which they were chosen in this browser tab. */
export function showChosenNames(root) {
  for (const place of root.querySelectorAll("[data-file-hash]")) {
    place.textContent = sessionStorage.getItem(fileNameKey(place.dataset.fileHash)) ?? place.textContent;
  }
}

export class YearDraft {
  /** `dataset` is that of the element on which the template has described the year. */
  constructor(dataset) {
    this.year = dataset;
    this.unsaved = null;
    this.history = new YearHistory(dataset.draft);
  }

  /** The document. It is read anew each time, because another browser tab may have changed it. */
  get text() {
    const fields = draftOf(this.year.draft)?.fields ?? [];
    return this.unsaved ?? (fields.filter(([name]) => name === FIELD).map(([, text]) => text).join("") || "{}");
  }

  set text(text) {
    const { draft, title } = this.year;
    this.unsaved = text;
    if (text === "{}") dropDraft(draft);
    if (text === "{}" || keepDraft(draft, this.fields, idOf(draft), title) !== null) this.unsaved = null;
  }

  /** The document as form fields. */
  get fields() {
    return this.text.match(new RegExp(`[^]{1,${FIELD_LENGTH}}`, "gu")).map((part) => [FIELD, part]);
  }

  /** The document and the page that it is posted from, whose task the review speaks of. */
  get postedFields() {
    return [["the", this.year.tab], ["viec", this.year.task], ...this.fields];
  }

  /** The draft's history, as `YearHistory.read` returns it. */
  get steps() {
    return this.history.read(this.text);
  }

  /** Return a function that gives the text that the draft now holds for a key, or undefined. */
  reader() {
    const groups = JSON.parse(this.text);
    return (key) => typedOf(entryOf(groups, key));
  }

  /** Let `work` change the parsed document and its history, store both, and return its result. */
  edit(work) {
    const before = this.text;
    const [groups, steps] = [JSON.parse(before), this.history.read(before)];
    const result = work(groups, steps);
    const text = JSON.stringify(Object.fromEntries(Object.entries(groups).filter(([, group]) => Object.keys(group).length > 0)));
    if (text !== before) this.text = text;
    this.history.write(steps, text);
    return result;
  }

  /**
   * Apply `[key, typed, seen]` changes; one without `typed` is removed. A cell keeps the value that the user first saw.
   *
   * With `step`, they can be undone together. A step with the same `visit` as the last one continues it.
   */
  change(changes, { isSeenAnew = false, step } = {}) {
    this.edit((groups, steps) => {
      const isContinued = step?.visit !== undefined && steps.done.at(-1)?.visit === step.visit;
      const before = new Map(isContinued ? steps.done.pop().cells : []);
      for (const [key, typed, recorded = null] of changes) {
        const old = entryOf(groups, key);
        const first = typeof old === "string" ? "" : old?.[1];
        const seen = old === null || isSeenAnew ? recorded : first;
        const entry = seen === "" ? typed : [typed, seen];
        swap(groups, key, typed === undefined ? null : entry);
        if (!before.has(key)) before.set(key, old);
      }
      const cells = [...before].filter(([key, old]) => JSON.stringify(old) !== JSON.stringify(entryOf(groups, key)));
      if (step !== undefined && cells.length > 0) Object.assign(steps, { done: [...steps.done, { ...step, cells }], undone: [] });
    });
  }

  /** Remove every change, as one `step`. */
  discard(step) {
    const groups = Object.entries(JSON.parse(this.text));
    this.change(groups.flatMap(([group, entries]) => Object.keys(entries).map((name) => [`${group}/${name}`])), { step });
  }

  /** Undo the last step, or redo the last undone one. Return that step, or undefined if there is none. */
  travel(isBack) {
    return this.edit((groups, { done, undone }) => {
      const step = (isBack ? done : undone).pop();
      if (step !== undefined) (isBack ? undone : done).push({ ...step, visit: undefined, cells: step.cells.map(([key, entry]) => [key, swap(groups, key, entry)]) });
      return step;
    });
  }

  /** Put back those of the cells `keys` whose text was pasted or filled in, as if the step had left them out. Return their keys and texts. */
  retract(keys) {
    return this.edit((groups, { done }) => {
      const [left, retracted] = [new Set(keys), []];
      for (const step of [...done].reverse()) {
        step.cells = step.cells.filter(([key, entry]) => {
          const isRetracted = left.delete(key) && ["paste", "fill"].includes(step.kind);
          if (isRetracted) retracted.push([key, typedOf(swap(groups, key, entry))]);
          return !isRetracted;
        });
      }
      return retracted;
    });
  }

  /** Post the draft to `address` and return the response as `"text"` or `"json"`. Throws as `ask` does. */
  post(address, form) {
    return ask(address, (response) => response[form](), { method: "POST", body: new URLSearchParams(this.postedFields) });
  }

  /** Open the review of the draft. From then on, the tabs show every error. */
  review() {
    this.edit((_, steps) => Object.assign(steps, { isReviewed: true }));
    const form = Object.assign(document.createElement("form"), { method: "post", action: this.year.address, hidden: true });
    for (const [name, value] of this.postedFields) form.append(Object.assign(document.createElement("textarea"), { name, value }));
    document.body.append(form);
    form.submit();
  }

  /** Open the review if the tab was loaded from the address that review_address.js gave it. */
  resumeReview() {
    if (!location.search.endsWith(REVIEW_QUERY)) return;
    // The browser may keep this entry, from which Back must not lead forward again.
    history.replaceState(null, "", location.pathname + location.search.slice(0, -REVIEW_QUERY.length - 1));
    this.review();
  }

  /** Store a file and return the text of its cell, or null if no key of this office is open. */
  async store(file, progress, retrying) {
    const { origin, root, code, cycle } = this.year;
    const signer = await openStoredKey(root);
    if (!signer?.source.endsWith(`/${code}`)) return null;
    const { sha256, bytes } = await storeFile({ door: "", origin, unit: code, subject: cycle }, file, signer, progress, retrying);
    sessionStorage.setItem(fileNameKey(sha256), file.name);
    // A file's own name may identify a person, and the log is permanent.
    const name = `${sha256.slice(0, 8)}.${file.name.split(".").pop().toLowerCase()}`;
    return JSON.stringify({ sha256, bytes, name });
  }
}
