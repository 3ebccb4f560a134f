"""What an office knows about one person or division. Records are personal data: they are never stored or logged."""

from dataclasses import dataclass, field
from typing import Final, Literal, get_args

from thidua.contracts.topics.honours import Appraisal, Reach, Recipient, Sanction

UNDATED: Final = 0
"""The year of an award whose year is not known."""
SEVERITIES: Final[tuple[Sanction, ...]] = get_args(Sanction)


@dataclass(slots=True)
class Entry:
    """What the council and the head said about one title, in the year that is being decided."""

    votes: int | None = None
    attested: bool = False
    choice: Literal["", "yes", "no"] = ""
    reason: str = ""


@dataclass(slots=True, repr=False)
class Record:
    """
    A person or division, with its history by year.

    A year that is absent from ``classes``, ``titles`` or ``initiatives`` is unknown. Titles are given by their
    abbreviations; ``proposed`` holds those about which the superior's answer is not known. ``since`` is the
    year in which service began. ``decided`` has what the year's other decisions gave or proposed.
    ``disciplined`` lists the years with a sanction, and ``sanctions`` has the heaviest of each, where it is known.
    """

    recipient: Recipient
    name: str
    code: str = ""
    sex: Literal["", "male", "female"] = ""
    birth: str = ""
    post: str = ""
    division: str = ""
    since: int | None = None
    on_hold: bool = False
    classes: dict[int, Appraisal | Literal["none"]] = field(default_factory=dict)
    titles: dict[int, list[str]] = field(default_factory=dict)
    proposed: dict[int, list[str]] = field(default_factory=dict)
    initiatives: dict[int, list[Reach]] = field(default_factory=dict)
    disciplined: list[int] = field(default_factory=list)
    entries: dict[str, Entry] = field(default_factory=dict)
    decided: list[str] = field(default_factory=list)
    sanctions: dict[int, Sanction] = field(default_factory=dict)

    def entry(self, title: str) -> Entry:
        """Return the entry for a title, which is empty if nothing was said."""
        return self.entries.get(title) or Entry()

    def discipline(self, year: int) -> str:
        """Return the severity of a year's sanction, ``yes`` if it is unknown, or ``no`` if there was none."""
        return self.sanctions.get(year, "yes") if year in self.disciplined else "no"

    def set_discipline(self, year: int, value: str) -> None:
        """Replace a year's sanction with a *value* as :meth:`discipline` returns it."""
        others = [each for each in self.disciplined if each != year]
        self.disciplined = [*others, year] if value in {"yes", *SEVERITIES} else others
        self.sanctions.pop(year, None)
        if value in SEVERITIES:
            self.sanctions[year] = value

    def add_discipline(self, year: int, value: str) -> None:
        """Keep the heavier of a year's sanctions. One of unknown severity may be heavier than a reprimand."""
        order = ("no", "reprimand", "yes", "warning", "heavier")
        self.set_discipline(year, max(self.discipline(year), value, key=order.index))
