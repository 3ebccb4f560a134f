/** Reminder texts on the chair's dashboard, which include this site's URL and are copied with a click. */

import { tellKey } from "./key_state.js";

for (const place of document.querySelectorAll("[data-site]")) place.textContent = location.origin + place.dataset.site;
for (const button of document.querySelectorAll("[data-copy]")) {
  const text = document.getElementById(button.dataset.copy);
  button.addEventListener("click", async () => {
    try {
      await navigator.clipboard.writeText(text.innerText);
      button.textContent = button.dataset.done;
    } catch {
      // If clipboard access is denied, select the text so that it can be copied by keyboard.
      getSelection().selectAllChildren(text);
    }
  });
}
tellKey();
