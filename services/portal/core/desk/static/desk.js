/** The home screens: key status, drafts awaiting a signature, and signed events without a response yet. */

import { draftOf, tidyDrafts } from "./drafts.js";
import { showOffers } from "./key_offers.js";
import { tellKey } from "./key_state.js";
import { maySign, watchKey } from "./keys.js";
import { tellPending } from "./pending.js";
import { offerUnsavedReceipts } from "./receipt_export.js";
import "./reminders.js";
import { watchWaitingDrafts } from "./waiting_drafts.js";
import { remember } from "./who.js";

const { code, root } = document.getElementById("key").dataset;
remember(code, document.getElementById("pending").dataset.name);
tellKey();
if (maySign()) watchKey(root, showOffers);
tellPending();
offerUnsavedReceipts();
watchWaitingDrafts();
tidyDrafts();
for (const mark of document.querySelectorAll("[data-draft]")) mark.hidden = draftOf(mark.dataset.draft) === null;
