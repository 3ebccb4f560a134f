"""Restoring the log into Redis, trimming it, and clearing the archive's alarm."""
