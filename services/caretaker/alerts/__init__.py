"""The alerts that the caretaker sends."""
