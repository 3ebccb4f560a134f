"""The verification of the log and of its results."""
