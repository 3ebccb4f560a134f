"""
The results of a client's typed reads, such as ``read_ranking``.

A field that a later server adds is ignored. A state is a plain text, so that a new one is no error. A field
named ``rx`` is the time at which the event arrived, or the start of the day that a paper states.
"""

from collections.abc import Mapping
from datetime import date
from decimal import Decimal
from typing import Annotated

from pydantic import AfterValidator, AwareDatetime, BaseModel, ConfigDict, Field, WrapSerializer

__all__ = [
    "Award",
    "Ballot",
    "CitedFile",
    "Officer",
    "Officers",
    "Pledge",
    "RankedUnit",
    "Ranking",
    "Report",
    "Rows",
    "ScoreReason",
    "Signature",
    "Task",
    "Unit",
]


class _FrozenDict[V](frozendict[str, V]):
    """A ``frozendict`` that is printed like a ``dict``, as the manual's examples show it."""

    def __repr__(self) -> str:
        return repr(dict(self))


type _FrozenMapping[V] = Annotated[
    Mapping[str, V],
    AfterValidator(_FrozenDict),
    WrapSerializer(lambda mapping, serialise: serialise(dict(mapping))),
]


class _Model(BaseModel):
    model_config = ConfigDict(frozen=True, extra="ignore", defer_build=True)


class _Whole(_Model):
    """The whole result of a read. ``position`` is the log position that it reflects, and is not compared."""

    position: int = Field(default=0, repr=False, exclude=True)

    def __eq__(self, other: object) -> bool:
        return type(other) is type(self) and self._content() == other._content()

    def __hash__(self) -> int:
        return hash(self._content())

    def _content(self) -> tuple[object, ...]:
        return tuple(value for name, value in self if name != "position")


class Rows[RowT](tuple[RowT, ...]):  # noqa: SLOT001 - a tuple's subclass cannot have slots
    """The result of a read that gives a list. ``position`` is the log position that it reflects."""

    position: int = 0


class CitedFile(_Model):
    """An evidence file that an event cites."""

    sha256: str
    name: str


class Report(_Model):
    """A unit's current report of one ``kind``: ``half-year``, ``yearly``, or ``period`` with its ``period``."""

    unit: str
    kind: str
    rx: AwareDatetime
    period: str | None = None
    summary: str | None = None
    figures: _FrozenMapping[Decimal] = Field(default_factory=_FrozenDict)
    evidence: tuple[CitedFile, ...] = ()


class ScoreReason(_Model):
    """Why a unit has ``points`` for a ``criterion``, or why it gained or lost them outside the table."""

    kind: str
    criterion: str | None = None
    points: Decimal | None = None
    reason: str | None = None


class RankedUnit(_Model):
    """A unit's place. ``total`` is ``base`` with ``bonus`` and without ``minus``; ``tie`` names the rule that decided a tie."""

    unit: str
    rank: int
    total: Decimal
    base: Decimal = Decimal(0)
    bonus: Decimal = Decimal(0)
    minus: Decimal = Decimal(0)
    self_score: Decimal = Decimal(0)
    has_self_score: bool = True
    tie: str | None = None
    reasons: tuple[ScoreReason, ...] = ()


class Ranking(_Whole):
    """
    A year's ranking, best first. It is provisional until it is ``approved``.

    It may change if scoring was ``reopened``, or if a correction has made it ``outdated``.
    """

    rows: tuple[RankedUnit, ...]
    version: int = 1
    approved: AwareDatetime | None = None
    reopened: AwareDatetime | None = None
    outdated: bool = False
    left_out: tuple[str, ...] = ()

    def row(self, unit: str) -> RankedUnit | None:
        """Return the place of a *unit*, or ``None`` if it is not ranked."""
        return next((row for row in self.rows if row.unit == unit), None)


class Ballot(_Model):
    """
    A ballot ``about`` a title, or about the office ``chair`` or ``deputy`` in ``for_year``.

    Its ``state`` is ``open``, ``closed``, ``tallied``, ``decided`` or ``void``. ``passed`` has the winners by vote;
    those who won a tie are in ``chosen``. One that the authority has ``annulled`` is void.
    """

    ballot: str
    about: str
    state: str
    mode: str = "roll-call"
    for_year: int | None = None
    round: int = 1
    nominees: tuple[str, ...] = ()
    closes: AwareDatetime | None = None
    votes: _FrozenMapping[int] = Field(default_factory=_FrozenDict)
    needed: int | None = None
    passed: tuple[str, ...] = ()
    chosen: tuple[str, ...] = ()
    annulled: AwareDatetime | None = None
    outdated: bool = False
    """Whether a later correction means that the vote would have another result."""


class Officer(_Model):
    """A unit in an ``office``, with its ``status`` since the day ``on``, such as ``elected``, ``recognised`` or ``refused``."""

    unit: str
    office: str
    status: str
    on: date | None = None


class Officers(_Whole):
    """A year's chair, which is ``None`` while the seat is vacant, its deputies, and every step that named or ended one."""

    chair: Officer | None = None
    deputies: tuple[Officer, ...] = ()
    history: tuple[Officer, ...] = ()


class Award(_Model):
    """An award in force. ``reward`` is in đồng. An ``imported`` one has no ``cluster``, ``code`` or ``reward``."""

    year: int
    title: str
    cluster: str | None = None
    code: str | None = None
    recipient: str = "unit"
    decision: str | None = None
    decided_on: date | None = None
    reward: int | None = None
    imported: bool = False


class Unit(_Model):
    """A unit with its ``awards`` of all years. ``ended`` is the first day on which it no longer exists."""

    unit: str
    ended: date | None = None
    awards: tuple[Award, ...] = ()


class Signature(_Model):
    """A unit's ``answer`` to the pledge, such as ``signed`` or ``declined``."""

    unit: str
    answer: str
    signer_role: str | None = None
    reason: str | None = None
    rx: AwareDatetime | None = None


class Pledge(_Whole):
    """A year's pledge. ``version`` is what a signature must name."""

    version: int
    state: str
    theme: str | None = None
    text: str | None = None
    members: tuple[str, ...] = ()
    signatures: tuple[Signature, ...] = ()
    outdated: bool = False


class Task(_Model):
    """
    What a unit must or may do: publish ``event`` about ``subject`` with the fields ``ids``, by ``last_day``.

    ``url`` is the path at which a person does it. A task is not ``due`` before its season. ``file`` is a file that a
    restore has lost, and that the unit may upload again.
    """

    event: str
    subject: str
    title: str
    required: bool = True
    due: bool = True
    overdue: bool = False
    last_day: date | None = None
    until: AwareDatetime | None = None
    ids: _FrozenMapping[str | int] = Field(default_factory=_FrozenDict)
    url: str = ""
    file: CitedFile | None = None
