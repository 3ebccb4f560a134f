"""Operator commands to initialise, monitor, restore and trim a log."""
