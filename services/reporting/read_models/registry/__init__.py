"""The read models of authorities, units and clusters."""
