"""``thidua serve`` and ``thidua admin``: running an installation on one machine."""
