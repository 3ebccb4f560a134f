"""
The personal data vault: a separate database from which personal data can be erased.

The log contains only commitments (hashes) of this data. Only the operator's commands and the scheduled
backup open the vault.
"""
