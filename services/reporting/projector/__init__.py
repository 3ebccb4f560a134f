"""Applying the log to all projections: live, in a rebuild, or up to an earlier position."""
