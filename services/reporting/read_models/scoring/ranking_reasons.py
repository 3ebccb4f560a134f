"""The read model of the reasons for each unit's points, as they were when each version of the ranking was made."""

from datetime import date
from decimal import Decimal
from typing import Any, Final

from services.reporting.engine.batch_snapshot import BatchSnapshot
from services.reporting.engine.columns import (
    code_column,
    date_column,
    decimal_column,
    define_table,
    integer_column,
    json_column,
    position_column,
    text_column,
)
from services.reporting.engine.projection import Projection
from services.reporting.read_models.scoring.score_queries import (
    computed_changes,
    findings_in_force,
    read_exemptions,
)
from services.reporting.read_models.scoring.scores import adjustments, deductions
from thidua.contracts import units as u
from thidua.contracts.base import format_points
from thidua_server.rules.points import Exemption
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows, Row
lazy from services.reporting.engine.snapshot import ReadSnapshot

ranking_reasons = define_table(
    "ranking_reasons",
    "Lý do cộng, trừ điểm tại lúc lập từng bản xếp hạng",
    "The reasons for the points in each ranking, as they were before any later correction",
    code_column("cycle", key=True),
    integer_column("version", key=True),
    code_column("unit", key=True),
    integer_column("number", "số thứ tự của lý do", "number of the reason", key=True),
    code_column("kind"),
    code_column("criterion"),
    decimal_column("points"),
    text_column("reason"),
    position_column(),
)
ranking_exemptions = define_table(
    "ranking_exemptions",
    "Thành viên mới được miễn xét thời hạn báo cáo, tại lúc lập từng bản xếp hạng",
    "The reports whose deadlines did not count against new members in each ranking",
    code_column("cycle", key=True),
    integer_column("version", key=True),
    code_column("unit", key=True),
    code_column("report", "loại báo cáo", "kind of report", key=True),
    date_column("joined", "ngày trở thành thành viên", "first day as a member"),
    date_column("due", "hạn nộp báo cáo", "last day for the report"),
    json_column(
        "points", "các tiêu chí và điểm đúng hạn", "criteria and their points for punctuality"
    ),
    date_column(
        "day_in_ties", "ngày nộp được tính khi bằng điểm", "day of sending that counts in a tie"
    ),
)

RANKING_REASONS = Projection(
    "ranking-reasons",
    "Lý do của điểm xếp hạng",
    "Reasons in the ranking",
    2,
    ranking_reasons,
    ranking_exemptions,
)
"""It stores what three queries on the scores return, so a change to their results needs a new version."""

Reasons = dict[str, list[dict[str, Any]]]
"""The changes to each unit's points."""
_FIELDS: Final = ("kind", "criterion", "points", "reason", "position")


@RANKING_REASONS.on(u.RankingConsolidatedV3)
def _on_ranking_consolidated(
    entry: ProjectedEntry, data: u.RankingConsolidatedV3, rows: BufferedRows
) -> None:
    key = {"cycle": entry.subject, "version": data.version}
    # Closing again with the same result keeps the version, whose reasons may be others now.
    for old in rows.where(ranking_reasons, **key):
        rows.delete(ranking_reasons, entry.subject, data.version, old["unit"], old["number"])
    read = BatchSnapshot(rows, entry.position)
    reasons = _by_unit(
        *_entered_changes(read, entry.subject), *computed_changes(read, entry.subject)
    )
    for line in data.rows:
        for number, reason in enumerate(reasons.get(line.unit, ()), 1):
            rows.put(ranking_reasons, **key, unit=line.unit, number=number, **reason)
    _store_exemptions(rows, key, read_exemptions(read, entry.subject))


def _store_exemptions(rows: BufferedRows, key: dict[str, Any], exemptions: list[Exemption]) -> None:
    for old in rows.where(ranking_exemptions, **key):
        rows.delete(ranking_exemptions, *key.values(), old["unit"], old["report"])
    for one in exemptions:
        rows.put(
            ranking_exemptions,
            **key,
            unit=one.unit,
            report=one.report,
            joined=one.joined.isoformat(),
            due=one.due.isoformat(),
            # A mapping would be stored sorted, and lose the order of the scoring table.
            points=[[code, format_points(points)] for code, points in one.points.items()],
            day_in_ties=one.day_in_ties and one.day_in_ties.isoformat(),
        )


def original_exemptions(read: ReadSnapshot, cycle: str, version: int) -> list[Exemption]:
    """Return the exemptions that were in force when a ranking was made."""
    return [
        Exemption(
            row["unit"],
            row["report"],
            date.fromisoformat(row["joined"]),
            date.fromisoformat(row["due"]),
            {code: Decimal(points) for code, points in row["points"]},
            row["day_in_ties"] and date.fromisoformat(row["day_in_ties"]),
        )
        for row in read.rows(ranking_exemptions, cycle=cycle, version=version)
    ]


def current_reasons(read: ReadSnapshot, cycle: str, version: int) -> Reasons:
    """Return the changes to points behind a ranking that still holds, with any corrected wording."""
    # Nobody can reword these, and computing them takes every score of every unit.
    stored = read.rows(ranking_reasons, cycle=cycle, version=version)
    computed = (row for row in stored if row["kind"] == "computed")
    return _by_unit(*_entered_changes(read, cycle), *computed)


def original_reasons(read: ReadSnapshot, cycle: str, version: int, until: int | None) -> Reasons:
    """Return the changes to points that were in force when a ranking was made. The entry at *until* replaced it."""
    if read.has_table(ranking_reasons):
        return _by_unit(*read.rows(ranking_reasons, cycle=cycle, version=version))
    # An earlier release's read models, which are served during a rebuild, have no copy.
    entered = _entered_changes(read, cycle)
    return _by_unit(*(row for row in entered if until is None or row["position"] < until))


def _entered_changes(read: ReadSnapshot, cycle: str) -> list[Row]:
    return [
        *read.rows(adjustments, cycle=cycle),
        *({**row, "kind": "deduction"} for row in read.rows(deductions, cycle=cycle)),
        *({**row, "kind": row["ground"]} for row in findings_in_force(read, cycle)),
    ]


def _by_unit(*rows: Row) -> Reasons:
    reasons: Reasons = {}
    for row in rows:
        reasons.setdefault(row["unit"], []).append({name: row.get(name) for name in _FIELDS})
    return reasons
