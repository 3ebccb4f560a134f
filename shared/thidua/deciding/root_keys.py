"""The names that mark an authority's key as one that the server's operator holds."""

import re


def is_root_key_name(kid: str, first_kid: str) -> bool:
    """Return whether *kid* names the first root key, or one that stands in for it, such as ``BVHTTDL/root-2``."""
    return re.fullmatch(rf"{re.escape(first_kid)}(-[0-9]+)?", kid) is not None
