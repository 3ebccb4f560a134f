"""How a child process ended, in words."""

import signal


def describe_exit(code: int) -> tuple[str, str]:
    """Return a Vietnamese and an English phrase for an exit code of ``subprocess``, where -N means signal N."""
    if code >= 0:
        return f"dừng với mã {code}", f"ended with code {code}"
    try:
        name = signal.Signals(-code).name
    except ValueError:  # Real-time signals have no names.
        name = str(-code)
    return f"bị dừng bởi tín hiệu {name}", f"was ended by signal {name}"
