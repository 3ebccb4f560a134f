"""The rulebook, and its suggested values."""
