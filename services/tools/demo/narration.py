"""The log's entries in words, for the terminal: a year in a few lines, and then each new entry."""

import json
from collections import Counter
from collections.abc import Callable, Sequence
from itertools import accumulate, groupby, pairwise
from typing import Final, NamedTuple

from thidua.audit.caveats import printable
from thidua.clock import from_ms, local_day
from thidua.contracts import CONTRACTS, wire_names
from thidua.contracts.ballots import ChairElected, VoteCast
from thidua.contracts.pledges import PledgeSigned
from thidua.contracts.secret_ballots import SecretVoteCast
from thidua.contracts.units import ReportSubmittedV3
from thidua.refusals import CATALOGUE, Code
from thidua.signing.jws import payload_of
from thidua.words.events import event_name
lazy from services.tools.demo.format import Scenario
lazy from services.tools.demo.progress import Progress
lazy from thidua.language import Language
lazy from thidua.log import Entry

MAX_LINES: Final = 18
"""The number of lines in which a year is told. The demo's other messages bring it to about 25."""
_KINDS_PER_LINE: Final = 2
_MAIN_EVENTS: Final = wire_names(
    ReportSubmittedV3, VoteCast, SecretVoteCast, ChairElected, PledgeSigned
)
"""The events that a line always names."""


class _Heading(NamedTuple):
    """What may be printed of an entry. It has none of the event's data, such as a name or a voter's choice."""

    service: str
    type: str
    subject: str
    source: str
    refusal: str | None


class _Kind(NamedTuple):
    """What the entries that are counted together have in common."""

    service: str
    verb: str
    name: str
    is_main: bool


class Narrator:
    """A teller of a scenario's entries while it is played. *read* returns the log's entries after a position."""

    def __init__(
        self, scenario: Scenario, read: Callable[[int], Sequence[Entry]], progress: Progress
    ) -> None:
        self.position = 0
        """The position of the last entry that has been told."""
        self._read = read
        self._progress = progress
        self._pauses = _choose_pauses(scenario)

    def line_played(self, done: int, _total: int, _type: str) -> None:
        """Tell the new entries, if the scenario pauses after *done* lines."""
        if done in self._pauses:
            self.tell_new_entries()

    def tell_new_entries(self) -> None:
        """Tell in one line what the log has gained since the last one."""
        if entries := self._read(self.position):
            self.position = entries[-1].position
            self._progress.print_message(summarise_entries(entries, self._progress.language))

    def tell(self, entry: Entry) -> None:
        """Tell one entry in a line of its own."""
        self.position = entry.position
        self._progress.print_message(describe_entry(entry, self._progress.language))


def _choose_pauses(scenario: Scenario) -> set[int]:
    """Return the numbers of played lines after which to tell. Lines of one type in a row are told together."""
    lengths = [len(list(run)) for _, run in groupby(line.type for line in scenario.lines)]
    while len(lengths) > MAX_LINES:
        sums = [first + second for first, second in pairwise(lengths)]
        shortest = sums.index(min(sums))
        lengths[shortest : shortest + 2] = [sums[shortest]]
    # The last part is told when the services have derived everything from it.
    return set(accumulate(lengths[:-1]))


def summarise_entries(entries: Sequence[Entry], language: Language) -> str:
    """Return one line with the last entry's day, the main and the most frequent events, and the number of the rest."""
    counts = Counter(_kind_of(_read_heading(entry), language) for entry in entries)
    by_importance = sorted(counts, key=lambda kind: (not kind.is_main, -counts[kind]))
    named = [kind for kind in counts if kind.is_main or kind in by_importance[:_KINDS_PER_LINE]]
    clauses = []
    for (service, verb), kinds in groupby(named, lambda kind: (kind.service, kind.verb)):
        events = ", ".join(f"{counts[kind]} × {kind.name}" for kind in kinds)
        clauses.append(f"{service} {verb} {events}")
    if others := len(entries) - sum(counts[kind] for kind in named):
        clauses.append(language.choose(f"{others} mục khác", f"other entries: {others}"))
    day = local_day(from_ms(entries[-1].rx_ms))
    return f"{language.choose(f'{day:%d/%m/%Y}', day.isoformat())}  {'; '.join(clauses)}"


def describe_entry(entry: Entry, language: Language) -> str:
    """Return one line with an entry's position, service, event, publisher and subject, and why it was refused."""
    heading = _read_heading(entry)
    kind = _kind_of(heading, language)
    about = ", ".join(filter(None, (heading.source, heading.subject)))
    line = f"{language.choose('Mục', 'entry')} {entry.position}: "
    line += f"{kind.service} {kind.verb} {kind.name} ({about})"
    if heading.refusal is None:
        return line
    refusal = CATALOGUE[Code(heading.refusal)]
    return f"{line}: {language.choose(refusal.title_vi, refusal.title_en)}"


def _read_heading(entry: Entry) -> _Heading:
    event = entry.said or json.loads(payload_of(entry.jws or b""))
    return _Heading(
        service=entry.by.partition("/")[0],
        type=event["type"],
        subject=printable(event["subject"]),
        source=printable(event.get("source", "")),
        refusal=entry.refused["code"] if entry.refused else None,
    )


def _kind_of(heading: _Heading, language: Language) -> _Kind:
    if heading.refusal:
        verb = language.choose("từ chối", "refused")
    elif heading.source.startswith("/services/"):
        verb = language.choose("phát sinh", "derived")
    else:
        verb = language.choose("ghi nhận", "recorded")
    if heading.type in CONTRACTS:
        name = event_name(heading.type, language.value)
    else:
        # Its publisher made up the name.
        name = language.choose("sự kiện không rõ loại", "an event of an unknown type")
    return _Kind(heading.service, verb, name, heading.type in _MAIN_EVENTS)
