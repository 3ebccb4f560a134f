/** The checkpoint that this browser names in its events, so that the history before them cannot be changed unnoticed. */

import { fetchInTime } from "./deadline.js";

const TIMEOUT_SECONDS = 2;
/** The checkpoint fetched last for each log, until it is stored. */
const fetched = new Map();

const storageKey = (origin) => `thidua/checkpoint/${origin}`;

/** Return `{ size, root, key }` for a checkpoint of the log `origin`, or null for any other text. */
function parse(note, origin) {
  const [name, size, root, ...rest] = note.split("\n");
  if (name !== origin || !/^\d{1,15}$/.test(size) || !/^[A-Za-z0-9+/]{43}=$/.test(root)) return null;
  // The log's signature comes first and starts with the id of its key.
  const key = rest.find((line) => line.startsWith("— "))?.split(" ")[2]?.slice(0, 5);
  return { size: Number(size), root: root.replaceAll("+", "-").replaceAll("/", "_").slice(0, 43), key };
}

/**
 * Return the event attribute `seen`: the checkpoint stored earlier if it is of the same log, otherwise the latest.
 * The latest would not reveal a log that was rolled back and has grown again.
 *
 * Returns undefined if the archive does not answer, which must not keep anybody from signing.
 */
export async function seenCheckpoint(origin) {
  fetched.delete(origin);
  try {
    const response = await fetchInTime("/archive/checkpoint", {}, TIMEOUT_SECONDS);
    const latest = parse(await response.text(), origin);
    if (latest === null) return undefined;
    fetched.set(origin, latest);
    const before = JSON.parse(localStorage.getItem(storageKey(origin)));
    const isSameLog = before !== null && before.key === latest.key && !origin.startsWith("sandbox/");
    const { size, root } = isSameLog ? before : latest;
    return { size, root };
  } catch {
    return undefined;
  }
}

/** Store the checkpoint fetched last for later events. Call this once an event that names the previous one is recorded. */
export function keepLatestCheckpoint(origin) {
  try {
    if (fetched.has(origin)) localStorage.setItem(storageKey(origin), JSON.stringify(fetched.get(origin)));
  } catch {
    // A storage error must not hide the event's outcome.
  }
  fetched.delete(origin);
}
