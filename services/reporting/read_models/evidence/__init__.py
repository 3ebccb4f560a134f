"""The read models of signed files and papers."""
