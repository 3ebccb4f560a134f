"""The launch of the movement, and the pledge."""
