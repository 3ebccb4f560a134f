"""The key files with which the operator signs for the authority, and those of the door."""
