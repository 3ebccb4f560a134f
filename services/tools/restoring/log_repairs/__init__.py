"""Repairs of a running log: its clock, stray entries, and trimming Redis."""
