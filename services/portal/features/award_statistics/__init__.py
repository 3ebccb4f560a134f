"""The yearly statistics of all awards."""
