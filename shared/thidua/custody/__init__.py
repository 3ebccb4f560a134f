"""
Local storage and safety checks for the secrets of a secret ballot's voters and trustees.

Secrets are encrypted with a passphrase (:mod:`thidua.custody.sealing`). Each use is recorded in a write-ahead
journal, so that a process restarted after a crash never performs a second, conflicting action.
"""
