/**
 * The file cells of a year. A chosen file is marked as unsent in the draft until it is stored.
 *
 * The server refuses that mark like any other invalid text, so a failed upload stops the signing, also after a reload.
 */

import { Unanswered } from "./faults.js";
import { askKey } from "./key_state.js";
import { UPLOAD_RETRYING, linkRefusal, sentences } from "./problems.js";
import { showChosenNames, t } from "./year_draft.js";

/** Any text that is no stored file's description. */
const UNSENT = "?";

function button(textContent, onClick) {
  const control = Object.assign(document.createElement("button"), { type: "button", className: "small", textContent });
  control.addEventListener("click", onClick);
  return control;
}

export class FileCells {
  /** `changed` is called when the draft has changed, and `place` names the page in the draft's history. */
  constructor(tables, draft, place, changed) {
    Object.assign(this, { tables, draft, place, changed });
    /** By cell, the file that this page has yet to store, as `{ file, recorded, visit, isSending, isRetrying, error }`. */
    this.chosen = new Map();
    addEventListener("thidua-signed-in", () => {
      for (const [key, { isSending, error }] of this.chosen) {
        if (!isSending && error === undefined) this.send(key);
      }
    });
  }

  /** Take the file that was chosen in `input`. */
  choose(input) {
    const [file] = input.files;
    if (file === undefined) return;
    const choice = { file, recorded: input.dataset.recorded, visit: Math.random() };
    this.chosen.set(input.name, choice);
    this.write(input.name, UNSENT, choice);
    input.value = "";
    this.send(input.name);
  }

  write(key, text, { recorded, visit }) {
    this.draft.change([[key, text, recorded]], { step: { kind: "typing", place: this.place, visit } });
  }

  async send(key) {
    const choice = Object.assign(this.chosen.get(key), { isSending: true, isRetrying: false, error: undefined });
    const showRetrying = (isRetrying) => () => {
      if (choice.isRetrying === isRetrying) return;
      choice.isRetrying = isRetrying;
      this.show();
    };
    this.changed();
    this.show();
    let stored = null;
    try {
      stored = await this.draft.store(choice.file, showRetrying(false), showRetrying(true));
      if (stored === null) askKey();
    } catch (error) {
      if (error.problem === undefined) throw error;
      choice.error = error;
    } finally {
      choice.isSending = false;
    }
    // The user may have removed the file, or chosen another, in the meantime.
    if (this.chosen.get(key) !== choice || this.draft.reader()(key) !== UNSENT) return;
    if (stored !== null) {
      this.chosen.delete(key);
      this.write(key, stored, choice);
    }
    this.changed();
    this.show();
  }

  remove({ name, dataset }) {
    this.chosen.delete(name);
    // Removing a new file brings the recorded one back.
    const isNew = Boolean(this.draft.reader()(name));
    this.write(name, isNew ? undefined : "", { recorded: dataset.recorded });
    this.changed();
  }

  /** Whether a file is on its way, so that leaving the page would lose it. */
  get isSending() {
    return [...this.chosen.values()].some((choice) => choice.isSending);
  }

  /** Show beside each cell what became of its file. Call this whenever the server's cells have replaced the shown ones. */
  show() {
    showChosenNames(this.tables);
    const typed = this.draft.reader();
    for (const input of this.tables.querySelectorAll("input[type=file]")) {
      const notes = input.parentElement.lastElementChild;
      const text = typed(input.name) ?? input.dataset.file;
      notes.querySelector(".file-buttons")?.remove();
      if (!text) continue;
      const buttons = Object.assign(document.createElement("small"), { className: "file-buttons" });
      if (text === UNSENT) this.showUnsent(input.name, notes, buttons);
      const remove = button(t("Bỏ", "Remove"), () => this.remove(input));
      remove.setAttribute("aria-label", `${remove.textContent}: ${input.getAttribute("aria-label")}`);
      buttons.append(remove);
      notes.append(buttons);
    }
  }

  showUnsent(key, notes, buttons) {
    const choice = this.chosen.get(key);
    if (choice === undefined) return;
    const { file, isSending, isRetrying, error } = choice;
    const isMoving = isSending && !isRetrying;
    const note = Object.assign(document.createElement("small"), { className: isMoving ? "" : "fault" });
    note.setAttribute("role", isMoving ? "status" : "alert");
    if (isMoving) {
      note.textContent = `${file.name}: ${t("đang gửi tệp…", "sending the file…")}`;
    } else if (isSending) {
      note.textContent = `${file.name}: ${UPLOAD_RETRYING}`;
    } else if (error === undefined) {
      note.textContent = `${file.name}: ${t("chưa gửi. Đăng nhập xong, tệp tự được gửi.", "not sent. It is sent once you sign in.")}`;
      buttons.append(button(t("Đăng nhập", "Sign in"), askKey), " ");
    } else {
      note.textContent = `${file.name}: ${t("chưa gửi được.", "not sent.")} ${sentences(error)}`;
      linkRefusal(note, error);
      if (error instanceof Unanswered)
        buttons.append(
          button(t("Gửi lại", "Send again"), () => this.send(key)),
          " ",
        );
    }
    notes.replaceChildren(note);
  }
}
