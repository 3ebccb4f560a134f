"""The read models of chairs and deputies."""
