"""
The scenario file format: JSON Lines, with a set-up line followed by events in order of arrival.

A scenario contains only inputs. The one exception is a line's ``expect`` field, which gives the error code of
an event that must be refused.
"""

import json
from bisect import bisect_left
from dataclasses import dataclass
from datetime import date, datetime
from pathlib import Path
from typing import Annotated, Any, Literal

from pydantic import AwareDatetime, BaseModel, ConfigDict, Field, StringConstraints, ValidationError

from thidua.clock import LOCAL
from thidua.contracts.base import Code, Name, Reason
from thidua.contracts.envelope import SourceDocument
from thidua.contracts.units import ClockAdvanced
from thidua.deciding.judge_versions import NEWEST
from thidua.errors import RejectError
from thidua.given_files import LARGE_FILE, read_file
from thidua.language import both, concat
from thidua.refusals import Code as RefusalCode
from thidua.text import composed
from thidua.text_files import as_utf8


class ScenarioError(RejectError):
    """A scenario file is invalid; the message gives the line number and what was expected."""

    remedy = "Xem docs/develop/scenarios.md / the format is described in docs/develop/scenarios.md"

    def __init__(self, line: int, fault: str) -> None:
        super().__init__(concat(both(f"dòng {line}", f"line {line}"), ": ", fault))
        self.line = line
        self.fault = fault


class InvalidUntilOptionError(RejectError):
    """The ``--until`` value is invalid or outside the scenario; the message gives the valid days and lines."""

    remedy = concat(both("Ví dụ", "for example"), ": --until 2020-03-10, --until 46")

    def __init__(self, until: str, scenario: Scenario) -> None:
        days = [f"{line.arrival_time.astimezone(LOCAL):%Y-%m-%d}" for line in scenario.lines]
        first, last = scenario.numbers[1], scenario.numbers[-1]
        super().__init__(
            concat(
                f"--until {until[:40]}: ",
                both(
                    f"cần ngày sau {days[0]} đến {days[-1]}, hoặc dòng {first}–{last}",
                    f"a day after {days[0]} up to {days[-1]}, or a line {first}–{last} is expected",
                ),
            )
        )


class _ScenarioModel(BaseModel):
    model_config = ConfigDict(frozen=True, extra="forbid")


class Authority(_ScenarioModel):
    """The authority that initialises the scenario's log."""

    code: Code
    name_vi: Name
    name_en: Name | None = None


class Setup(_ScenarioModel):
    """A scenario's sandbox log name, its authority, each publishing unit's signature algorithm, and its rules."""

    title: Name
    origin: Annotated[str, StringConstraints(pattern=r"^sandbox/[a-z0-9][a-z0-9./-]{1,100}$")]
    authority: Authority
    publishers: Annotated[
        dict[Code, Literal["ES256", "EdDSA", "RS256", "PS256"]], Field(min_length=1)
    ]
    judge_version: Annotated[int, Field(strict=True, ge=1, le=NEWEST)] | None = None


class Line(_ScenarioModel):
    """
    One event of a scenario, with its publisher and timing.

    ``time`` is when the event happens. ``sent`` overrides the event's own ``time`` attribute, and ``arrives``
    delays its arrival at the log. ``expect`` is the refusal code that the event must receive.
    """

    publisher: Code
    time: AwareDatetime
    sent: AwareDatetime | None = None
    arrives: AwareDatetime | None = None
    type: str
    subject: str
    data: dict[str, Any]
    correction: Reason | None = None
    onbehalfof: Code | None = None
    document: SourceDocument | None = None
    stated: date | None = None
    expect: RefusalCode | None = None
    note: str | None = None

    @property
    def arrival_time(self) -> datetime:
        """The time at which the log receives the event."""
        return self.arrives or self.time


@dataclass(frozen=True, slots=True)
class Scenario:
    """A scenario: its set-up and its events in order of arrival. ``numbers`` holds each event's line number in the file."""

    setup: Setup
    lines: tuple[Line, ...]
    numbers: tuple[int, ...]

    @property
    def first_cycle(self) -> str:
        """The identifier of the first cycle (one year of a cluster) in the scenario, or an empty string if there is none."""
        return next((line.subject for line in self.lines if "/" in line.subject), "")


def split_scenario_at_day_or_line(
    scenario: Scenario, until: str
) -> tuple[Scenario, tuple[Line, ...]]:
    """
    Split a scenario before a day (``2020-03-10``) or a line number (``46``).

    Return the first part and the remaining lines. When the split is at a day, the first part ends with an
    extra event that advances the simulated clock to the start of that day. Raises
    ``InvalidUntilOptionError``.
    """
    if until.isdecimal():
        count = bisect_left(scenario.numbers, int(until))
        closing_lines: tuple[Line, ...] = ()
    else:
        try:
            midnight = datetime.combine(date.fromisoformat(until), datetime.min.time(), LOCAL)
        except ValueError:
            raise InvalidUntilOptionError(until, scenario) from None
        count = bisect_left(scenario.lines, midnight, key=lambda line: line.arrival_time)
        authority = scenario.setup.authority.code
        closing_lines = (
            Line(
                publisher=authority,
                time=midnight,
                type=ClockAdvanced.TYPE,
                subject=authority,
                data={"to": midnight.isoformat()},
            ),
        )
    remaining = scenario.lines[count:]
    if not count or not remaining:
        raise InvalidUntilOptionError(until, scenario)
    numbers = scenario.numbers[: count + len(closing_lines)]
    return Scenario(scenario.setup, (*scenario.lines[:count], *closing_lines), numbers), remaining


def read_scenario(path: Path) -> Scenario:
    """Read a scenario file; raise :class:`ScenarioError` at the first error."""
    try:
        text = as_utf8(read_file(path, LARGE_FILE)).decode()
    except (OSError, UnicodeDecodeError) as error:
        raise ScenarioError(0, concat(f"{path}: ", error)) from None
    return parse_scenario(text)


def parse_scenario(text: str) -> Scenario:
    """Parse a scenario from *text*; raise :class:`ScenarioError` at the first error."""
    setup: Setup | None = None
    lines: list[Line] = []
    numbers: list[int] = []
    for number, raw in enumerate(text.split("\n"), 1):
        if not raw.strip():
            continue
        fields = _parse_object(number, raw)
        if setup is None:
            setup = _parse_setup(number, fields)
            continue
        line = _validate_model(Line, number, fields)
        _check_line(line, setup, lines, number)
        lines.append(line)
        numbers.append(number)
    if setup is None:
        raise ScenarioError(
            1, both('cần {"setup": {…}} ở dòng đầu', 'the first line is {"setup": {…}}')
        )
    return Scenario(setup, tuple(lines), tuple(numbers))


def _parse_object(number: int, raw: str) -> dict[str, Any]:
    try:
        fields = composed(json.loads(raw))
    except (ValueError, RecursionError) as error:
        raise ScenarioError(
            number, concat(both("không phải JSON", "no JSON"), ": ", error)
        ) from None
    if not isinstance(fields, dict):
        raise ScenarioError(number, both("cần một đối tượng JSON", "a JSON object is expected"))
    return fields


def _parse_setup(number: int, fields: dict[str, Any]) -> Setup:
    if fields.keys() != {"setup"} or not isinstance(fields["setup"], dict):
        raise ScenarioError(
            number, both('cần {"setup": {…}} ở dòng đầu', 'the first line is {"setup": {…}}')
        )
    return _validate_model(Setup, number, fields["setup"])


def _validate_model[Model: BaseModel](
    model: type[Model], number: int, fields: dict[str, Any]
) -> Model:
    try:
        return model.model_validate(fields)
    except ValidationError as error:
        first = error.errors(include_url=False, include_context=False)[0]
        where = "/".join(str(part) for part in first["loc"])
        raise ScenarioError(number, f"{where}: {first['msg']}") from None


def _check_line(line: Line, setup: Setup, earlier: list[Line], number: int) -> None:
    if line.publisher != setup.authority.code and line.publisher not in setup.publishers:
        raise ScenarioError(
            number,
            concat(
                f"publisher {line.publisher}: ",
                both("không có trong setup", "is not in the set-up"),
            ),
        )
    if line.arrival_time < line.time:
        raise ScenarioError(
            number, concat("arrives: ", both("sớm hơn time", "is earlier than time"))
        )
    if earlier and line.arrival_time < earlier[-1].arrival_time:
        raise ScenarioError(
            number, both("chưa sắp theo giờ đến", "lines are not sorted by arrival")
        )
