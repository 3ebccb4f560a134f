"""Queries about officers."""
