/** IndexedDB storage that persists between visits: encrypted key files, the unlocked key, pending events, receipts and ballots' secrets. */

import { Refused } from "./faults.js";

const STORAGE_UNAVAILABLE = {
  code: "BROWSER_KEEPS_NOTHING",
  title_vi: "Trình duyệt không cho trang lưu dữ liệu",
  detail_vi: "Chưa ký và chưa gửi gì.",
  fix_vi: "Hãy mở trang ở cửa sổ thường (không phải cửa sổ ẩn danh), kiểm tra chỗ trống trên đĩa, rồi làm lại.",
  title_en: "The browser does not allow this page to store data",
  detail_en: "Nothing was signed or sent.",
  fix_en: "Open the page in a normal window (not a private one), check that the disk has free space, and try again.",
};
// An open tab would block an upgrade, so each later store has its own database.
const STORES = {
  thidua: { keys: ["root", "kid"], open: "root", outbox: "id" },
  "thidua-receipts": { receipts: "id" },
  "thidua-ballots": { ballots: "id" },
  "thidua-logs": { logs: "id" },
};

let opened = {};

function database(store) {
  const databaseName = Object.keys(STORES).find((name) => store in STORES[name]);
  opened[databaseName] ??= new Promise((resolve, reject) => {
    const asked = indexedDB.open(databaseName, 1);
    asked.onupgradeneeded = () => {
      for (const [name, keyPath] of Object.entries(STORES[databaseName])) asked.result.createObjectStore(name, { keyPath });
    };
    asked.onsuccess = () => {
      // The browser closes the database when the user clears the site's data.
      asked.result.onclose = () => {
        opened = {};
      };
      resolve(asked.result);
    };
    asked.onerror = () => reject(asked.error);
  });
  return opened[databaseName];
}

/** Run `work` in a durable transaction and return its result; throws Refused if the browser blocks storage. */
async function inTransaction(store, mode, work) {
  const finished = new AbortController();
  try {
    const all = await database(store);
    return await new Promise((resolve, reject) => {
      const turn = all.transaction(store, mode, { durability: "strict" });
      const asked = work(turn.objectStore(store));
      turn.oncomplete = () => resolve(asked.result);
      turn.onabort = () => reject(turn.error);
      // When the site's data is cleared, Chromium may neither complete nor abort a transaction that is committing.
      all.addEventListener("close", () => reject(new Refused(STORAGE_UNAVAILABLE)), { signal: finished.signal });
    });
  } catch (error) {
    opened = {};
    if (error instanceof DOMException || error === null) throw new Refused(STORAGE_UNAVAILABLE);
    throw error;
  } finally {
    finished.abort();
  }
}

export const kept = (store, key) => inTransaction(store, "readonly", (all) => all.get(key));
export const everything = (store) => inTransaction(store, "readonly", (all) => all.getAll());

function persistSecrets(store) {
  // Browsers may evict a site's storage unless it is persistent. Firefox asks the user, so do not wait for the answer.
  if (store === "keys" || store === "ballots") navigator.storage?.persist?.().catch(() => {});
}

/** Insert or replace a record. */
export function keep(store, record) {
  persistSecrets(store);
  return inTransaction(store, "readwrite", (all) => all.put(record));
}

/** Atomically store a record if `isExpected` accepts what is stored under its id, and return whether it did. */
export async function keepIf(store, record, isExpected) {
  persistSecrets(store);
  const previous = await inTransaction(store, "readwrite", (all) => {
    const asked = all.get(record.id);
    asked.onsuccess = () => {
      if (isExpected(asked.result)) all.put(record);
    };
    return asked;
  });
  return isExpected(previous);
}

/** Atomically replace a record with the result of `change`, unless that result is falsy. */
export const renew = (store, key, change) =>
  inTransaction(store, "readwrite", (all) => {
    const asked = all.get(key);
    asked.onsuccess = () => {
      const next = asked.result && change(asked.result);
      if (next) all.put(next);
    };
    return asked;
  });
export const remove = (store, key) => inTransaction(store, "readwrite", (all) => all.delete(key));
