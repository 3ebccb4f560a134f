"""The good examples of the movement."""
