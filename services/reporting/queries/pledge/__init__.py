"""Queries about the pledge."""
