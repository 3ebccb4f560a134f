"""Making, checking and keeping backups, and the folders that hold them."""
