// Shows the full address of a unit's calendar, with the calendar token if the installation needs one.
const link = document.getElementById("calendar-file");
const address = document.getElementById("calendar-address");
const token = document.getElementById("calendar-token");

function showAddress() {
  const url = new URL(link.href);
  const secret = token?.value.trim();
  if (secret) url.searchParams.set("token", secret);
  address.value = token && !secret ? "" : url.href;
}

token?.addEventListener("input", showAddress);
address.addEventListener("focus", () => address.select());
showAddress();
