"""The personal data vault: an erasable store of the values behind the log's commitments, which no running service opens."""
