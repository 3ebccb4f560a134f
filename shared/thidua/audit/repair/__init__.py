"""The audit of a repair: a replay of the history that a restore interrupted, compared with the log."""
