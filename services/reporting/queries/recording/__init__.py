"""Queries about recording on a unit's behalf."""
