"""Queries about scoring."""
