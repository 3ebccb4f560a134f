"""Queries about reports."""
