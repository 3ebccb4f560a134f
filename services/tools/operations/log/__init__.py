"""The subcommands of ``thidua log``."""
