"""The commands that show an installation's health."""
