"""Caveats: the individual findings of a verification that an auditor must read, with the results they could affect."""

from __future__ import annotations

from collections import Counter
from dataclasses import asdict, dataclass
from enum import StrEnum
from typing import Any, Final

from thidua.clock import LOCAL, from_ms

MAX_LISTED: Final = 100
"""The number of caveats of one kind and severity that a report lists. The others are only counted."""
MAX_RESULTS: Final = 20
CLOCK_TOLERANCE_MS: Final = 120_000
"""The difference up to which two times count as equal. The desk corrects clocks that are off by half of this."""


class Severity(StrEnum):
    """The effect of a caveat on its check: none, "not checked" or "failed"."""

    WARNING = "warning"
    INCONCLUSIVE = "inconclusive"
    FAILURE = "failure"


@dataclass(frozen=True, slots=True)
class Caveat:
    """
    Something that rests on the operator's word, or on which a publisher's evidence and the log disagree.

    ``affects`` names the results that could depend on it, in the words of ``thidua explain``. ``kid`` is the
    key whose events it concerns. ``count`` is the number of cases that the caveat stands for.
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

    def document(self) -> dict[str, Any]:
        """Return the caveat as a JSON-serialisable dict."""
        return {**asdict(self), "affects": list(self.affects), "severity": str(self.severity)}

    def format(self) -> str:
        """Format the caveat for a text report."""
        sign = {Severity.WARNING: "!", Severity.INCONCLUSIVE: "?", Severity.FAILURE: "✗"}
        location = "" if self.position is None else f"mục / entry {self.position}: "
        lines = [f"{sign[self.severity]} {location}{self.vi} / {self.en}"]
        if self.affects:
            lines.append(f"      có thể ảnh hưởng đến / could affect: {'; '.join(self.affects)}")
        return "\n".join(lines)


class CaveatList:
    """A list of caveats whose size does not grow with the log."""

    def __init__(self) -> None:
        self._listed: list[Caveat] = []
        self._counts: Counter[tuple[str, str, Severity]] = Counter()

    def add(self, caveat: Caveat) -> None:
        """Add a caveat, or only count it if enough of its kind are listed."""
        group = caveat.kind, caveat.check, caveat.severity
        self._counts[group] += 1
        if self._counts[group] <= MAX_LISTED:
            self._listed.append(caveat)

    def finish(self) -> list[Caveat]:
        """Return the caveats, the most severe first, followed by a summary of each kind that is not fully listed."""
        ranks = list(Severity)
        caveats = sorted(self._listed, key=lambda c: (-ranks.index(c.severity), c.position or 0))
        for (kind, check, severity), count in self._counts.items():
            if (omitted := count - MAX_LISTED) > 0:
                vi = f"còn {omitted} trường hợp {kind} không liệt kê"
                en = f"{omitted} more cases of {kind} are not listed"
                caveats.append(Caveat(kind, check, None, vi, en, (), severity, count=omitted))
        return caveats


def affected_results(service: str, subject: str, ballot: str | None = None) -> tuple[str, ...]:
    """Return the results that an event of *service* under *subject* could change."""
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


def printable(text: str) -> str:
    """Make unsigned text from an entry safe for a terminal."""
    return "".join(letter if letter.isprintable() else "?" for letter in text[:80])


def format_time(ms: int) -> str:
    """Format a time in Vietnam's time zone."""
    return f"{from_ms(ms).astimezone(LOCAL):%d/%m/%Y %H:%M:%S}"
