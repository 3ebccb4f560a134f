"""The ``caretaker`` process, which makes the scheduled backups and sends alerts."""
