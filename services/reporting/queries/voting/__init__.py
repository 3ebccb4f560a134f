"""Queries about voting."""
