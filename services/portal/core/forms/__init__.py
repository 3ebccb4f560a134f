"""Forms generated from the event schemas: fields, parsing and display."""
