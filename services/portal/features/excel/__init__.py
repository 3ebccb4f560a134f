"""The Excel forms."""
