"""
The rules of a cluster's year that are needed to generate and validate a workbook.

They are collected from events and stored in the workbook.
"""

import json
from collections.abc import Iterable, Iterator
from decimal import Decimal
from pathlib import Path
from typing import Any, Final, Literal, cast

from pydantic import Field, ValidationError

from thidua.contracts import CONTRACTS, EventData, upcast, wire_names
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.base import Figure, Points, Value
from thidua.contracts.envelope import CYCLE_SUBJECT
from thidua.contracts.rulebook import Rounding, ScoringTableV4, parents
from thidua.deciding.registry import regulation_in_force
from thidua.errors import RejectError, ThiduaError
from thidua.excel.faults import quoted
from thidua.excel.replay import Attributes, ReplayedYear, read_attributes
from thidua.given_files import read_file
from thidua.language import both, concat, fill, message_of
from thidua.signing import parse_jws
from thidua.text_files import as_utf8
from thidua.words.targets import describe_counted_years

Kind = Literal["dang-ky", "bao-cao", "tu-cham", "chi-tieu", "ket-qua"]
KINDS: Final[tuple[Kind, ...]] = ("dang-ky", "bao-cao", "tu-cham", "chi-tieu", "ket-qua")
FORMAT: Final = 1
MAX_EVENTS_FILE: Final = 64_000_000


class EventsFileError(RejectError):
    """The error raised if an events file cannot be read; the message gives the line number."""

    remedy = both(
        'Cần JSON {"type", "subject", "data"}, JWS, hoặc mỗi dòng một sự kiện (JSONL).',
        "JSON with type, subject and data, a JWS, log entries, or one of these per line.",
    )

    def __init__(self, path: object, line: int, fault: str) -> None:
        super().__init__(
            concat(f"{path}, ", both(f"dòng {line}", f"line {line}"), f": {quoted(fault)}")
        )


class RulesMissingError(RejectError):
    """The error raised if the given events do not include the rules of the requested cycle."""

    remedy = both(
        "Đưa vào tệp có rulebook-adopted, regulation-issued, pledge-drafted, unit-registered của năm.",
        "Give the year's rulebook, regulation, pledge and units.",
    )

    def __init__(self, what: str) -> None:
        super().__init__(
            fill(both("Trong tệp sự kiện chưa có {0}", "the events contain no {0}"), what)
        )


class Named(Value):
    """A code and its display name on a form; ``full`` is a unit's official name."""

    code: str
    name: str
    full: str = ""


class Line(Value):
    """One criterion of the scoring table; ``exempt`` lists the units to which it does not apply."""

    code: str
    name: str
    maximum: Points
    evidence: bool
    section: str | None = None
    guidance: str | None = None
    target: Figure | None = None
    exempt: tuple[str, ...] = ()


class Goal(Value):
    """
    A target in the cluster's yearly pledge.

    The field ``of`` lists the units responsible for the target; it is empty if all units are. ``years`` says in
    words which years' results count, unless each year is judged by itself.
    """

    code: str
    name: str
    measure: str
    value: Figure
    sense: str
    of: tuple[str, ...] = ()
    # Left out when empty, so that earlier releases still read such a form.
    years: str = Field(default="", exclude_if=lambda years: not years)

    def concerns(self, unit: str) -> bool:
        """Return whether *unit* is responsible for this target."""
        return not self.of or unit in self.of


class Rules(Value):
    """
    The rules from which one cycle's form is generated.

    They are stored in the workbook's hidden sheet, but the services decide on events using only the log.
    """

    format: Literal[1] = FORMAT
    kind: Kind
    subject: str
    rulebook: int | None = None
    step: Points | None = None
    criteria: tuple[Line, ...] = ()
    titles: tuple[Named, ...] = ()
    targets: tuple[Goal, ...] = ()
    draft: int = 0
    units: tuple[Named, ...] = ()
    rounding: Rounding = "half-up"


class RawEvent(Value):
    """An unsigned event: its type, subject and data."""

    type: str
    subject: str
    data: dict[str, Any]
    attributes: Attributes = Field(default=Attributes(), exclude=True, repr=False)

    def parsed(self) -> EventData | None:
        """Return the event's typed data, or ``None`` if the type is unknown or the data fails validation."""
        try:
            return self.parse()
        except ValidationError:
            return None

    def parse(self) -> EventData | None:
        contract = CONTRACTS.get(self.type)
        if contract is None:
            return None
        return upcast(contract.parse(json.dumps({"data": self.data}).encode()))


def read_events(path: Path) -> list[RawEvent]:
    """
    Read the events in a file: a JSON object or array, JWS tokens, log entries, or one of these per line.

    Refused log entries and other kinds of line (such as a scenario's setup) are skipped. Raises
    ``EventsFileError``.
    """
    try:
        text = as_utf8(read_file(path, MAX_EVENTS_FILE)).decode()
    except OSError as error:
        raise EventsFileError(path, 0, error.strerror or str(error)) from None
    except UnicodeDecodeError as error:
        raise EventsFileError(path, 0, str(error)) from None
    return parse_events(text, path)


def parse_events(text: str, name: object = "-") -> list[RawEvent]:
    """Parse the events in *text*, in any format that :func:`read_events` accepts."""
    try:
        document = json.loads(text)
    except ValueError, RecursionError:
        lines = enumerate(text.split("\n"), 1)
        events = [
            _event_from_line(line.strip(), number, name) for number, line in lines if line.strip()
        ]
    else:
        values = document if isinstance(document, list) else [document]
        events = [_event_from_json(value, number, name) for number, value in enumerate(values, 1)]
    return [event for event in events if event is not None]


def _event_from_line(line: str, number: int, name: object) -> RawEvent | None:
    if not line.startswith("{"):
        return _event_from_jws(line, number, name)
    try:
        return _event_from_json(json.loads(line), number, name)
    except (ValueError, RecursionError) as error:
        raise EventsFileError(name, number, str(error)) from None


def _event_from_json(value: object, number: int, name: object) -> RawEvent | None:
    if isinstance(value, str):
        return _event_from_jws(value, number, name)
    if not isinstance(value, dict):
        raise EventsFileError(name, number, both("cần một đối tượng", "an object is expected"))
    if "jws" in value or "said" in value:
        recorded = isinstance(value.get("jws"), str) and "refused" not in value
        return _event_from_jws(value["jws"], number, name) if recorded else None
    if "entry_hash" in value and isinstance(value.get("event"), dict):
        # A line of `thidua export`.
        recorded = value.get("outcome") == "recorded"
        return _event_from_dict(value["event"], number, name) if recorded else None
    if value.get("expect") is not None or not {"type", "subject", "data"} <= value.keys():
        return None
    return _event_from_dict(value, number, name)


def _event_from_jws(token: str, number: int, name: object) -> RawEvent:
    try:
        payload = json.loads(parse_jws(token).payload)
    except (ThiduaError, ValueError, RecursionError) as error:
        raise EventsFileError(name, number, message_of(error)) from None
    if not isinstance(payload, dict):
        raise EventsFileError(name, number, "JWS")
    return _event_from_dict(payload, number, name)


def _event_from_dict(value: dict[str, Any], number: int, name: object) -> RawEvent:
    attributes = read_attributes(value, number)
    try:
        return RawEvent(
            type=value["type"], subject=value["subject"], data=value["data"], attributes=attributes
        )
    except KeyError, ValidationError:
        raise EventsFileError(name, number, "type, subject, data") from None


def gather(kind: Kind, events: Iterable[RawEvent], cycle: str | None = None) -> Rules:
    """
    Collect from *events* the rules that a spreadsheet form needs for one cycle (a cluster's year).

    If no cycle is given, use the only one for which the events include a rulebook or pledge. Raises
    ``RulesMissingError`` if an event that the form needs is missing.
    """
    events = tuple(events)
    subject = cycle or _find_single_cycle_in_events(events)
    if not CYCLE_SUBJECT.fullmatch(subject):
        raise RulesMissingError(f"năm thi đua “{quoted(subject)}”, dạng BVHTTDL/BGPB/2020")
    year = ReplayedYear(subject)
    for event in events:
        if (data := event.parsed()) is not None:
            year.apply(event.subject, data, event.attributes)
    pledge, revised = year.pledge()
    return rules_of(
        kind,
        subject,
        rulebook=year.frame.rulebook,
        regulation=regulation_in_force(year.registry, year.frame),
        pledge=pledge,
        revised=revised,
        units=tuple(
            Named(code=code, name=name.short_vi, full=name.name_vi)
            for code, name in year.members().items()
        ),
    )


def _scored_criteria(table: ScoringTableV4) -> Iterator[Line]:
    """Yield the criteria that receive points, each inheriting the section, guidance and exemptions of its parent headings."""
    by_code, section = {criterion.code: criterion for criterion in table.criteria}, None
    for criterion in table.criteria:
        section = criterion.section or section
        if criterion.code not in table.lines:
            continue
        path = [
            by_code[code] for code in (*parents(criterion.code), criterion.code) if code in by_code
        ]
        yield Line(
            code=criterion.code,
            name=criterion.name_vi,
            maximum=criterion.maximum,
            evidence=criterion.evidence,
            section=section,
            guidance="\n".join(item.guidance for item in path if item.guidance) or None,
            target=criterion.target,
            exempt=tuple(sorted({unit for item in path for unit in item.exempt})),
        )


def rules_of(
    kind: Kind,
    subject: str,
    *,
    rulebook: u.RulebookAdoptedV5 | None,
    regulation: u.RegulationIssuedV4 | None,
    pledge: p.PledgeDraftedV3 | None,
    revised: dict[str, Decimal],
    units: tuple[Named, ...],
) -> Rules:
    """
    Build the rules for a spreadsheet form from the documents that govern a cluster's year.

    These are the cluster's rulebook, the authority's regulation and the pledge of yearly targets. Raise
    ``RulesMissingError`` if a document that the form needs is absent.
    """
    if kind == "tu-cham" and rulebook is None:
        raise RulesMissingError(both("quy chế và bảng điểm", "rulebook-adopted"))
    if kind == "dang-ky" and regulation is None:
        raise RulesMissingError(both("danh mục danh hiệu", "regulation-issued"))
    if kind == "ket-qua" and pledge is None:
        raise RulesMissingError(both("giao ước", "pledge-drafted"))
    # Programs written for earlier releases pass an earlier version of the event.
    table = cast("u.RulebookAdoptedV5", upcast(rulebook)).scoring if rulebook else None
    titles = regulation.titles if regulation else ()
    targets = pledge.targets if pledge else ()
    return Rules(
        kind=kind,
        subject=subject,
        rulebook=rulebook.version if rulebook else None,
        step=rulebook.scoring.step if rulebook else None,
        criteria=tuple(_scored_criteria(table)) if table else (),
        rounding=table.rounding if table else "half-up",
        titles=tuple(Named(code=t.code, name=t.name_vi) for t in titles),
        targets=tuple(
            Goal(
                code=t.target,
                name=t.name_vi,
                measure=t.measure,
                value=revised.get(t.target, t.value),
                sense=t.sense,
                of=t.of,
                years=_counted_years(t, pledge),
            )
            for t in targets
        ),
        draft=pledge.version if pledge else 0,
        units=units,
    )


def _counted_years(target: p.Target, pledge: p.PledgeDraftedV3 | None) -> str:
    if pledge is None or not isinstance(target, p.TargetV2):
        return ""
    words = pledge.until and describe_counted_years(target.years, str(pledge.until))
    if not words:
        return ""
    return words.vi


def _find_single_cycle_in_events(events: tuple[RawEvent, ...]) -> str:
    rule_types = wire_names(u.RulebookAdoptedV5, p.PledgeDraftedV3)
    subjects = sorted({event.subject for event in events if event.type in rule_types})
    if len(subjects) != 1 or subjects[0].count("/") != 2:  # noqa: PLR2004 - authority/cluster/year
        which = (
            f"--cycle ({', '.join(subjects)})" if subjects else "rulebook-adopted, pledge-drafted"
        )
        raise RulesMissingError(which)
    return subjects[0]
