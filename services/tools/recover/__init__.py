"""``thidua recover``, which takes an empty machine to a working site."""
