"""Scores and the ranking."""
