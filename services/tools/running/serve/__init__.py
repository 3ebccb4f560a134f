"""The single-machine deployment: ``thidua serve`` and ``thidua admin``."""
