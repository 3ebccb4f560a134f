"""Installation of a pinned Redis or Valkey server into the Python environment."""
