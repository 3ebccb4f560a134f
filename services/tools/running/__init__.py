"""Running an installation on one machine, and the operator's commands on a running log."""
