/** Drafts of unsigned forms, stored only in this browser. */

const NAME = "thidua/draft/";
const KEPT_MS = 400 * 24 * 3600 * 1000;

function read(form) {
  try {
    return JSON.parse(localStorage.getItem(NAME + form)) ?? {};
  } catch {
    return {};
  }
}

/** Store a draft and return whether that succeeded; storage may be full or disabled. */
function write(form, draft) {
  try {
    localStorage.setItem(NAME + form, JSON.stringify(draft));
    return true;
  } catch {
    return false;
  }
}

function forms() {
  try {
    return Object.keys(localStorage).filter((name) => name.startsWith(NAME)).map((name) => name.slice(NAME.length));
  } catch {
    return [];
  }
}

/**
 * Return a form's draft as `{ id, at, fields, handed }`, or null; `fields` are pairs of name and text.
 *
 * `handed` is set once the draft was handed to another person: `{ version, by, at, reason, before }`.
 */
export function draftOf(form) {
  const draft = read(form);
  return draft.fields === undefined ? null : draft;
}

/** Return the id of a form's event, which all tabs share until the event is signed. */
export function idOf(form) {
  const known = read(form).id;
  const id = known ?? crypto.randomUUID();
  if (known === undefined) write(form, { id, at: Date.now() });
  return id;
}

/** Save a form's fields under the event id `id`; return the id, or null if storage is unavailable. */
export const keepDraft = (form, fields, id = idOf(form)) => (write(form, { ...draftOf(form), id, at: Date.now(), fields }) ? id : null);

/** The control fields submitted with a form, which are not part of its draft. */
const BESIDE = ["sua", "truoc", "gio-cua-so"];
export const withoutBeside = (fields) => fields.filter(([name]) => !BESIDE.includes(name));

/** Save a draft's handover status; if it includes `id` and `fields`, they replace the local input. */
export const keepHanded = (form, told) => write(form, { ...draftOf(form), ...told });

export const dropDraft = (form) => localStorage.removeItem(NAME + form);

/** Delete the draft of a recorded event, whichever page receives the receipt. */
export const dropSigned = (id) => forms().filter((form) => read(form).id === id).forEach(dropDraft);

/** Give a draft a new event id, because an earlier version was recorded under the old one. */
export const renewDraft = (form) => write(form, { ...read(form), id: crypto.randomUUID() });

/** Delete drafts that have not been modified for more than a year. */
export const tidyDrafts = () => forms().filter((form) => !(read(form).at > Date.now() - KEPT_MS)).forEach(dropDraft);

/** Return the forms of a unit or authority that have a draft in this browser. */
export const formsWithDraft = (code) => forms().filter((form) => form.startsWith(`${code}/`) && draftOf(form) !== null);
