"""The vault of personal data: its store, its backups and their restoring."""
