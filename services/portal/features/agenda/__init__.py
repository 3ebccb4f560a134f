"""A unit's tasks and deadlines for other programs."""
