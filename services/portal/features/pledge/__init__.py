"""The pledge."""
