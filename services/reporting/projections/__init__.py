"""The read models, by topic. Each module defines one model's tables, event handlers or queries."""
