"""Independent verification of a log: authenticate its entries, replay every decision and compare the results."""
