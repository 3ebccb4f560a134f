/** Pages that only show submissions and files: key status, printing, and the download that the visitor came for. */

import { tellKey } from "./key_state.js";
import { openStored } from "./stored_files.js";

const download = document.querySelector("#tai :is([data-sha256], [data-archive])");
let isWanted = download !== null && (location.hash === "#tai" || "sha256" in download.dataset);

tellKey((key) => {
  const help = document.getElementById("access");
  if (help !== null) help.hidden = key !== null;
  if (key === null || !isWanted) return;
  isWanted = false;
  openStored(download);
});
document.getElementById("print")?.addEventListener("click", () => print());
