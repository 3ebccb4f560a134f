"""The process ``reporting``, which runs projector, archive and portal together."""
