"""The log's entries, restores and versions of the decision rules."""
