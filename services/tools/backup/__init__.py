"""Commands that back up a running system, verify a backup, and restore it into an empty system."""
