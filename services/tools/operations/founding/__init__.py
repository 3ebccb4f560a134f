"""A new log's keys and first entries, and the files that record them."""
