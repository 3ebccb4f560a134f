"""The home pages and the help pages."""
