/** Texts to send to others: with this site's address in them, and copied by a click. */

import { tellKey } from "./key_state.js";

for (const place of document.querySelectorAll("[data-site]")) place.textContent = location.origin + place.dataset.site;
for (const button of document.querySelectorAll("[data-copy]")) {
  const text = document.getElementById(button.dataset.copy);
  button.addEventListener("click", async () => {
    try {
      await navigator.clipboard.writeText(text.innerText);
      button.textContent = button.dataset.done;
    } catch {
      // Where the browser does not let a page copy, the text is marked for the keyboard.
      getSelection().selectAllChildren(text);
    }
  });
}
tellKey();
