"""The steps that the restores share."""
