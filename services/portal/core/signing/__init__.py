"""Batches of events that a user reviews and signs with one confirmation."""
