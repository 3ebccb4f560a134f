"""Operator commands to initialise, monitor, restore and trim a log, with a folder for each job."""
