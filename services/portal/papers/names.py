"""Names as a phrase, and as part of a key."""

import re
from collections.abc import Iterable

from thidua.text import search_form


def join_names(names: Iterable[str]) -> str:
    """Join names with commas, or with semicolons if a name contains a comma."""
    names = list(names)
    return ("; " if any("," in name for name in names) else ", ").join(names)


def slug(name: str) -> str:
    """Return a name as lower-case ASCII words joined by hyphens."""
    return "-".join(re.findall(r"[a-z0-9]+", search_form(name)))
