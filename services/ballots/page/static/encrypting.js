/** A promise-based client for the encryption web worker. */

import { fetchInTime } from "./deadline.js";
import { Fault } from "./faults.js";
import { pause } from "./progress.js";

const ADDRESS = "/bo-phieu/worker.js";
const RETRY_MS = 1000;
/** How often a worker may fail although the server answers, before it counts as broken. */
const MOST_FAILURES = 4;

const isServed = () => fetchInTime(ADDRESS).then(({ status }) => status < 500, () => false);

/** A dedicated web worker for slow computations and for all use of the voting code. */
export class Encrypting {
  #worker = null;
  #waiting = new Map();
  #asked = 0;
  #failures = 0;

  constructor() {
    this.#start();
  }

  /** Send a request to the worker and return a promise of its result, which rejects with the worker's error. */
  ask(what, given) {
    this.#asked += 1;
    const message = { number: this.#asked, what, given };
    return new Promise((resolve, reject) => {
      if (this.#failures === MOST_FAILURES) throw new Error("worker");
      this.#waiting.set(message.number, { resolve, reject, message });
      this.#worker?.postMessage(message);
    });
  }

  #start() {
    this.#worker = new Worker(ADDRESS, { type: "module" });
    this.#worker.addEventListener("message", ({ data }) => this.#answered(data));
    this.#worker.addEventListener("error", (event) => this.#failed(event), { once: true });
    for (const { message } of this.#waiting.values()) this.#worker.postMessage(message);
  }

  #answered({ number, told, fault, message }) {
    const { resolve, reject } = this.#waiting.get(number);
    this.#waiting.delete(number);
    if (told !== undefined) resolve(told);
    else reject(fault ? new Fault(fault.path, fault.expected, fault.given) : new Error(message));
  }

  /** Start another worker once the server answers, because a dropped request may have cost this one a module. */
  async #failed(event) {
    event.preventDefault();
    this.#worker.terminate();
    this.#worker = null;
    this.#failures += 1;
    if (this.#failures === MOST_FAILURES) {
      for (const { reject } of this.#waiting.values()) reject(new Error("worker"));
      this.#waiting.clear();
      return;
    }
    do await pause(RETRY_MS);
    while (!(await isServed()));
    this.#start();
  }
}
