"""Scenarios: data files that describe a cluster's year, and a player that publishes them event by event."""
