"""The read model of rules that apply to some clusters only: regulations for a group, and extended deadlines."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.reporting.columns import (
    code,
    day,
    event_hash,
    moment,
    number,
    position,
    read_model,
    text,
)
from services.reporting.projected_entry import format_log_time
from services.reporting.projection import Projection
from thidua.contracts import units as u

if TYPE_CHECKING:
    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import Rows

group_regulations = read_model(
    "group_regulations",
    "Quy định riêng cho nhóm cụm theo năm",
    "Regulations for groups of clusters",
    code("authority", key=True),
    number("year", key=True),
    code("cluster_group", "mã nhóm cụm", "code of the group", key=True),
    text("body"),
    moment("rx"),
    event_hash(),
    position(),
)
extensions = read_model(
    "deadline_extensions",
    "Thời hạn được gia hạn cho từng cụm",
    "Deadlines extended for one cluster",
    code("cycle", key=True),
    code("deadline", "thời hạn", "deadline", key=True),
    day("last_day", "gia hạn đến hết ngày", "new last day"),
    text("reason"),
    text("basis"),
    position(),
)

CLUSTER_RULES = Projection(
    "cluster-rules",
    "Quy định riêng, gia hạn",
    "Group regulations and extensions",
    1,
    group_regulations,
    extensions,
)


@CLUSTER_RULES.on(u.RegulationIssuedV3, fills=False)
def _on_regulation_issued(entry: ProjectedEntry, data: u.RegulationIssuedV3, rows: Rows) -> None:
    if data.group is not None:
        rows.put(
            group_regulations,
            authority=entry.subject,
            year=data.year,
            cluster_group=data.group,
            body=data.model_dump_json(),
            rx=entry.effective,
            hash=entry.hash,
            position=entry.position,
        )


@CLUSTER_RULES.on_withdrawn(u.RegulationIssuedV3)
def _on_regulation_withdrawn(entry: ProjectedEntry, item: u.RegulationIssuedV3, rows: Rows) -> None:
    if item.group is not None:
        rows.delete(group_regulations, entry.subject, item.year, item.group)


@CLUSTER_RULES.on(u.DeadlineExtended)
def _on_deadline_extended(entry: ProjectedEntry, data: u.DeadlineExtended, rows: Rows) -> None:
    rows.put(
        extensions,
        cycle=entry.subject,
        deadline=data.deadline,
        last_day=format_log_time(data.last_day),
        reason=data.reason,
        basis=data.basis,
        position=entry.position,
    )
