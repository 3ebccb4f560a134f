"""Everything that brings data back: ``recover``, ``repair``, and the restores that they are built from."""
