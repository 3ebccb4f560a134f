"""The library for publishers and auditors of an emulation cluster's ledger: signed events, the log and its proofs."""

import sys

from thidua.former_names import FormerNames

sys.meta_path.append(FormerNames)
