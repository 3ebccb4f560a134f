/** The commendation form: only the kinds of recipient that the chosen title allows can be selected. */

// The form's script restores a draft, which may contain the title.
import "./form.js";

const form = document.getElementById("form");
const recipientsByTitle = JSON.parse(document.getElementById("recipients").dataset.byTitle);

function limitRecipients() {
  const allowed = recipientsByTitle[new FormData(form).get("award")] ?? Object.values(recipientsByTitle).flat();
  for (const choice of form.querySelectorAll('input[name="who"]')) {
    const isAllowed = allowed.includes(choice.value);
    choice.closest("label").hidden = !isAllowed;
    choice.checked = isAllowed && (choice.checked || allowed.length === 1);
  }
}

form.addEventListener("change", limitRecipients);
limitRecipients();
