"""The names under which files are cited. A file's own name may identify a person, and the log is permanent."""

from collections.abc import Iterator
from typing import Any, Final

_HASH_DIGITS: Final = 8


def neutral_name(sha256: str, own_name: str) -> str:
    """Return a name that consists of the start of a file's hash and its extension."""
    _, dot, ending = own_name.lower().rpartition(".")
    stem = sha256[:_HASH_DIGITS]
    return f"{stem}.{ending}" if dot and ending.isalnum() else stem


def with_neutral_names(data: Any) -> Any:
    """Return an event's *data* with a neutral name for each file that it cites."""
    if isinstance(data, list | tuple):
        return [with_neutral_names(item) for item in data]
    if not isinstance(data, dict):
        return data
    if _is_citation(data):
        return {**data, "name": neutral_name(data["sha256"], data["name"])}
    return {name: with_neutral_names(value) for name, value in data.items()}


def citations_in(data: Any) -> Iterator[dict[str, Any]]:
    """Yield the citation of each file in an event's *data*."""
    if isinstance(data, dict) and _is_citation(data):
        yield data
    elif isinstance(data, dict | list | tuple):
        for part in data.values() if isinstance(data, dict) else data:
            yield from citations_in(part)


def repeats(data: Any, earlier: Any) -> bool:
    """Return whether *data* equals the *earlier* data, in which a file may have its own name instead of the neutral one."""
    if isinstance(data, list) and isinstance(earlier, list):
        return len(data) == len(earlier) and all(map(repeats, data, earlier, strict=False))
    if not (isinstance(data, dict) and isinstance(earlier, dict)):
        return bool(data == earlier)
    if _is_citation(earlier):
        return data in (earlier, with_neutral_names(earlier))
    return data.keys() == earlier.keys() and all(
        repeats(data[name], earlier[name]) for name in data
    )


def _is_citation(data: dict[str, Any]) -> bool:
    return "bytes" in data and all(isinstance(data.get(name), str) for name in ("sha256", "name"))
