/**
 * How a device follows a conference: it waits on the stage, which is rendered once for the whole hall, and fetches
 * its own screen only when that may have changed. changes.py explains `phase`, `version` and `votes`.
 */

import { fetchInTime } from "./deadline.js";
import { failureOf, follow, showFailure, UNANSWERED, whenVisible } from "./following.js";

/** The least time between two fetches of the own screen in one phase. */
const PACE_MS = 3000;
/** The whole hall gets a new stage before anybody asks for a screen, and then not everybody asks at once. */
const YIELD_MS = 300;
const SPREAD_MS = 1000;
const SCREEN_SECONDS = 15;
const NOT_MODIFIED = 304;

export class HallFollower {
  /** While this is true, the page is left as it is. */
  isPaused = false;
  #page;
  #own;
  #part = null;
  #tag = "";
  #timer = 0;
  #dueAt = Infinity;
  #fetchedAt = 0;
  #fetching = 0;
  #failures = { stage: null, screen: null };

  /**
   * `stage` and `screen` are the addresses, and `own` is the dataset of the screen that the page has, if it has one.
   * `onScreen` receives each newer screen's element. `onStage(part, isAhead)` receives a stage that is newer than
   * the screen; `isAhead` means that the rest of the screen may contradict it.
   */
  constructor(page) {
    this.#page = page;
    this.#own = { position: "0", ...page.own };
  }

  start() {
    follow(this.#page.stage, {
      after: Number(this.#own.position),
      onPart: (part) => {
        this.#part = part;
        this.#reconcile();
      },
      onExpiry: () => this.#schedule(SPREAD_MS * Math.random()),
      onFailure: (failure) => this.#noteFailure("stage", failure),
    });
  }

  /**
   * Fetch the own screen now, and return the log position of the screen that the page then has.
   *
   * With `isForced`, the page gets the screen even if it has not changed.
   */
  async refresh({ isForced = false } = {}) {
    if (isForced) this.#tag = "";
    clearTimeout(this.#timer);
    this.#dueAt = Infinity;
    this.#fetching += 1;
    const failure = await this.#fetchScreen();
    this.#fetching -= 1;
    this.#fetchedAt = Date.now();
    this.#noteFailure("screen", failure);
    if (failure !== null) this.#schedule(PACE_MS);
    this.#reconcile();
    return Number(this.#own.position);
  }

  /** Fetch the own screen, and return how that failed, or null. */
  async #fetchScreen() {
    try {
      const headers = { "if-none-match": this.#tag };
      const response = await fetchInTime(this.#page.screen, { headers }, SCREEN_SECONDS);
      if (response.status === NOT_MODIFIED) return null;
      if (!response.ok) return failureOf(response);
      this.#take(await response.text(), response.headers.get("etag"));
      return null;
    } catch {
      return UNANSWERED;
    }
  }

  #take(html, tag) {
    const fresh = new DOMParser().parseFromString(html, "text/html").getElementById("live");
    if (this.isPaused || fresh === null || Number(fresh.dataset.position) < Number(this.#own.position)) return;
    this.#tag = tag;
    this.#own = { ...fresh.dataset };
    this.#page.onScreen(fresh);
    // Before the browser paints, so that an older stage never replaces a newer one.
    this.#reconcile();
  }

  #reconcile() {
    const part = this.#part;
    const own = this.#own;
    if (part === null || part.position <= Number(own.position)) return;
    const isAhead = part.phase !== own.phase;
    if ("followsAll" in own) {
      // Her own screen would come after the whole hall's stage. Her forms stay, because she may be typing.
      if (isAhead && !this.isPaused) this.#page.onStage(part, false);
      // Whoever presides or records has lists and forms that each vote changes, and her own choice of stage.
      this.#schedule(Math.max(0, this.#fetchedAt + YIELD_MS - Date.now()));
      return;
    }
    const isOutdated = part.version !== own.version || part.votes[own.code] > Number(own.position);
    if (!this.isPaused && (isAhead || !isOutdated)) this.#page.onStage(part, isAhead);
    const delay = YIELD_MS + SPREAD_MS * Math.random();
    if (isAhead) this.#schedule(delay);
    else if (isOutdated) this.#schedule(Math.max(delay, this.#fetchedAt + PACE_MS - Date.now()));
  }

  /** Fetch the own screen within `delay`. A fetch that is under way looks again when it ends. */
  #schedule(delay) {
    const dueAt = Date.now() + delay;
    if (this.#fetching > 0 || dueAt >= this.#dueAt) return;
    clearTimeout(this.#timer);
    this.#dueAt = dueAt;
    this.#timer = setTimeout(() => whenVisible().then(() => this.refresh()), delay);
  }

  #noteFailure(request, failure) {
    this.#failures[request] = failure;
    showFailure(this.#failures.stage ?? this.#failures.screen);
  }
}
