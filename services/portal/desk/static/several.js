/** The batch review page, which displays the exact events to be signed and then signs them in order. */

import { dropDraft } from "./drafts.js";
import { entryLink } from "./entries.js";
import { tellKey } from "./key_state.js";
import { openStoredKey, watchKey } from "./keys.js";
import { questionLeft, sentences } from "./problems.js";
import { signAndSend } from "./sending.js";
import { leaves, writer } from "./values.js";

const at = document.getElementById("review");
const { origin, root, source, draft, entry, signing, closed, other, prepares, yes, no, result, rest, all } = at.dataset;
const labels = JSON.parse(at.dataset.labels);
const called = JSON.parse(at.dataset.called);
const written = writer({ names: JSON.parse(at.dataset.names), yes, no });
const button = document.getElementById("sign");
const outcome = document.getElementById("outcome");

/** The storage key of the event ids, which stay the same when the page is reopened. */
const NAME = `thidua/several/${draft}`;
const ids = JSON.parse(localStorage.getItem(NAME) ?? "{}");
const events = JSON.parse(at.dataset.events).map((said) => {
  const { time: _, ...told } = said;
  return { id: (ids[JSON.stringify(told)] ??= crypto.randomUUID()), ...said };
});
localStorage.setItem(NAME, JSON.stringify(ids));
const waiting = new Map();

const element = (name, text = "", more = {}) => Object.assign(document.createElement(name), { textContent: text, ...more });
const row = (name, texts) => {
  const made = document.createElement("tr");
  made.append(...texts.map((text) => element(name, text)));
  return made;
};

/** Show the events of one type: their shared values once, then one row per event. */
function show(type, some) {
  const lines = some.map(({ data }) => new Map([...leaves(data)].map(([place, value]) => [place, written(value, typeof value)])));
  const places = [...new Set(lines.flatMap((line) => [...line.keys()]))];
  const common = some.length > 1 ? places.filter((place) => new Set(lines.map((line) => line.get(place))).size === 1) : [];
  const own = places.filter((place) => !common.includes(place));
  const label = (place) => labels[type][place] ?? place;
  at.append(element("h2", `${called[type]} (${some.length})`));
  const list = element("dl", "", { className: "said" });
  for (const place of common) {
    const pair = document.createElement("div");
    pair.append(element("dt", label(place)), element("dd", lines[0].get(place)));
    list.append(pair);
  }
  const table = document.createElement("table");
  const head = document.createElement("thead");
  head.append(row("th", [...own.map(label), result]));
  const body = document.createElement("tbody");
  some.forEach((event, number) => {
    const line = row("td", own.map((place) => lines[number].get(place) ?? ""));
    const state = element("td", "–");
    line.append(state);
    body.append(line);
    waiting.set(event, state);
  });
  table.append(element("caption", called[type]), head, body);
  const region = element("div", "", { className: "table", tabIndex: 0 });
  region.setAttribute("role", "region");
  region.setAttribute("aria-label", called[type]);
  region.append(table);
  at.append(list, region);
}

function tell(text, wrong = false) {
  outcome.textContent = text;
  outcome.className = wrong ? "wrong" : "";
  outcome.focus();
}

async function sign() {
  const key = await openStoredKey(root);
  if (key === null) return tell(closed, true);
  if (key.source !== source) return tell(other, true);
  if (key.use === "prepare") return tell(prepares, true);
  if (questionLeft() !== null) return tell(questionLeft(), true);
  button.disabled = true;
  for (const [event, state] of waiting) {
    tell(`${signing} ${events.length - waiting.size + 1}/${events.length}`);
    try {
      const receipt = await signAndSend({ door: "", origin, event: { time: new Date().toISOString(), ...event } }, key);
      state.replaceChildren("✓ ", entryLink(entry, receipt.position));
      waiting.delete(event);
    } catch (error) {
      const said = sentences(error);
      state.textContent = `✗ ${said}`;
      button.textContent = `${rest} (${waiting.size})`;
      button.disabled = false;
      return tell(said, true);
    }
  }
  localStorage.removeItem(NAME);
  dropDraft(draft);
  tell(`✓ ${all} (${events.length})`);
  outcome.className = "result";
  for (const name of ["buttons", "tried"]) document.getElementById(name).hidden = true;
  document.getElementById("after").hidden = false;
  return undefined;
}

for (const type of new Set(events.map((event) => event.type))) show(type, events.filter((event) => event.type === type));
tellKey();
watchKey(root, ({ open }) => {
  button.disabled = open === null || open.use === "prepare" || waiting.size === 0;
});
button.addEventListener("click", sign);
