"""Reports and other submissions."""
