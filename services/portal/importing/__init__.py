"""The importer, which reads an office's own tables."""
