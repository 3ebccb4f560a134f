"""Queries about evidence."""
