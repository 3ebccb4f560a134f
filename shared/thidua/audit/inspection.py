"""What the application reads from a verified log for an auditor: its papers and its years' results. Texts are messages."""

from collections.abc import Callable, Iterable
from contextlib import AbstractContextManager
from typing import NamedTuple, Protocol

lazy from thidua.audit.paper_differences import Difference, FilledBlank
lazy from thidua.audit.paper_files import Content, Paper
lazy from thidua.audit.verified_archive import HeldFolder

type Inspecting = Callable[[HeldFolder], AbstractContextManager["Inspection"]]


class Step(NamedTuple):
    """An event that an office signed."""

    position: int
    time: str
    office: str
    kid: str
    sentence: str


class Change(NamedTuple):
    """A result that changed, and the events that changed it. ``before`` is empty for a result that is new."""

    cycle: str
    result: str
    before: str
    after: str
    steps: tuple[Step, ...]


class Figure(NamedTuple):
    """A year's result at some position."""

    cycle: str
    name: str
    text: str


class Year(NamedTuple):
    """A year's results by name, what needs review, and what changed after the conference (``None`` if it has had none)."""

    cycle: str
    name: str
    results: tuple[tuple[str, str], ...]
    notes: tuple[str, ...]
    changes: tuple[Change, ...] | None


class Overtaken(NamedTuple):
    """
    An award or a ranking on a paper that the log's end does not support.

    It ``is_contradicted`` unless the paper is a marked draft, the log once recorded it so, or it is still undecided.
    """

    text: str
    is_contradicted: bool


class RebuiltPaper(NamedTuple):
    """A paper as the log alone gives it, with what an auditor's copy has in its blanks and where else that differs."""

    cycle: str
    kind: str
    name: str
    raw: bytes
    content: "Content"  # noqa: UP037 - defining the class would import the readers of papers
    blanks: tuple[FilledBlank, ...] = ()
    differences: tuple[Difference, ...] = ()
    overtaken: tuple[Overtaken, ...] = ()


class Inspection(Protocol):
    """The reader that ``thidua-services`` registers under the entry point ``thidua.results``."""

    def rebuild(self, papers: list[Paper], position: int) -> list[RebuiltPaper | None]:
        """Return the document that each paper is, or resembles most, as of *position*."""

    def changes_after(self, position: int, cycle: str | None) -> tuple[Change, ...]:
        """Return the changes to the results of *cycle*, or of every year that was open by *position*."""

    def figures(self, position: int, cycle: str | None) -> tuple[Figure, ...]:
        """Return the results at *position* of *cycle*, or of every year that was open by then."""

    def years(self) -> tuple[Year, ...]:
        """Return every year, the newest first."""

    def describe(self, positions: Iterable[int]) -> dict[int, Step]:
        """Return the entries at *positions* in words."""
