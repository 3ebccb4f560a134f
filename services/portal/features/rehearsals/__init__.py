"""The rehearsal of a program's events, with the mechanism and the checks of the desk."""
