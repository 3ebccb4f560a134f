"""Nominations and eligibility."""
