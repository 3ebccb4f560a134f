"""A cycle's progress, as a whole and for each unit."""
