"""The parts of an event's subject."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import cached_property, lru_cache
from typing import Final


@dataclass(frozen=True)
class Subject:
    """
    An authority's registry, such as ``BVHTTDL``, or a cycle, such as ``BVHTTDL/BGPB/2020``.

    The codes are not validated. Asking a registry for its cluster or year raises ``ValueError``.
    """

    text: str

    @cached_property
    def is_cycle(self) -> bool:
        return "/" in self.text

    @cached_property
    def authority(self) -> str:
        return self._part(0)

    @cached_property
    def cluster(self) -> str:
        return self._part(1)

    @cached_property
    def year(self) -> int:
        return int(self._part(2))

    @cached_property
    def cluster_path(self) -> str:
        """The cluster as ``<authority>/<cluster>``, which is unique in the log."""
        return f"{self.authority}/{self.cluster}"

    def _part(self, index: int) -> str:
        parts = self.text.split("/")
        if index >= len(parts):
            raise ValueError(f"{self.text!r} is not the subject of a cycle.")
        return parts[index]


parse_subject: Final[Callable[[str], Subject]] = lru_cache(maxsize=4096)(Subject)
"""Return a subject's parts. They are cached, because a page asks for the same few many times."""
