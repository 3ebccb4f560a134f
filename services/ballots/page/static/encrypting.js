/** A promise-based client for the encryption web worker. */

import { Fault } from "./faults.js";

/** A dedicated web worker for slow computations and for all use of the voting code. */
export class Encrypting {
  #worker = new Worker("/bo-phieu/worker.js", { type: "module" });
  #waiting = new Map();
  #asked = 0;
  #broken = false;

  constructor() {
    this.#worker.addEventListener("message", ({ data }) => this.#answered(data));
    this.#worker.addEventListener("error", (event) => this.#failed(event));
  }

  /** Send a request to the worker and return a promise of its result, which rejects with the worker's error. */
  ask(what, given) {
    this.#asked += 1;
    const number = this.#asked;
    return new Promise((resolve, reject) => {
      if (this.#broken) throw new Error("worker");
      this.#waiting.set(number, { resolve, reject });
      this.#worker.postMessage({ number, what, given });
    });
  }

  #answered({ number, told, fault, message }) {
    const { resolve, reject } = this.#waiting.get(number);
    this.#waiting.delete(number);
    if (told !== undefined) resolve(told);
    else reject(fault ? new Fault(fault.path, fault.expected, fault.given) : new Error(message));
  }

  #failed(event) {
    event.preventDefault();
    this.#broken = true;
    for (const { reject } of this.#waiting.values()) reject(new Error("worker"));
    this.#waiting.clear();
  }
}
