// The two ways in which a check can end early: the archive is wrong, or it cannot be read.

export class CheckFailure extends Error {
  constructor(check, what, position = null) {
    super(what);
    this.check = check;
    this.position = position;
  }
}

export class UnreadableError extends Error {}

// A truncated file. Verification is inconclusive unless the content before the truncation is wrong.
export class TruncatedError extends UnreadableError {
  constructor(where, entries = []) {
    super(`${where}: is cut`);
    this.entries = entries;
  }
}
