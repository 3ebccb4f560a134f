/** The draft of a year, which all its tabs share. `core/workspace/draft.py` describes the document. */

import { draftOf, dropDraft, idOf, keepDraft } from "./drafts.js";
import { openStoredKey } from "./keys.js";
import { storeFile } from "./uploading.js";

const FIELD = "nhap";
/** The door's limit on one field of a draft that is handed over, with room for characters that count twice. */
const FIELD_LENGTH = 30_000;

const split = (key) => [key.slice(0, key.lastIndexOf("/")), key.slice(key.lastIndexOf("/") + 1)];

export const t = (vietnamese, english) => (document.documentElement.lang === "en" ? english : vietnamese);

export class YearDraft {
  /** `dataset` is that of the element on which the template has described the year. */
  constructor(dataset) {
    this.year = dataset;
    this.unsaved = null;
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

  /** Apply `[key, typed, seen]` changes; one without `typed` is removed. A cell keeps the value that the user first saw. */
  change(changes, { isSeenAnew = false } = {}) {
    const groups = JSON.parse(this.text);
    for (const [key, typed, recorded = null] of changes) {
      const [group, name] = split(key);
      const old = groups[group]?.[name];
      const first = typeof old === "string" ? "" : old?.[1];
      const seen = old === undefined || isSeenAnew ? recorded : first;
      groups[group] = Object.assign(groups[group] ?? {}, { [name]: seen === "" ? typed : [typed, seen] });
      if (typed === undefined) delete groups[group][name];
      if (Object.keys(groups[group]).length === 0) delete groups[group];
    }
    this.text = JSON.stringify(groups);
  }

  /** Post the draft to `address` and return the response. */
  async post(address) {
    const response = await fetch(address, { method: "POST", body: new URLSearchParams(this.fields), cache: "no-store" });
    if (!response.ok) throw new Error(`${response.status}`);
    return response;
  }

  /** Open the review of the draft. */
  review() {
    const form = Object.assign(document.createElement("form"), { method: "post", action: this.year.address, hidden: true });
    for (const [name, value] of [["the", this.year.tab], ...this.fields]) form.append(Object.assign(document.createElement("textarea"), { name, value }));
    document.body.append(form);
    form.submit();
  }

  /** Store the file chosen in `input` and put it in the draft; return false if no key is open. */
  async upload(input) {
    const { origin, root, code, cycle } = this.year;
    const signer = await openStoredKey(root);
    if (signer === null) return false;
    const [file] = input.files;
    const { sha256, bytes } = await storeFile({ door: "", origin, unit: code, subject: cycle }, file, signer);
    // A file's own name may identify a person, and the log is permanent.
    const name = `${sha256.slice(0, 8)}.${file.name.split(".").pop().toLowerCase()}`;
    this.change([[input.name, JSON.stringify({ sha256, bytes, name }), input.dataset.recorded]]);
    return true;
  }
}
