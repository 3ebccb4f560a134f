"""Downloads of the read models as open data."""
