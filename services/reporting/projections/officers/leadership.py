"""
The read model of who currently leads a cluster and presides over its conferences.

It applies the same rules as the services that validate events.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING

from services.reporting.columns import (
    code_column,
    define_table,
    integer_column,
    position_column,
    text_column,
)
from services.reporting.projection import Projection
from services.reporting.projections.log.entries import last_arrival_time
from services.reporting.projections.officers.officers import read_officers_as_cycle_state
from services.reporting.projections.registry.organisations import find_cluster_organisation
from services.reporting.projections.registry.units import memberships, units
from services.reporting.projections.rulebook.rules import cycle_regulation
from thidua.clock import local_day
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding.registry import (
    Membership,
    Registry,
    Unit,
    acting_chair,
    acting_deputy,
    more_deputies,
)

if TYPE_CHECKING:
    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import BufferedRows
    from services.reporting.snapshot import ReadSnapshot

presiding = define_table(
    "presiding",
    "Đơn vị chủ trì hội nghị",
    "Who presides over a conference",
    code_column("cycle", key=True),
    code_column("conference", key=True),
    code_column("unit"),
    text_column("chair_absent", "lý do Cụm trưởng vắng", "why the chair is absent"),
    position_column(),
)
judge_versions = define_table(
    "judge_versions",
    "Phiên bản xét đang áp dụng",
    "Judge versions in force",
    code_column("service", "dịch vụ xét", "deciding service", key=True),
    integer_column("version", "phiên bản", "version"),
    position_column(),
)

LEADING = Projection(
    "leading",
    "Đơn vị điều hành, chủ trì",
    "Leading and presiding units",
    2,
    presiding,
    judge_versions,
)
LEADING.delete_when_withdrawn(b.ConferenceOpened, presiding)
LEADING.copy(u.JudgeActivatedV2, judge_versions)


@LEADING.on(b.ConferenceOpened)
def _on_conference_opened(
    entry: ProjectedEntry, data: b.ConferenceOpened, rows: BufferedRows
) -> None:
    _put_presiding_unit(entry, rows, data.conference, data.chair_absent)


@LEADING.on(b.ConferenceTakenOver)
def _on_presiding_unit_changed(
    entry: ProjectedEntry, data: b.ConferenceTakenOver, rows: BufferedRows
) -> None:
    _put_presiding_unit(entry, rows, data.conference, data.chair_absent)


def _put_presiding_unit(
    entry: ProjectedEntry, rows: BufferedRows, conference: str, absent: str | None
) -> None:
    rows.put(
        presiding,
        cycle=entry.subject,
        conference=conference,
        unit=entry.unit,
        chair_absent=absent,
        position=entry.position,
    )


@dataclass(frozen=True, slots=True)
class ActingOfficers:
    """
    The units that may act as chair and deputy of a cluster today.

    ``chair`` is the acting chair. ``instead_of`` is the elected chair that it replaces, if that unit has
    merged, left or is not recognised yet. If ``chair`` is ``None``, the authority must appoint a unit.
    ``deputy`` acts whenever the chair is absent. It is the last of ``deputies``, which are in order of appointment.
    """

    chair: str | None
    deputy: str | None
    instead_of: str | None
    deputies: tuple[str, ...]


def acting_officers(read: ReadSnapshot, cycle: str, day: date | None = None) -> ActingOfficers:
    """Return the acting chair and deputy of *cycle* on *day*, by default the date of the last log entry."""
    authority, cluster, year = cycle.split("/")
    moment = last_arrival_time(read)
    today = day or (local_day(moment) if moment else date(int(year), 1, 1))
    organisations = {
        (cluster, number): organised
        for number in (int(year) - 1, int(year))
        if (organised := find_cluster_organisation(read, cluster, number, authority))
    }
    # Only the members and the units that they merged into can hold an office.
    codes = {row["unit"] for row in read.rows(memberships, cluster=cluster)}
    while (
        heirs := {heir for row in read.preload(units, "unit", codes) for heir in row["into"] or ()}
        - codes
    ):
        codes |= heirs
    registry = Registry(
        authority,
        units={
            row["unit"]: Unit(
                code=row["unit"],
                kind=row["kind"],
                province=row["province"],
                valid_from=date.fromisoformat(row["valid_from"]),
                names=(),
                ended=_parse_date(row["ended"]),
                into=tuple(row["into"] or ()),
            )
            for row in read.preload(units, "unit", codes)
        },
        memberships=tuple(
            Membership(
                cluster,
                row["unit"],
                date.fromisoformat(row["valid_from"]),
                _parse_date(row["last_day"]),
            )
            for row in read.rows(memberships, authority=authority, cluster=cluster)
        ),
        regulations={int(year): rules} if (rules := cycle_regulation(read, cycle)) else {},
        organisations=organisations,
    )
    frame = read_officers_as_cycle_state(read, cycle, day)
    previous_frame = read_officers_as_cycle_state(
        read, f"{authority}/{cluster}/{int(year) - 1}", day
    )
    row = read.first(judge_versions, service="ballots")
    version = row["version"] if row else 1
    chair = acting_chair(registry, frame, previous_frame, today, version)
    deputy = acting_deputy(registry, frame, previous_frame, today, version)
    elected = frame.chair or previous_frame.chair
    replaced = elected.unit if elected is not None and elected.unit != chair else None
    # Last year's deputies stay until this year has an officer.
    in_office = frame if frame.chair or frame.deputy else previous_frame
    newest_first = (deputy, *more_deputies(registry, in_office, today, version))
    deputies = tuple(unit for unit in reversed(newest_first) if unit and unit != chair)
    return ActingOfficers(chair, None if deputy == chair else deputy, replaced, deputies)


def presiding_units(read: ReadSnapshot, cycle: str) -> dict[str, tuple[str | None, str | None]]:
    """Return the latest presiding unit and reason for the chair's absence, by conference code."""
    return {
        row["conference"]: (row["unit"], row["chair_absent"])
        for row in read.rows(presiding, cycle=cycle)
    }


def _parse_date(iso_date: str | None) -> date | None:
    return None if iso_date is None else date.fromisoformat(iso_date)
