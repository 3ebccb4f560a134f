"""The read models of the units' reports."""
