"""Units, clusters and memberships. Every service keeps their state, in ``thidua.deciding``."""
