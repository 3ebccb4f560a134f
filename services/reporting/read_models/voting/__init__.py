"""The read models of ballots and their outcomes."""
