/** The officer's dossier page: key status and access to the stored documents. */

import { tellKey } from "./key_state.js";
import "./stored_files.js";

tellKey();
