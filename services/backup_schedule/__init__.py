"""When the caretaker makes its backups, and what it knows about them."""
