"""The read models of the log itself: timeline, search, corrections, and refused or parked entries."""
