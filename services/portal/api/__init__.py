"""The JSON API over the read models and the archive."""
