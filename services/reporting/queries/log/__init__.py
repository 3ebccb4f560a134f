"""Queries about the log."""
