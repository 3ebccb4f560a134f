/** What was typed into a form and not signed yet, kept in this browser alone. */

const NAME = "thidua/draft/";
const KEPT_MS = 400 * 24 * 3600 * 1000;

function read(form) {
  try {
    return JSON.parse(localStorage.getItem(NAME + form)) ?? {};
  } catch {
    return {};
  }
}

/** Whether it is kept: a browser may be full, or forbid it. */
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
 * The draft of a form as `{ id, at, fields, handed }`, or null; `fields` are pairs of name and text.
 *
 * `handed` is there once it was handed to somebody else: `{ version, by, at, reason, before }`.
 */
export function draftOf(form) {
  const draft = read(form);
  return draft.fields === undefined ? null : draft;
}

/** The id of the event that a form makes: one in all tabs that show the form, until it is signed. */
export function idOf(form) {
  const known = read(form).id;
  const id = known ?? crypto.randomUUID();
  if (known === undefined) write(form, { id, at: Date.now() });
  return id;
}

/** Keeps the fields of a form, whose event is `id`; gives that, or null where the browser keeps nothing. */
export const keepDraft = (form, fields, id = idOf(form)) => (write(form, { ...draftOf(form), id, at: Date.now(), fields }) ? id : null);

/** What a form is sent with beside its fields. */
const BESIDE = ["sua", "truoc", "gio-cua-so"];
export const withoutBeside = (fields) => fields.filter(([name]) => !BESIDE.includes(name));

/** Keeps how a draft stands between two people; with `id` and `fields` it takes the place of what was typed here. */
export const keepHanded = (form, told) => write(form, { ...draftOf(form), ...told });

export const dropDraft = (form) => localStorage.removeItem(NAME + form);

/** What is recorded is no draft any more, whichever page hears of it. */
export const dropSigned = (id) => forms().filter((form) => read(form).id === id).forEach(dropDraft);

/** Makes another event of what is typed: the first is recorded as it was before. */
export const renewDraft = (form) => write(form, { ...read(form), id: crypto.randomUUID() });

/** Drops what nobody has touched for more than a year. */
export const tidyDrafts = () => forms().filter((form) => !(read(form).at > Date.now() - KEPT_MS)).forEach(dropDraft);

/** The forms of an office that have a draft here. */
export const formsWithDraft = (code) => forms().filter((form) => form.startsWith(`${code}/`) && draftOf(form) !== null);
