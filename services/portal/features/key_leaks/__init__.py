"""The report of a leaked key, and what came from it."""
