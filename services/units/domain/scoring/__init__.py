"""Scores: sheets, cross-checks, adjustments, protests, reviews and the ranking."""
