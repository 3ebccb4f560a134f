"""The process runner and the reverse proxy that ``thidua serve`` and ``thidua demo`` share."""
