"""The commands that make backups and copies of the keys. The caretaker does the work."""
