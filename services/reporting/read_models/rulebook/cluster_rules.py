"""The read model of rules that apply to some clusters only: regulations for a group, and extended deadlines."""

from services.reporting.engine.columns import (
    code_column,
    date_column,
    define_table,
    event_hash_column,
    integer_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projection import Projection
from thidua.contracts import units as u
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows

group_regulations = define_table(
    "group_regulations",
    "Quy định riêng cho nhóm cụm theo năm",
    "Regulations for groups of clusters",
    code_column("authority", key=True),
    integer_column("year", key=True),
    code_column("cluster_group", "mã nhóm cụm", "code of the group", key=True),
    text_column("body"),
    timestamp_column("rx"),
    event_hash_column(),
    position_column(),
)
extensions = define_table(
    "deadline_extensions",
    "Thời hạn được gia hạn cho từng cụm",
    "Deadlines extended for one cluster",
    code_column("cycle", key=True),
    code_column("deadline", "thời hạn", "deadline", key=True),
    date_column("last_day", "gia hạn đến hết ngày", "new last day"),
    text_column("reason"),
    text_column("basis"),
    position_column(),
)

CLUSTER_RULES = Projection(
    "cluster-rules",
    "Quy định riêng, gia hạn",
    "Group regulations and extensions",
    2,
    group_regulations,
    extensions,
)
CLUSTER_RULES.copy(u.DeadlineExtended, extensions)


@CLUSTER_RULES.on(u.ExtensionCancelled)
def _on_extension_cancelled(
    entry: ProjectedEntry, data: u.ExtensionCancelled, rows: BufferedRows
) -> None:
    rows.delete(extensions, entry.subject, data.deadline)


@CLUSTER_RULES.on(u.RegulationIssuedV4)
def _on_regulation_issued(
    entry: ProjectedEntry, data: u.RegulationIssuedV4, rows: BufferedRows
) -> None:
    if data.group is not None:
        rows.put(
            group_regulations,
            authority=entry.subject,
            year=data.year,
            cluster_group=data.group,
            body=data.model_dump_json(),
            rx=entry.effective_time,
            hash=entry.hash,
            position=entry.position,
        )


@CLUSTER_RULES.on_withdrawn(u.RegulationIssuedV4)
def _on_regulation_withdrawn(
    entry: ProjectedEntry, item: u.RegulationIssuedV4, rows: BufferedRows
) -> None:
    if item.group is not None:
        rows.delete(group_regulations, entry.subject, item.year, item.group)
