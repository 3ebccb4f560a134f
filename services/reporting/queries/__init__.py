"""The named queries through which other services read the read models."""
