"""Units and clusters."""
