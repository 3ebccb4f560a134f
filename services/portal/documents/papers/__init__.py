"""The builders of official documents."""
