"""The judges' state in memory, and dry runs against it."""
