"""The read models of secret ballots."""
