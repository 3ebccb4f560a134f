"""Inspections of the movement."""
