"""A deployment's Redis access list, adapted for older Redis versions."""


def known_rights(line: str) -> list[str]:
    """Return an ACL line's arguments for ``ACL SETUSER``, without the optional permission that needs Redis 7.2."""
    return [word for word in line.split()[1:] if word != "+client|setinfo"]
