/** IndexedDB storage that persists between visits: encrypted key files, the unlocked key and pending events. */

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
const STORES = { keys: ["root", "kid"], open: "root", outbox: "id" };

let opened = null;

function database() {
  opened ??= new Promise((resolve, reject) => {
    const asked = indexedDB.open("thidua", 1);
    asked.onupgradeneeded = () => {
      for (const [name, keyPath] of Object.entries(STORES)) asked.result.createObjectStore(name, { keyPath });
    };
    asked.onsuccess = () => {
      // The browser closes the database when the user clears the site's data.
      asked.result.onclose = () => {
        opened = null;
      };
      resolve(asked.result);
    };
    asked.onerror = () => reject(asked.error);
  });
  return opened;
}

/** Run `work` in a durable transaction and return its result; throws Refused if the browser blocks storage. */
async function inTransaction(store, mode, work) {
  try {
    const all = await database();
    return await new Promise((resolve, reject) => {
      const turn = all.transaction(store, mode, { durability: "strict" });
      const asked = work(turn.objectStore(store));
      turn.oncomplete = () => resolve(asked.result);
      turn.onabort = () => reject(turn.error);
    });
  } catch (error) {
    opened = null;
    if (error instanceof DOMException || error === null) throw new Refused(STORAGE_UNAVAILABLE);
    throw error;
  }
}

/** Return the record with the given key, or undefined. */
export const kept = (store, key) => inTransaction(store, "readonly", (all) => all.get(key));
/** Return all records of a store. */
export const everything = (store) => inTransaction(store, "readonly", (all) => all.getAll());
/** Insert a record, replacing any record with the same key. */
export function keep(store, record) {
  // Browsers may evict a site's storage unless it is persistent. Firefox asks the user, so do not wait for the answer.
  if (store === "keys") navigator.storage?.persist?.().catch(() => {});
  return inTransaction(store, "readwrite", (all) => all.put(record));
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
/** Delete a record. */
export const remove = (store, key) => inTransaction(store, "readwrite", (all) => all.delete(key));
