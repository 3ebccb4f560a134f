"""
Cryptography of secret ballots for voters, trustees and auditors; it needs no message broker or database.

Formats and formulas follow the Belenios specification 2.0, so `belenios-tool` can read the same archives.
Callers supply randomness as a function: ``chance(n)`` is uniform in [0, n). This package stores no secrets.
"""
