"""Queries about a year."""
