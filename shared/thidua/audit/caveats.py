"""Caveats: the individual findings of a verification that an auditor must read, with the results they could affect."""

from collections import Counter
from dataclasses import asdict, dataclass, field, replace
from enum import StrEnum
from typing import Any, Final, NamedTuple

from thidua.clock import LOCAL, from_ms
from thidua.language import Language, both, concat, in_language, join

MAX_LISTED: Final = 100
"""The number of caveats of one kind and severity that a report lists. The others are only counted."""
MAX_RESULTS: Final = 20
CLOCK_TOLERANCE_MS: Final = 120_000
"""The difference up to which two times count as equal. The desk corrects clocks that are off by half of this."""
_NOT_IN_DOCUMENT: Final = frozenset({"summary", "is_of_loss", "concerns", "detail"})


class Concern(NamedTuple):
    """A fact about a loss that an inspector must weigh. ``office`` is a name, and ``positions`` are the log's."""

    kind: str
    office: str
    text: str
    positions: tuple[int, ...] = ()

    def document(self) -> dict[str, Any]:
        """Return the concern as a JSON-serialisable dict."""
        texts = {str(one): in_language(self.text, one) for one in Language}
        office = in_language(self.office, Language.EN)
        return {"kind": self.kind, "office": office, **texts, "positions": list(self.positions)}


class Severity(StrEnum):
    """The effect of an audit finding (caveat) on its verification check: only a warning, "not checked" or "failed"."""

    WARNING = "warning"
    INCONCLUSIVE = "inconclusive"
    FAILURE = "failure"


@dataclass(frozen=True, slots=True)
class Caveat:
    """
    An audit finding: a fact that only the log's operator vouches for, or on which a publisher's evidence contradicts the log.

    ``affects`` names the results that could depend on it, written as arguments of ``thidua explain``. ``kid``
    is the signing key whose events it concerns. ``count`` is the number of cases that this finding
    summarises. ``summary`` says the same in a plain sentence, for the first line of a report.
    """

    kind: str
    check: str
    position: int | None
    vi: str
    en: str
    affects: tuple[str, ...] = ()
    severity: Severity = Severity.WARNING
    kid: str | None = None
    count: int = 1
    summary: str = field(default="", kw_only=True)
    is_of_loss: bool = field(default=False, kw_only=True)
    """Whether it concerns what a restore lost, and so casts no doubt on the log as it stands."""
    concerns: tuple[Concern, ...] = field(default=(), kw_only=True)
    detail: dict[str, Any] = field(default_factory=dict, kw_only=True, compare=False)

    @property
    def is_verdict_on_loss(self) -> bool:
        """Whether it sums up a restore, instead of naming one receipt."""
        return self.kind.startswith("repair-")

    def document(self) -> dict[str, Any]:
        """Return the caveat as a JSON-serialisable dict."""
        fields = {
            name: value for name, value in asdict(self).items() if name not in _NOT_IN_DOCUMENT
        }
        texts = {"vi": str(self.vi), "en": str(self.en)}
        return {**fields, **texts, "affects": list(self.affects), "severity": str(self.severity)}

    def format(self) -> str:
        """Format the caveat for a text report."""
        sign = {Severity.WARNING: "!", Severity.INCONCLUSIVE: "?", Severity.FAILURE: "✗"}
        location = "" if self.position is None else both("mục", "entry") + f" {self.position}: "
        # The English half alone does not say whose event it is about.
        lead = (
            ""
            if self.severity is Severity.WARNING or not self.summary
            else concat(self.summary, "\n      ")
        )
        if self.summary and in_language(self.summary, Language.EN) == self.en:
            lead = ""
        text = both(
            self.vi, self.en, vi_alone=concat(lead, self.vi), en_alone=concat(lead, self.en)
        )
        lines = [concat(f"{sign[self.severity]} ", location, text)]
        lines += [concat("      - ", one.office, ": ", one.text) for one in self.concerns]
        if self.affects:
            lines.append(
                concat(
                    "      ",
                    both("có thể ảnh hưởng đến", "could affect"),
                    f": {'; '.join(self.affects)}",
                )
            )
        return join("\n", lines)


class CaveatList:
    """A list of audit findings (caveats) that keeps only a limited number of each kind, so that it does not grow with the log."""

    def __init__(self) -> None:
        self._listed: list[Caveat] = []
        self._counts: Counter[tuple[str, bool, str, Severity]] = Counter()

    def add(self, caveat: Caveat) -> None:
        """Add an audit finding to the list. If the list already has the maximum number of its kind, it is only counted."""
        group = caveat.kind, caveat.is_of_loss, caveat.check, caveat.severity
        self._counts[group] += 1
        if self._counts[group] <= MAX_LISTED:
            self._listed.append(caveat)

    def has_failure(self, check: str) -> bool:
        """Return whether a finding so far makes *check* fail."""
        return any(group[2:] == (check, Severity.FAILURE) for group in self._counts)

    def finish(self) -> list[Caveat]:
        """Return the caveats, the most severe first, followed by a summary of each kind that is not fully listed."""
        ranks = list(Severity)
        caveats = sorted(
            self._listed,
            key=lambda c: (-ranks.index(c.severity), not c.is_verdict_on_loss, c.position or 0),
        )
        for (kind, is_of_loss, check, severity), count in self._counts.items():
            if (omitted := count - MAX_LISTED) > 0:
                vi = f"còn {omitted} trường hợp {kind} không liệt kê"
                en = f"{omitted} more cases of {kind} are not listed"
                rest = Caveat(kind, check, None, vi, en, (), severity, count=omitted)
                caveats.append(replace(rest, is_of_loss=is_of_loss))
        return caveats


def affected_results(service: str, subject: str, ballot: str | None = None) -> tuple[str, ...]:
    """Return the results, such as a ballot or a ranking, that an event of *service* in the given cycle or registry could change."""
    if "/" not in subject:
        return (f"registry {subject}",)
    if ballot is not None:
        return (f"ballot {subject} {ballot}",)
    kind = {"units": "ranking", "pledges": "pledge"}.get(service, "award")
    return (f"{kind} {subject}",)


def short_type(wire_type: str) -> str:
    """Return an event type without its service and version, such as ``vote-cast``."""
    parts = wire_type.split(".")
    return printable(parts[2] if parts[2:] else wire_type)


def printable(text: str, limit: int = 80) -> str:
    """Return text from a log entry that no signature covers, made safe to print on a terminal."""
    return "".join(letter if letter.isprintable() else "?" for letter in text[:limit])


def format_time(ms: int) -> str:
    """Format a time in Vietnam's time zone."""
    return f"{from_ms(ms).astimezone(LOCAL):%d/%m/%Y %H:%M:%S}"
