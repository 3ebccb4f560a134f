"""The read models of a cluster's year and its progress."""
