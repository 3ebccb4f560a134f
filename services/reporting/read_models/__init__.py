"""The read models by topic: their tables, event handlers and the named queries that other services call."""
