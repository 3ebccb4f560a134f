"""What the processes and the commands share."""
