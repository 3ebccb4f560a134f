"""Vietnamese and English label tables for event types, fields and codes; used only for display."""
