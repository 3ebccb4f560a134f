"""The rules read model: holiday calendars, base salary, the authority's regulation and the cluster's rulebook."""

from dataclasses import dataclass
from datetime import date
from functools import lru_cache

from services.reporting.engine.columns import (
    code_column,
    date_column,
    define_table,
    event_hash_column,
    integer_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projected_entry import ProjectedEntry, format_log_time
from services.reporting.engine.projection import Projection
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.rulebook.cluster_rules import extensions, group_regulations
from thidua.clock import local_day, parse_instant
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.deciding.registry import Frame, Registry, regulation_in_force
lazy from services.reporting.engine.rows import BufferedRows, Row
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts.base import Deadline
lazy from thidua.contracts.rulebook import DeadlineName

calendars = define_table(
    "calendars",
    "Ngày nghỉ trong năm",
    "Holidays of a year",
    code_column("authority", key=True),
    integer_column("year", key=True),
    json_column("holidays", "ngày nghỉ", "holidays"),
    text_column("basis"),
    position_column(),
)
worked_days = define_table(
    "worked_days",
    "Ngày thứ Bảy, Chủ nhật làm bù trong năm",
    "Make-up working days (Saturdays and Sundays) of a year",
    code_column("authority", key=True),
    integer_column("year", key=True),
    json_column("worked", "ngày làm bù", "make-up working days"),
    position_column(),
)
salaries = define_table(
    "salaries",
    "Mức lương cơ sở",
    "Base salaries",
    code_column("authority", key=True),
    date_column("valid_from", key=True),
    integer_column("amount", "số tiền, đồng", "amount in đồng"),
    text_column("basis"),
    position_column(),
)
regulations = define_table(
    "regulations",
    "Quy định của cơ quan chủ trì theo năm",
    "The authority's regulation of a year",
    code_column("authority", key=True),
    integer_column("year", key=True),
    text_column("body"),
    timestamp_column("rx"),
    event_hash_column(),
    position_column(),
)
rulebooks = define_table(
    "rulebooks",
    "Quy chế, bảng điểm của cụm",
    "The cluster's rulebooks and scoring tables",
    code_column("cycle", key=True),
    integer_column("version", key=True),
    text_column("body"),
    timestamp_column("rx"),
    event_hash_column(),
    position_column(),
)
exceptions = define_table(
    "exceptions",
    "Ngoại lệ có lý do",
    "Reasoned exceptions",
    code_column("cycle", key=True),
    code_column("unit", key=True),
    code_column("rule", key=True),
    text_column("reason"),
    text_column("basis"),
    position_column(),
)
quotas = define_table(
    "quotas",
    "Hạn mức danh hiệu",
    "Quotas of titles",
    code_column("cycle", key=True),
    code_column("title", key=True),
    integer_column("quota", "hạn mức", "quota"),
    text_column("basis"),
    position_column(),
)
movements = define_table(
    "movements",
    "Phong trào được phê duyệt",
    "Approved movements",
    code_column("authority", key=True),
    integer_column("year", key=True),
    text_column("theme"),
    json_column("contents"),
    text_column("basis"),
    date_column("decided_on"),
    position_column(),
)

RULES = Projection(
    "rules",
    "Quy định, quy chế",
    "Rules",
    3,
    calendars,
    salaries,
    regulations,
    rulebooks,
    exceptions,
    quotas,
    movements,
)
RULES.mirror(u.BaseSalarySet, salaries)
RULES.delete_when_withdrawn(u.CalendarPublishedV2, calendars)
RULES.mirror(u.ExceptionGranted, exceptions)
RULES.mirror(b.QuotaSet, quotas)
RULES.mirror(p.MovementApproved, movements)
WORKED_DAYS = Projection("worked-days", "Ngày làm bù", "Make-up working days", 2, worked_days)
"""The projection of make-up working days, separate from ``RULES`` so that its published fingerprints stay valid."""
WORKED_DAYS.delete_when_withdrawn(u.CalendarPublishedV2, worked_days)


@RULES.on(u.CalendarPublishedV2)
def _on_calendar_published(
    entry: ProjectedEntry, data: u.CalendarPublishedV2, rows: BufferedRows
) -> None:
    rows.put(
        calendars,
        authority=entry.subject,
        year=data.year,
        holidays=[format_log_time(day) for day in data.holidays],
        basis=data.basis,
        position=entry.position,
    )


@WORKED_DAYS.on(u.CalendarPublishedV2)
def _update_make_up_workdays(
    entry: ProjectedEntry, data: u.CalendarPublishedV2, rows: BufferedRows
) -> None:
    # A calendar without make-up working days gets a row only if it must clear those of an earlier calendar.
    if data.worked or rows.get(worked_days, entry.subject, data.year):
        rows.put(
            worked_days,
            authority=entry.subject,
            year=data.year,
            worked=[format_log_time(day) for day in data.worked],
            position=entry.position,
        )


@RULES.on(u.RegulationIssuedV4)
def _on_regulation_issued(
    entry: ProjectedEntry, data: u.RegulationIssuedV4, rows: BufferedRows
) -> None:
    if data.group is not None:
        return
    rows.put(
        regulations,
        authority=entry.subject,
        year=data.year,
        body=data.model_dump_json(),
        rx=entry.rx,
        hash=entry.hash,
        position=entry.position,
    )


@RULES.on_withdrawn(u.RegulationIssuedV4)
def _on_regulation_withdrawn(
    entry: ProjectedEntry, item: u.RegulationIssuedV4, rows: BufferedRows
) -> None:
    if item.group is None:
        rows.delete(regulations, entry.subject, item.year)


@RULES.on(u.RulebookAdoptedV5)
def _on_rulebook_adopted(
    entry: ProjectedEntry, data: u.RulebookAdoptedV5, rows: BufferedRows
) -> None:
    rows.put(
        rulebooks,
        cycle=entry.subject,
        version=data.version,
        body=data.model_dump_json(),
        rx=entry.rx,
        hash=entry.hash,
        position=entry.position,
    )


@dataclass(frozen=True, slots=True)
class Rulebook:
    """One version of a cluster's rulebook, with the time, hash and log position of its adoption."""

    version: int
    rules: u.RulebookAdoptedV5
    rx: str
    hash: str
    position: int


@lru_cache(maxsize=32)
def _parse_regulation(body: str) -> u.RegulationIssuedV4:
    return u.RegulationIssuedV4.model_validate_json(body)


@lru_cache(maxsize=32)
def _parse_rules(body: str) -> u.RulebookAdoptedV5:
    return u.RulebookAdoptedV5.model_validate_json(body)


def find_general_regulation(
    read: ReadSnapshot, authority: str, year: int
) -> u.RegulationIssuedV4 | None:
    """Return the authority's general regulation for a year, or ``None`` if it has issued none."""
    row = read.first(regulations, authority=authority, year=year)
    return None if row is None else _parse_regulation(row["body"])


def cycle_regulation(
    read: ReadSnapshot, cycle: str, day: date | None = None
) -> u.RegulationIssuedV4 | None:
    """
    Return the regulation that applies to *cycle*, with the extensions that had been granted by *day*, or else with all.

    A regulation issued for the cluster's group takes precedence over the authority's general one.
    """
    frame = Frame(cycle, extensions=_extended_deadlines(read, cycle, day))
    general = find_general_regulation(read, frame.authority, frame.year)
    groups = {
        (frame.year, row["cluster_group"]): _parse_regulation(row["body"])
        for row in read.rows(group_regulations, authority=frame.authority, year=frame.year)
    }
    by_year = {} if general is None else {frame.year: general}
    return regulation_in_force(
        Registry(frame.authority, regulations=by_year, group_regulations=groups), frame
    )


def _extended_deadlines(read: ReadSnapshot, cycle: str, day: date | None) -> dict[str, date]:
    if day is None:
        granted = read.rows(extensions, cycle=cycle)
    elif day == date.min:
        granted = []
    else:
        # The table has only the extensions in force, and not their dates.
        types = {u.DeadlineExtended.TYPE, u.ExtensionCancelled.TYPE}
        entries = read.values(
            timeline, "position", "rx", "facts", subject=cycle, type=types, outcome="recorded"
        )
        granted = [facts for _, rx, facts in sorted(entries) if local_day(parse_instant(rx)) <= day]
    # A cancellation has no last day.
    latest = {one["deadline"]: one.get("last_day") for one in granted}
    return {name: date.fromisoformat(last_day) for name, last_day in latest.items() if last_day}


def days_late(read: ReadSnapshot, cycle: str, name: DeadlineName, rx: str | None) -> int:
    """
    Return the number of days by which an event missed a deadline, or 0 if it was on time.

    The argument *rx* is the event's arrival time, and *name* is the name of the deadline.
    """
    rules = cycle_regulation(read, cycle)
    deadline: Deadline | None = None if rules is None else getattr(rules.deadlines, name)
    return 0 if rx is None or deadline is None else deadline.days_late(local_day(parse_instant(rx)))


def find_rulebook(read: ReadSnapshot, cycle: str, version: int | None = None) -> Rulebook | None:
    """Return *version* of a cycle's rulebook (default: the latest), or ``None`` if it does not exist."""
    versions = read.rows(rulebooks, cycle=cycle)
    if version is not None:
        versions = [row for row in versions if row["version"] == version]
    return parse_rulebook(versions[-1]) if versions else None


def is_registration_required(read: ReadSnapshot, cycle: str) -> bool:
    """Return whether a cycle's rules require units to register, as they do until a rulebook says otherwise."""
    rulebook = find_rulebook(read, cycle)
    return rulebook is None or rulebook.rules.requirements.registration


def parse_rulebook(row: Row) -> Rulebook:
    """Return the rulebook that a row stores."""
    rules = _parse_rules(row["body"])
    return Rulebook(row["version"], rules, row["rx"], row["hash"], row["position"])


def holidays(read: ReadSnapshot, authority: str) -> frozenset[date]:
    """Return all holidays that the authority has published."""
    return frozenset(
        date.fromisoformat(day)
        for row in read.rows(calendars, authority=authority)
        for day in row["holidays"]
    )


def calendar_years(read: ReadSnapshot, authority: str) -> frozenset[int]:
    """Return the years for which the authority has published holidays."""
    return frozenset(row["year"] for row in read.rows(calendars, authority=authority))


def make_up_workdays(read: ReadSnapshot, authority: str) -> frozenset[date]:
    """Return all weekend days that the authority has declared make-up working days."""
    return frozenset(
        date.fromisoformat(day)
        for row in read.rows(worked_days, authority=authority)
        for day in row["worked"]
    )


def title_names(read: ReadSnapshot, cycle: str, *, english: bool = False) -> dict[str, str]:
    """Return the names of the titles in a cycle's regulation, by title code."""
    rules = cycle_regulation(read, cycle)
    titles = rules.titles if rules else ()
    return {title.code: title.name_en if english else title.name_vi for title in titles}
