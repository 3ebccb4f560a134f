"""The set-up of a cluster's year."""
