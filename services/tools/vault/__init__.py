"""
The personal data vault: a separate database from which personal data can be erased.

The log contains only commitments (hashes) of this data. No running service opens the vault.
"""
