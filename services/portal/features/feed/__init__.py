"""The HTTP feed of archived events."""
