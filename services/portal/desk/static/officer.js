/** The officer's page of dossiers: the key, and the papers that it opens. */

import { tellKey } from "./key_state.js";
import "./stored_files.js";

tellKey();
