"""Good examples."""
