"""Queries about secret ballots."""
