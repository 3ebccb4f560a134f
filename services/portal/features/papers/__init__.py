"""The drafts of official documents."""
