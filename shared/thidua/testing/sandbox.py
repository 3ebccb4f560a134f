"""What the fixture ``thidua_sandbox`` gives a test. The package ``thidua-services`` implements it."""

from datetime import date, datetime
from typing import Protocol

lazy from thidua.client.client import Client


class Sandbox(Protocol):
    """
    A practice log with the cluster and the open year of ``examples/open_year.jsonl``.

    The first of the ``units`` is the chair, and the second the deputy.
    """

    @property
    def year(self) -> str:
        """The subject of the open year."""

    @property
    def units(self) -> tuple[str, ...]:
        """The codes of the cluster's members."""

    @property
    def authority(self) -> Client:
        """The authority's client."""

    @property
    def now(self) -> datetime:
        """The time at which events are signed and arrive."""

    def client(self, unit: str) -> Client:
        """Return the client of a unit, also of one that the test has registered."""

    def advance_to(self, moment: date | datetime) -> None:
        """Move the clock forward, to 09:00 in Vietnam if *moment* is a day. The deadlines on the way take effect."""
