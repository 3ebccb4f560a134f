"""Recording on a unit's behalf."""
