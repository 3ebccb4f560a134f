/** The reminder texts on a cycle's progress table, which include this site's URL and are copied with a click. */

for (const place of document.querySelectorAll("[data-site]")) place.textContent = location.origin + place.dataset.site;
for (const control of document.querySelectorAll("[data-copy]")) {
  const text = document.getElementById(control.dataset.copy);
  control.addEventListener("click", async () => {
    const fold = text.closest("details");
    for (let open = fold; open !== null; open = open.parentElement.closest("details")) open.open = true;
    const button = fold.querySelector("button");
    try {
      await navigator.clipboard.writeText(text.innerText);
      button.textContent = button.dataset.done;
    } catch {
      // If clipboard access is denied, select the text so that it can be copied by keyboard.
      getSelection().selectAllChildren(text);
    }
  });
}
