"""Queries about the rulebook."""
