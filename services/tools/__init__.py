"""Command-line tools for auditors and operators. Only the entry point imports them."""
