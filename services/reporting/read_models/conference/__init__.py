"""The read models of conferences."""
