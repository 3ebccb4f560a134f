"""A year as tables: the cells that show its facts, the draft that changes them, and the planner that finds the events."""
