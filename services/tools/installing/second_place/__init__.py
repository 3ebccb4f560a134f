"""``thidua second-place``, which puts the commit point and the scheduled backups on other hardware."""
