"""The rating classes of units."""
