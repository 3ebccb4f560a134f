"""Award proposals and decisions."""
