"""Data structures for the explanation of a result: the log entries that it depends on, and why each one matters."""

from dataclasses import asdict, dataclass, field
from decimal import Decimal
from typing import Any, Final, Literal, NamedTuple, TypeGuard

from thidua.audit.caveats import Caveat, Severity
from thidua.contracts.base import Share, format_points
from thidua.language import Bilingual
lazy from services.tools.auditing.facts import RecordedEvent
lazy from thidua.contracts import EventData

NO_TEXT: Final = Bilingual("", "")


@dataclass(slots=True)
class ExplanationEntry:
    """
    One log entry in the explanation of a result, with the reasons why it matters and the figures computed from it.

    The field ``sentence`` describes the entry in words, ``signer`` is its signing key, and ``rx`` is its
    arrival time. The field ``proof`` is the Merkle proof that the entry is in the log.
    """

    position: int
    hash: str
    why: list[Bilingual] = field(default_factory=list)
    figures: list[Bilingual] = field(default_factory=list)
    sentence: Bilingual = NO_TEXT
    rx: str = ""
    signer: str = ""
    proof: tuple[str, ...] = ()


@dataclass(slots=True)
class Inconsistency:
    """A problem found while explaining a result: an inconsistency or a missing log entry, with its position if it has one."""

    position: int | None
    words: Bilingual


NoteKind = Literal["tie", "version", "change", "exemption"]


class Note(NamedTuple):
    """A line of the summary, about the entry at ``position``. That of a change is shown with the entry's sentence and signer."""

    kind: NoteKind
    position: int
    words: Bilingual


@dataclass(slots=True)
class Explanation:
    """
    The explanation of a result: its conclusion, the log entries it depends on, and any inconsistencies.

    The explanation is complete if the list ``findings`` is empty. If the conclusion is simply the description
    of one log entry, ``concluded_by`` holds that entry's position.
    """

    result: str
    conclusion: Bilingual = NO_TEXT
    concluded_by: int | None = None
    links: dict[int, ExplanationEntry] = field(default_factory=dict)
    findings: list[Inconsistency] = field(default_factory=list)
    outdated: list[Inconsistency] = field(default_factory=list)
    """The results in the chain whose basis has changed since. They do not make the chain incomplete."""
    caveats: list[Caveat] = field(default_factory=list)
    """What the result could depend on, but the log proves only by the operator's word."""
    notes: list[Note] = field(default_factory=list)
    """The ties on the way to the result, its versions, and the changes between them."""
    not_found: Inconsistency | None = None
    """The finding that the log has no such result. It is a fault of the question, not of the log."""
    names: dict[str, Bilingual] = field(default_factory=dict)
    """The names of the units, titles and ballots by their codes, for the printed explanation."""
    has_unchecked_receipts: bool = False
    """Whether receipts were given that could not be compared with the log."""

    @property
    def is_inconclusive(self) -> bool:
        """Whether the explanation has a caveat that is more severe than a warning, so that the result cannot be confirmed."""
        return any(caveat.severity is not Severity.WARNING for caveat in self.caveats)

    def add_event(self, recorded_event: RecordedEvent[Any], vi: str, en: str) -> ExplanationEntry:
        """Add an event to the explanation, with the reason why it matters in Vietnamese and English."""
        link = self.links.setdefault(
            recorded_event.position,
            ExplanationEntry(recorded_event.position, recorded_event.event.hash),
        )
        if (why := Bilingual(vi, en)) not in link.why:
            link.why.append(why)
        return link

    def add_figure(self, recorded_event: RecordedEvent[Any], vi: str, en: str) -> None:
        """Attach a computed figure to an event that is already part of the explanation."""
        figures = self.links[recorded_event.position].figures
        if (figure := Bilingual(vi, en)) not in figures:
            figures.append(figure)

    def add_note(
        self, kind: NoteKind, recorded_event: RecordedEvent[Any], vi: str, en: str
    ) -> None:
        """Add a line to the summary, about an event that is already part of the explanation."""
        if (note := Note(kind, recorded_event.position, Bilingual(vi, en))) not in self.notes:
            self.notes.append(note)

    def add_finding(self, recorded_event: RecordedEvent[Any] | None, vi: str, en: str) -> None:
        """Record an inconsistency or a missing entry."""
        self.findings.append(
            Inconsistency(recorded_event.position if recorded_event else None, Bilingual(vi, en))
        )

    def set_not_found(self, vi: str, en: str) -> None:
        """Conclude that the log has no such result. This is also a finding, so that no program takes it for a confirmation."""
        self.add_finding(None, vi, en)
        self.not_found = self.findings[-1]
        self.conclusion = self.not_found.words

    def add_outdated_result(self, position: int, vi: str, en: str) -> None:
        """Note in the explanation that the result at the given log position is outdated, because its inputs have changed."""
        self.outdated.append(Inconsistency(position, Bilingual(vi, en)))

    def add_required_event[D: EventData](
        self, recorded_event: RecordedEvent[D] | None, vi: str, en: str
    ) -> TypeGuard[RecordedEvent[D]]:
        """Add a required event to the explanation and return true. If it is missing, record the problem and return false."""
        if recorded_event is None:
            self.add_finding(None, f"thiếu: {vi}", f"missing: {en}")
            return False
        self.add_event(recorded_event, vi, en)
        return True

    def check_equal(
        self,
        recorded_event: RecordedEvent[Any],
        what: Bilingual,
        computed: object,
        recorded: object,
    ) -> None:
        """Compare a recomputed figure with the recorded one, and record a finding if they differ."""
        shown, written = (
            Bilingual(_format_value(value, english=False), _format_value(value, english=True))
            for value in (computed, recorded)
        )
        if computed == recorded:
            self.add_figure(recorded_event, f"{what.vi} = {shown.vi}", f"{what.en} = {shown.en}")
        else:
            self.add_finding(
                recorded_event,
                f"{what.vi}: tính lại được {shown.vi}, sổ ghi {written.vi}",
                f"{what.en}: computed {shown.en}, recorded {written.en}",
            )

    def to_json_dict(self) -> dict[str, Any]:
        """Return the explanation as a JSON-serialisable dictionary."""
        return {
            "schema_version": 1,
            "result": self.result,
            "complete": not self.findings,
            "conclusion": self.conclusion._asdict(),
            "links": [
                {
                    **asdict(link),
                    "why": [item._asdict() for item in link.why],
                    "figures": [item._asdict() for item in link.figures],
                    "sentence": link.sentence._asdict(),
                }
                for _, link in sorted(self.links.items())
            ],
            "findings": [
                {"position": item.position, **item.words._asdict()} for item in self.findings
            ],
            "notes": [
                {"kind": note.kind, "position": note.position, **note.words._asdict()}
                for note in self.notes
            ],
            "unchecked_receipts": self.has_unchecked_receipts,
            "caveats": [caveat.document() for caveat in self.caveats],
            "outdated": [
                {"position": item.position, **item.words._asdict()} for item in self.outdated
            ],
        }


def add_triggering_event(
    chain: Explanation, recorded_event: RecordedEvent[Any], cause: RecordedEvent[EventData] | None
) -> None:
    """Add to the explanation whatever triggered a service-generated event: an earlier event or a deadline."""
    if recorded_event.event.cause:
        chain.add_required_event(
            cause,
            f"dẫn đến mục {recorded_event.position}, theo lời sự kiện đó",
            f"entry {recorded_event.position} names this as its cause",
        )
    elif recorded_event.event.source.startswith("/services/"):
        chain.add_figure(
            recorded_event,
            "đến hạn theo thời gian, không do sự kiện nào",
            "triggered by a deadline, not by an event",
        )


def format_points_text(value: Decimal, *, english: bool = False) -> str:
    """Format points with a decimal comma, or with a decimal point if *english* is true."""
    plain = format_points(value)
    return plain if english else plain.replace(".", ",")


def _format_value(value: object, *, english: bool) -> str:
    if isinstance(value, Decimal):
        # Not rounded, so that two figures that differ never look the same.
        return f"{value}" if english else f"{value}".replace(".", ",")
    if isinstance(value, bool):
        return "✓" if value else "✗"
    if isinstance(value, Share):
        return f"{'>' if value.op == 'more-than' else '≥'} {value.num}/{value.den}"
    if isinstance(value, dict):
        return (
            ", ".join(
                f"{name} {_format_value(item, english=english)}"
                for name, item in sorted(value.items())
            )
            or "–"
        )
    if isinstance(value, list | tuple | set | frozenset):
        listed = sorted(value) if isinstance(value, set | frozenset) else value
        return ", ".join(_format_value(item, english=english) for item in listed) or "–"
    return f"{value}"
