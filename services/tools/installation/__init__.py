"""An installation, under ``thidua serve`` or Compose, and its parts. Every job of the tools builds on it."""
