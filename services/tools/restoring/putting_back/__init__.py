"""The putting back of lost entries from the offices' receipts, before a recovered system starts."""
