"""The read models of what was recorded from paper."""
