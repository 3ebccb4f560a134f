"""Queries about the registry."""
