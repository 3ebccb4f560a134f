"""The commands that replace keys and passwords, and that grant access."""
