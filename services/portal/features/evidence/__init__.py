"""The evidence files of units."""
