"""The ``thidua`` command line for publishers and auditors; the services package adds more commands."""

import os

# Print plain help text: Rich is slow to import, and screen readers read its box characters aloud.
os.environ.setdefault("TYPER_USE_RICH", "0")  # noqa: TID251 - typer reads no other setting
