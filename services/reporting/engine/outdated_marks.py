"""The marks of results and filed papers whose basis has changed. They are plain values, so a snapshot can name them."""

from dataclasses import dataclass
from typing import Final, Literal, NamedTuple

Cause = Literal[
    "ranking",
    "annulment",
    "reopened",
    "facts",
    "eligibility",
    "quota",
    "rules",
    "attendance",
    "membership",
    "reward",
    "signature",
    "text",
]
Kind = Literal[
    "ranking", "ballot", "proposal", "approval", "minutes", "cluster-report", "award", "pledge"
]


_MAX_NAMED: Final = 3


@dataclass(frozen=True, slots=True)
class TextChange:
    """What a filed paper states at one place, and what it would state now. The texts are in Vietnamese."""

    place: str
    before: str
    after: str

    def __str__(self) -> str:
        return f"{self.place}: {self.before} → {self.after}"


@dataclass(frozen=True, slots=True)
class OutdatedResult:
    """
    A published result that the facts no longer give. The ranking's mark also covers its classes and eligibility.

    ``name`` is the code of the ballot, the title of a proposal or an award, or the conference of minutes.
    ``position`` is the log position of the result, and ``since`` that of the entry which shows the cause: a newer
    ``ranking``, an ``annulment``, ``reopened`` scoring, ``facts`` that now give another ranking, the unit's loss of
    ``eligibility``, another ``quota``, corrected voting ``rules`` or ``attendance``, a change of ``membership``,
    another amount of ``reward``, or a withdrawn ``signature`` on the pledge. A filed paper is outdated by its
    ``text``, whose ``changes`` are listed.
    """

    kind: Kind
    name: str | None
    unit: str | None
    cause: Cause
    position: int
    since: int
    changes: tuple[TextChange, ...] = ()

    @property
    def summary(self) -> str:
        """The first changes, and the number of the others."""
        named, others = self.changes[:_MAX_NAMED], self.changes[_MAX_NAMED:]
        text = ". ".join(str(change).removesuffix(".") for change in named)
        return text + (f" (và {len(others)} thay đổi khác)" if others else "")


class FiledPaper(NamedTuple):
    """A paper in force. Its latest entry is at ``position``, and its file was attached at ``filed_at``."""

    kind: Literal["minutes", "cluster-report"]
    name: str | None
    position: int
    filed_at: int
