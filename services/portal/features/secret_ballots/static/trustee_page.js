/** The trustee's page, which shows each seat of this office at the stage that this device has verified. */

import { Refused, Unanswered } from "./faults.js";
import { tellKey } from "./key_state.js";
import { UnreadableError } from "./log_follower.js";
import { sentences } from "./problems.js";
import { FINGERPRINT_LENGTH, inGroups, spokenCode } from "./spoken_code.js";
import { connect, ErrorAnswer, requireSigner, SignedOut } from "./trustee_site.js";
import { keepAwake } from "./wake_lock.js";

const EVERY_MS = 1000;
const page = document.getElementById("trustee");
const { subject, ballot, keys, statement } = page.dataset;
const words = JSON.parse(page.dataset.words);
const names = new Map(Object.entries(JSON.parse(page.dataset.names)));
const working = document.getElementById("working");

const nameOf = (code) => names.get(code) ?? code;
const startOf = (hash) => inGroups(hash.slice(0, FINGERPRINT_LENGTH));
const officeAt = ({ source }) => source.split("/")[2];

/** Name the offices at these places, each once. */
function holders(places) {
  const offices = places.map(officeAt);
  const describe = (office) => {
    const count = offices.filter((other) => other === office).length;
    if (count === 1) return nameOf(office);
    return `${nameOf(office)} (${count} ${words.shares})`;
  };
  return [...new Set(offices)].map(describe).join(", ");
}

async function onProgress(done, total) {
  working.hidden = false;
  Object.assign(working.querySelector("progress"), { max: total, value: done });
  // The arithmetic would otherwise keep the browser from painting.
  if (!document.hidden) await new Promise((resolve) => setTimeout(resolve));
}

const { withSeat, abandon } = connect({ subject, ballot, onProgress });

function fill(card, name, text) {
  for (const node of card.querySelectorAll(`[data-fill=${name}]`)) {
    // Screen readers would repeat an unchanged text.
    if (node.textContent !== text) node.textContent = text;
    node.closest("p").hidden = text === "";
  }
}

/** Show the slip's nominees, and what a voter may answer. */
function showQuestions(card, questions, about) {
  const list = card.querySelector("[data-questions]");
  if (list.childElementCount > 0) return;
  const choices = ({ answers, most }) => `${answers.join("; ")} (${words.most} ${most})`;
  const [first] = questions;
  let lines = questions.map((question) => `${nameOf(question.text)}: ${choices(question)}`);
  let answers = "";
  if (questions.length === 1 && first.text === about) {
    lines = first.answers.map(nameOf);
    answers = `${words.most} ${first.most}`;
  } else if (questions.every((question) => choices(question) === choices(first))) {
    lines = questions.map(({ text }) => nameOf(text));
    answers = choices(first);
  }
  list.append(...lines.map((textContent) => Object.assign(document.createElement("li"), { textContent })));
  fill(card, "answers", answers);
}

/** Show what she confirms, from the election and the draft that the fingerprint covers. */
function showElection(card, { questions, rule, bound, fingerprint }, { places, drafter }) {
  const groups = places.filter(({ index }) => index === 1);
  fill(card, "about", nameOf(bound.x_about));
  showQuestions(card, questions, bound.x_about);
  // The names are the server's word, so the codes that this device verified stay within reach.
  const codes = new Set([bound.x_about, ...bound.x_roll, ...places.map(officeAt)]);
  fill(card, "codes", [...codes].map((code) => `${nameOf(code)} = ${code}`).join("; "));
  fill(card, "drafter", nameOf(drafter));
  fill(card, "rule", `${words[rule.op]} ${rule.num}/${rule.den} ${words[rule.base]}`);
  fill(card, "roll", bound.x_roll.map(nameOf).join(", "));
  const quorum = Math.ceil((rule.quorum.num * bound.x_roll.length) / rule.quorum.den);
  fill(card, "least", `${Math.max(bound.x_min_ballots, quorum)} (${words.secrecy} ${bound.x_min_ballots}; ${words.quorum} ${quorum})`);
  fill(card, "groups", groups.map(({ threshold, size, peers }) => `${threshold} ${words.of} ${size}: ${holders(peers.map((owner) => places[owner - 1]))}`).join("; "));
  fill(card, "fingerprint", inGroups(spokenCode(fingerprint)));
  fill(card, "former-code", startOf(fingerprint));
}

function showStage(card, stage) {
  card.dataset.stage = stage;
  for (const part of card.querySelectorAll("[data-stages]")) part.hidden = !part.dataset.stages.split(" ").includes(stage);
  // Each round of the key waits for every trustee's device.
  keepAwake(page.querySelector("[data-stage=keys]") !== null);
}

async function advance(card, seat) {
  const { stage, election, box, awaited = [], done = 0 } = await seat.advance();
  if (election) showElection(card, election, seat.ballot);
  if (box) {
    fill(card, "voters", `${box.voters.map(nameOf).join(", ")}; ${words.total} ${box.voters.length}`);
    fill(card, "sum", startOf(box.hash));
  }
  fill(card, "awaited", holders(awaited));
  card.querySelector("progress").value = done;
  showStage(card, stage);
}

function showError(card, error) {
  if (error instanceof SignedOut) {
    fill(card, "problem", words.signIn);
  } else if (error instanceof ErrorAnswer) {
    fill(card, "problem", words.serverError);
  } else if (error instanceof UnreadableError) {
    fill(card, "problem", words.offline);
  } else if (error instanceof Unanswered) {
    fill(card, "problem", sentences(error));
  } else if (error instanceof Refused) {
    // Each refusal is an entry of the log, so only a person sends the event again.
    fill(card, "problem", sentences(error));
    showStage(card, "refused");
  } else {
    fill(card, "cause", words[error.path] ?? "");
    fill(card, "fault", error.message);
    showStage(card, "unsafe");
  }
}

async function run(card, work) {
  try {
    await withSeat(Number(card.dataset.owner), work);
  } catch (error) {
    showError(card, error);
  }
  working.hidden = true;
}

/** Wait while the page is hidden, unless the other trustees need this one for the key's rounds. */
async function untilNeeded(card) {
  while (document.hidden && card.dataset.stage !== "keys") {
    await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
  }
}

/** Follow the log. A refusal is overtaken if the ballot ends, as when another trustee's decryption came first. */
async function follow(card) {
  while (card.dataset.stage !== "unsafe") {
    await run(card, async (seat) => {
      const { stage, pressed } = card.dataset;
      if (stage === "unsafe") return;
      if (stage === "refused" && (!seat.ballot.isFinished || seat.isDestroyed)) return;
      await advance(card, seat);
      if (!pressed || card.dataset.stage !== stage) fill(card, "problem", "");
    });
    await new Promise((resolve) => setTimeout(resolve, EVERY_MS));
    await untilNeeded(card);
  }
}

function markAnswer(input, isRight) {
  input.form.querySelector(".fault").hidden = isRight;
  input.setAttribute("aria-invalid", !isRight);
}

const ACTIONS = {
  agree: (seat) => seat.agree(),
  async confirm(seat, form) {
    const { heard } = form.elements;
    markAnswer(heard, await seat.confirm(heard.value));
  },
  async trust(seat, form) {
    const { minutes } = form.elements;
    markAnswer(minutes, await seat.trustKey(minutes.value));
  },
  decrypt: (seat) => seat.decrypt(),
  destroy: (seat) => seat.destroy(statement),
  retry: () => {},
};

async function press(card, form) {
  const button = form.querySelector("button");
  button.disabled = true;
  // Safari may grant the first wake lock only in answer to a press.
  if (form.name === "agree") keepAwake(true);
  // The reason why a press failed stays until the next one.
  card.dataset.pressed = form.name;
  fill(card, "problem", "");
  await run(card, async (seat) => {
    await requireSigner();
    await ACTIONS[form.name](seat, form);
    await advance(card, seat);
    delete card.dataset.pressed;
  });
  button.disabled = false;
}

tellKey();
for (const card of page.querySelectorAll("[data-owner]")) {
  card.addEventListener("submit", (event) => {
    event.preventDefault();
    press(card, event.target);
  });
  card.querySelector("[data-abandon]").addEventListener("click", async () => {
    await abandon(keys, Number(card.dataset.owner));
    showStage(card, "abandoned");
  });
  follow(card);
}
