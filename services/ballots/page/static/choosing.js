/** The first screen: form fields for the ballot's questions, and reading the voter's selection from them. */

import { allows } from "./election.js";
import { inLanguage, made } from "./words.js";

const NOBODY = ["Không chọn tên nào", "None of them"];
const BLANK = ["Không có ý kiến", "No opinion"];
const ENGLISH = { "Đồng ý": "Agree", "Không đồng ý": "Disagree" };

/** Build a fieldset for each question, in order. */
export function fields(questions) {
  return questions.map((question, number) => field(question, number));
}

/** Read a question's selection as a 0 or 1 per answer, preceded by a blank flag if the question allows one. */
export function choice(form, question, number) {
  const marked = new Set(
    [...form.querySelectorAll(`input[name="q${number}"]:checked`)].map((input) => input.value),
  );
  const answers = question.answers.map((_, at) => (marked.has(`${at}`) ? 1 : 0));
  return question.blank ? [marked.has("blank") ? 1 : 0, ...answers] : answers;
}

/** Return whether a question's selection is valid; if "None of them" is shown, an option must be selected. */
export function answered(form, question, number) {
  const some = form.querySelector(`input[name="q${number}"]:checked`) !== null;
  return (some || !hasNoneOption(question)) && allows(question, choice(form, question, number));
}

/** Render a selection as list items for the confirmation screen. */
export function inWords(question, chosen) {
  if (question.blank && chosen[0] === 1) return [made("li", {}, inLanguage(...BLANK))];
  const answers = question.blank ? chosen.slice(1) : chosen;
  const named = question.answers.filter((_, at) => answers[at] === 1);
  return named.length > 0 ? named.map((name) => made("li", {}, answerLabel(name))) : [made("li", {}, inLanguage(...NOBODY))];
}

/** Return an answer's label, in the page's language if it is one of the standard answers. */
const answerLabel = (answer) => (Object.hasOwn(ENGLISH, answer) ? inLanguage(answer, ENGLISH[answer]) : answer);

/** Return the Vietnamese and English instruction on how many answers may be selected. */
export function limits({ answers, least, most, blank }) {
  if (most === 1) return ["Chọn một.", "Mark one."];
  if (least === 0 && most === answers.length && !blank) {
    return ["Đánh dấu những tên đồng ý; không đánh dấu là không đồng ý.", "Mark all you agree with."];
  }
  const none = blank ? [", hoặc “Không có ý kiến”.", ", or “No opinion”."] : [".", "."];
  if (least === most) return [`Chọn đúng ${most}${none[0]}`, `Mark exactly ${most}${none[1]}`];
  const from = least > 0 ? [`ít nhất ${least}, `, `at least ${least} and `] : ["", ""];
  return [`Chọn ${from[0]}nhiều nhất ${most}${none[0]}`, `Mark ${from[1]}at most ${most}${none[1]}`];
}

const hasNoneOption = (question) => question.most === 1 && question.least === 0 && !question.blank;

function field(question, number) {
  const single = question.most === 1;
  const name = `q${number}`;
  const option = (value, words, kind = "") => {
    const id = `${name}-${value}`;
    const input = made("input", { type: single ? "radio" : "checkbox", id, name, value });
    return made("div", { class: `option ${kind}` }, input, made("label", { for: id }, words));
  };
  const options = question.answers.map((answer, at) => option(`${at}`, answerLabel(answer)));
  if (question.blank) options.push(option("blank", inLanguage(...BLANK), "blank"));
  if (hasNoneOption(question)) options.push(option("nobody", inLanguage(...NOBODY), "blank"));
  const rule = made("p", { class: "rule", id: `${name}-rule` }, inLanguage(...limits(question)));
  const whole = made(
    "fieldset", { id: name, "aria-describedby": `${name}-rule`, tabindex: "-1" },
    made("legend", {}, question.title), rule, options,
  );
  if (!single && question.blank) whole.addEventListener("change", ({ target }) => keepBlankExclusive(whole, target));
  return whole;
}

/** Keep "No opinion" and the nominees mutually exclusive: selecting one kind clears the other. */
function keepBlankExclusive(whole, marked) {
  if (!marked.checked) return;
  for (const input of whole.querySelectorAll("input")) {
    if ((input.value === "blank") !== (marked.value === "blank")) input.checked = false;
  }
}
