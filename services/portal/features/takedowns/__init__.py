"""Takedowns of an entry's text or files."""
