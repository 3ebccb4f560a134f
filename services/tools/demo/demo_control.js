/** The demo's control on the events page, which signs a sample report in the browser. sample_report.py serves it. */

import { fetchInTime } from "./deadline.js";
import { pause, whenVisible } from "./following.js";

const SAMPLE = "/demo/sample-report.json";
const RETRY_MS = 3000;
const WORDS = {
  vi: {
    open: "Gửi thử một báo cáo",
    what: "Trình duyệt này sẽ đăng nhập với tư cách {name}, ký một báo cáo sơ kết và gửi đến cổng nhận.",
    send: "Ký và gửi",
    sending: "Đang ký và gửi…",
    recorded: "Báo cáo đã được ghi vào sổ ở mục {position}.",
  },
  en: {
    open: "Send a sample report",
    what: "This browser will sign in as {name}, sign a half-year report and send it to the door.",
    send: "Sign and send",
    sending: "Signing and sending…",
    recorded: "The report was recorded as entry {position}.",
  },
}[document.documentElement.lang];

const element = (name, properties) => Object.assign(document.createElement(name), properties);

/** Return the sample once the example year has been played. It is null if no unit can send one. */
async function awaitSample() {
  for (;;) {
    await whenVisible();
    const response = await fetchInTime(SAMPLE).catch(() => null);
    const answer = await response?.json().catch(() => null);
    if (answer?.isPlayed) return answer.sample;
    await pause(RETRY_MS);
  }
}

async function send(sample, sender) {
  const { BatchSender } = await import("./batch_sending.js");
  const { openStoredKey } = await import("./keys.js");
  await sender.signIn();
  // A later time would move the sandbox's clock, and could pass a deadline that the visitor wants to meet.
  const { clock } = await (await fetchInTime("/v1/status")).json();
  const batch = new BatchSender(sample.origin, [{ ...sample.event, id: crypto.randomUUID(), time: clock }]);
  await batch.send(await openStoredKey(sample.root), () => {});
  return batch.positions[0];
}

async function offer(sample) {
  // The modules for signing read the log's identity from the page when they load.
  const identity = element("meta", { name: "thidua-log" });
  Object.assign(identity.dataset, { origin: sample.origin, root: sample.root, office: sample.office });
  document.head.append(identity);
  const { findDemoOffices } = await import("./demo_sign_in.js");
  const { sentences } = await import("./problems.js");
  const [sender] = await findDemoOffices(sample.office, () => {});
  if (sender === undefined) return;
  const button = element("button", { type: "button", className: "main", textContent: WORDS.send });
  const line = element("span", { textContent: WORDS.what.replace("{name}", () => sender.name) });
  line.setAttribute("role", "status");
  button.addEventListener("click", async () => {
    button.disabled = true;
    line.textContent = WORDS.sending;
    try {
      line.textContent = WORDS.recorded.replace("{position}", await send(sample, sender));
    } catch (error) {
      line.textContent = sentences(error);
    }
    button.disabled = false;
  });
  const content = element("p");
  content.append(button, " ", line);
  const fold = element("details", { id: "sample" });
  fold.append(element("summary", { textContent: WORDS.open }), content);
  document.getElementById("list-tools").append(fold);
}

awaitSample().then((sample) => sample && offer(sample));
