"""Queries about the conference."""
