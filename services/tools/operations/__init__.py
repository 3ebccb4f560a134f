"""What operators run: a log founded, watched, restored and trimmed."""
