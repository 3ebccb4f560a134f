"""``thidua recover``, which brings back a lost log, its keys or its settings."""
