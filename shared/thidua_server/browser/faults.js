/** Error classes for invalid input and for events that could not be recorded. */

/** An input is invalid; `path` locates the error, and `given` never contains a choice or a secret. */
export class Fault extends Error {
  constructor(path, expected, given) {
    super(`${path}: cần / expected ${expected}, nhận được / given ${given}`);
    this.name = "Fault";
    this.path = path;
    this.expected = expected;
    this.given = given;
  }
}

/** The door or a service refused permanently; `problem` gives the cause and remedy in both languages. */
export class Refused extends Error {
  constructor(problem) {
    super(problem.code);
    this.name = "Refused";
    this.problem = problem;
  }
}

/** It is not yet known whether the event was recorded, and retrying is safe. `problem` is as for Refused. */
export class Unanswered extends Error {
  constructor(problem) {
    super(problem.code);
    this.name = "Unanswered";
    this.problem = problem;
  }
}

/** Return whether an answer turns the signer's key away, which trying again does not change. */
export const isKeyRefused = (answer) => typeof answer.code === "string" && [401, 403].includes(answer.status);

/** Throw a Fault unless the condition is true. */
export function need(holds, path, expected, given) {
  if (!holds) throw new Fault(path, expected, given);
}

/** Quote a value in ASCII and truncate it for use in an error message. */
export function shown(value) {
  const text = String(value);
  const plain = [...text.slice(0, 40)].map((letter) =>
    letter >= " " && letter <= "~" ? letter : `\\u{${letter.codePointAt(0).toString(16)}}`,
  );
  return `'${plain.join("")}'${text.length > 40 ? "…" : ""}`;
}

const AWAITS_COMMIT_POINT = {
  title_vi: "Đã nhận, chưa ghi sổ: nơi lưu thứ hai của máy chủ không trả lời",
  fix_vi: "Đừng nhập lại; hãy báo người vận hành. Thời điểm nhận được giữ nguyên, và sổ tự ghi khi nơi đó trả lời.",
  title_en: "Received, but not recorded yet: the server's second place does not answer",
  fix_en: "Do not enter it again; tell the operator. The arrival time is kept, and recording resumes by itself.",
};

/** Return a problem's texts that explain why one of the door's `results` is pending, or undefined if none says why. */
export function whyPending(results) {
  return results.some((result) => result.waits_for === "commit-point") ? AWAITS_COMMIT_POINT : undefined;
}
