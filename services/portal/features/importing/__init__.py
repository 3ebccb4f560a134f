"""The import of offices' own tables."""
