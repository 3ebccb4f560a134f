"""The check of a file against what an evidence store takes, before any upload."""

from collections.abc import Sequence
from typing import Any, BinaryIO, NamedTuple

from thidua.client.answers import has_fields
from thidua.file_types import (
    DEFAULT_MAX_BYTES,
    DEFAULT_TYPES,
    detect_office_file_type,
    detect_type,
    extension_matches,
)
from thidua.refusals import Code, problem
lazy from thidua.client.door_client import DoorClient


class FileLimits(NamedTuple):
    """The size in bytes and the types that a store takes; by default, those of a door without settings."""

    most_bytes: int = DEFAULT_MAX_BYTES
    types: Sequence[str] = DEFAULT_TYPES

    @classmethod
    def of_site(cls, door: DoorClient) -> FileLimits:
        """Ask a site for its limits. Raise ``RetryError`` in an outage."""
        document = door.request("GET", "/v1/evidence", has_fields("max_file")).document
        return cls(
            document.get("max_file", DEFAULT_MAX_BYTES), document.get("types", DEFAULT_TYPES)
        )

    def refusal(self, name: str, size: int, content: BinaryIO) -> dict[str, Any] | None:
        """Return the problem with which the store would refuse a file for its size or type, if it would."""
        if size > self.most_bytes:
            return problem(Code.EVIDENCE_TOO_LARGE, {"given": size, "expected": self.most_bytes})
        kind = detect_type(content, detect_office_file_type)
        if kind is None or kind not in self.types or not extension_matches(name, kind):
            return problem(Code.EVIDENCE_TYPE, {"given": kind or "?", "expected": list(self.types)})
        return None
