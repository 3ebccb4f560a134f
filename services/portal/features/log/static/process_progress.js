/** What successive answers of /v1/status prove about each process. They say how far it has read, not whether it is running. */

const STALL_MS = 8000;

export class ProcessProgress {
  /** For each process that has work waiting: what it had done when it last moved, and the time. */
  #lastMoves = new Map();

  /**
   * Return `{ waiting, behind, isStalled }` for the process `name`, from a `status` that arrived at the time `now`.
   *
   * `reached` is a position that the process is otherwise known to have read.
   */
  assess(name, status, now, reached = 0) {
    const position = Math.max(status.followed[name] ?? 0, reached);
    const waiting = status.inboxes[name] ?? 0;
    const behind = Math.max(0, status.position - position);
    if (waiting === 0 && behind === 0) {
      this.#lastMoves.delete(name);
      return { waiting, behind, isStalled: false };
    }
    const last = this.#lastMoves.get(name);
    let since = now;
    if (last?.position === position && waiting >= last.waiting) since = last.since;
    this.#lastMoves.set(name, { position, waiting, since });
    return { waiting, behind, isStalled: now - since >= STALL_MS };
  }
}
