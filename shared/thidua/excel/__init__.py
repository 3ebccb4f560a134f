"""Spreadsheet forms for units: template generation, validation with cell-level errors, and import and export of events."""
