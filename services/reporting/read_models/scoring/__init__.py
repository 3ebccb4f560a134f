"""The read models of scores and the ranking."""
