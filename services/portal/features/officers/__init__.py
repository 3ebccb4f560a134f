"""A cluster's officers."""
