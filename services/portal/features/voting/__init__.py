"""Ballots and their counting."""
