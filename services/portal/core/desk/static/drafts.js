/**
 * Drafts of unsigned forms, stored only in this browser.
 *
 * A draft is stored under its form's address below the desk, such as `LCA/report-submitted.1f0c22ab`. Released versions
 * wrote the same keys and properties, so neither may be renamed.
 */

const PREFIX = "thidua/draft/";
const RETENTION_MS = 400 * 24 * 3600 * 1000;
/** The fields that steer a request and are not part of what the user typed. */
const CONTROL_FIELDS = ["sua", "truoc", "gio-cua-so", "ban-nhap"];

function read(form) {
  try {
    return JSON.parse(localStorage.getItem(PREFIX + form)) ?? {};
  } catch {
    return {};
  }
}

/** Store a draft and return whether that succeeded; storage may be full or disabled. */
function write(form, draft) {
  try {
    localStorage.setItem(PREFIX + form, JSON.stringify(draft));
    return true;
  } catch {
    return false;
  }
}

function storedForms() {
  try {
    return Object.keys(localStorage).filter((name) => name.startsWith(PREFIX)).map((name) => name.slice(PREFIX.length));
  } catch {
    return [];
  }
}

/** Return a version 4 UUID. `crypto.randomUUID` is missing over plain HTTP, where drafts must still work. */
function newId() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  bytes[6] = (bytes[6] & 0x0f) | 0x40;
  bytes[8] = (bytes[8] & 0x3f) | 0x80;
  const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

/**
 * Return a form's draft as `{ id, at, title, fields, handed }`, or null; `fields` are pairs of name and text.
 *
 * `handed` is set once the draft was handed to another person: `{ version, by, at, reason, before }`.
 */
export function draftOf(form) {
  const draft = read(form);
  return draft.fields === undefined ? null : draft;
}

/** Return the id of a form's event, which all tabs share until the event is signed. */
export function idOf(form) {
  const storedId = read(form).id;
  const id = storedId ?? newId();
  if (storedId === undefined) write(form, { id, at: Date.now() });
  return id;
}

/** Save a form's fields under the event id `id`; return the id, or null if storage is unavailable. */
export const keepDraft = (form, fields, id = idOf(form), title = read(form).title) =>
  (write(form, { ...draftOf(form), id, at: Date.now(), title, fields }) ? id : null);

export const withoutControlFields = (fields) => fields.filter(([name]) => !CONTROL_FIELDS.includes(name));

/** Save a draft's handover status; if `changes` includes `id` and `fields`, they replace the local input. */
export const keepHandover = (form, changes) => write(form, { ...draftOf(form), ...changes });

export const dropDraft = (form) => localStorage.removeItem(PREFIX + form);

/** Move a draft to the form that has replaced its own, with its event id and handover status; return whether it moved. */
export function moveDraft(from, to) {
  const draft = draftOf(from);
  const isMoved = draft !== null && draftOf(to) === null && write(to, draft);
  if (isMoved) dropDraft(from);
  return isMoved;
}

/** Delete the draft of a recorded event, whichever page receives the receipt. */
export const dropSigned = (id) => storedForms().filter((form) => read(form).id === id).forEach(dropDraft);

/** Give a draft a new event id, because an earlier version was recorded under the old one. */
export const renewDraft = (form) => write(form, { ...read(form), id: newId() });

/** Delete drafts that have not been modified for more than a year. */
export const tidyDrafts = () => storedForms().filter((form) => !(read(form).at > Date.now() - RETENTION_MS)).forEach(dropDraft);

/** Return the forms of a unit or authority that have a draft in this browser. */
export const formsWithDraft = (code) => storedForms().filter((form) => form.startsWith(`${code}/`) && draftOf(form) !== null);

/**
 * Post a draft that was typed in `form` to `address`, where the server fits it to the current form.
 *
 * The server shows the form, or with `review` the review page if everything still fits. `before` holds the fields
 * as the signer last saw them.
 */
export function postDraft(address, form, fields, { review = false, before } = {}) {
  const request = Object.assign(document.createElement("form"), { method: "post", action: address, hidden: true });
  const controls = [["ban-nhap", form.slice(form.indexOf("/") + 1)]];
  if (!review) controls.push(["sua", ""]);
  if (before) controls.push(["truoc", JSON.stringify(before)]);
  // A text area keeps line breaks, which an input would strip.
  for (const [name, value] of [...controls, ...fields]) request.append(Object.assign(document.createElement("textarea"), { name, value }));
  document.body.append(request);
  request.submit();
}
