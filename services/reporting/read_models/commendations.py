"""The read model of ad hoc commendations (outside the yearly awards): proposals and the authority's decisions."""

from dataclasses import dataclass
from datetime import date
from typing import Any, Literal

from services.reporting.engine.columns import (
    code_column,
    date_column,
    define_table,
    integer_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projected_entry import ProjectedEntry, format_log_time
from services.reporting.engine.projection import Projection
from thidua.clock import local_day, parse_instant
from thidua.contracts import commendations as c
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

commendations = define_table(
    "commendations",
    "Khen thưởng đột xuất, theo chuyên đề",
    "Ad hoc and thematic commendations",
    code_column("cycle", key=True),
    code_column("commendation", "mã đề nghị", "proposal code", key=True),
    code_column("unit"),
    code_column("kind"),
    code_column("proposed", "hình thức được đề nghị", "award that was proposed"),
    code_column("who", "khen thưởng ai", "kind of recipient"),
    text_column(
        "name_vi", "tập thể, hoặc chức vụ của cá nhân", "the collective, or the person's role"
    ),
    text_column("achieved", "thành tích", "achievement"),
    json_column("evidence", "tệp kiểm chứng", "files of evidence"),
    timestamp_column("rx"),
    position_column(),
    code_column("state"),
    code_column("award", "hình thức được tặng", "award that was conferred"),
    text_column("decision", "số quyết định", "decision"),
    date_column("decided_on"),
    integer_column("reward", "tiền thưởng, đồng", "reward in đồng"),
    text_column("reason", "lý do không khen thưởng", "reason for refusal"),
    timestamp_column("answered", "lúc công bố", "when it was published"),
    position_column("answered_at", "mục quyết định", "log position of the decision"),
    text_column("ended_by", "số quyết định thu hồi", "decision that revoked it"),
    date_column("ended_on", "ngày thu hồi", "when it was revoked"),
    position_column("ended_at", "mục thu hồi", "log position of the revocation"),
)

COMMENDATIONS = Projection(
    "commendations",
    "Khen thưởng kịp thời",
    "Ad hoc commendations",
    3,
    commendations,
)
COMMENDATIONS.delete_when_withdrawn(c.CommendationProposed, commendations)


@COMMENDATIONS.on(c.CommendationProposed)
def _on_commendation_proposed(
    entry: ProjectedEntry, data: c.CommendationProposed, rows: BufferedRows
) -> None:
    fields = data.model_dump(mode="json", exclude={"award", "reason"})
    if entry.correction is not None:
        changed = fields | {"proposed": data.award, "achieved": data.reason} | entry.dated("rx")
        rows.upsert(commendations, entry.subject, data.commendation, **changed)
        return
    rows.put(
        commendations,
        cycle=entry.subject,
        proposed=data.award,
        achieved=data.reason,
        rx=entry.effective_time,
        position=entry.position,
        state="proposed",
        **fields,
    )


@COMMENDATIONS.on(c.CommendationDecided)
def _on_commendation_decided(
    entry: ProjectedEntry, data: c.CommendationDecided, rows: BufferedRows
) -> None:
    _record_decision(entry, data, rows, state="decided", reason=None)


@COMMENDATIONS.on(c.CommendationRefused)
def _on_commendation_refused(
    entry: ProjectedEntry, data: c.CommendationRefused, rows: BufferedRows
) -> None:
    _record_decision(entry, data, rows, state="refused")


@COMMENDATIONS.on(c.CommendationRevoked)
def _on_commendation_revoked(
    entry: ProjectedEntry, data: c.CommendationRevoked, rows: BufferedRows
) -> None:
    rows.upsert(
        commendations,
        entry.subject,
        data.commendation,
        state="revoked",
        reason=data.reason,
        ended_by=data.decision,
        ended_on=format_log_time(data.decided_on),
        ended_at=entry.position,
    )


@COMMENDATIONS.on_withdrawn(c.CommendationDecided, c.CommendationRefused)
def _on_decision_withdrawn(entry: ProjectedEntry, item: Any, rows: BufferedRows) -> None:
    answer = ("award", "decision", "decided_on", "reward", "reason", "answered", "answered_at")
    rows.upsert(
        commendations, entry.subject, item.commendation, state="proposed", **dict.fromkeys(answer)
    )


@COMMENDATIONS.on_withdrawn(c.CommendationRevoked)
def _on_revocation_withdrawn(
    entry: ProjectedEntry, item: c.CommendationRevoked, rows: BufferedRows
) -> None:
    ending = dict.fromkeys(("reason", "ended_by", "ended_on", "ended_at"))
    rows.upsert(commendations, entry.subject, item.commendation, state="decided", **ending)


def _record_decision(
    entry: ProjectedEntry,
    data: c.CommendationDecided | c.CommendationRefused,
    rows: BufferedRows,
    **columns: object,
) -> None:
    fields = data.model_dump(mode="json", exclude={"unit", "commendation"})
    fields |= entry.dated("answered")
    if entry.correction is None:
        fields["answered_at"] = entry.position
    rows.upsert(commendations, entry.subject, data.commendation, **fields, **columns)


@dataclass(frozen=True, slots=True)
class Commendation:
    """
    An ad hoc commendation, from a unit's proposal to the authority's decision.

    ``state`` is ``proposed``, ``decided``, ``refused`` or ``revoked``. ``waited`` is the number of days from
    the proposal to the decision, and ``late`` the number from the decision to its publication.
    """

    commendation: str
    unit: str
    kind: Literal["sudden", "thematic"]
    proposed: str
    who: str
    name_vi: str
    achieved: str
    evidence: list[dict[str, Any]]
    rx: str
    position: int
    state: str
    award: str | None
    decision: str | None
    decided_on: str | None
    reward: int | None
    reason: str | None
    answered: str | None
    answered_at: int | None
    ended_by: str | None
    ended_on: str | None
    ended_at: int | None
    waited: int | None = None
    late: int | None = None


def list_commendations(read: ReadSnapshot, cycle: str) -> list[Commendation]:
    """Return a cycle's ad hoc commendations, newest first."""
    results = []
    for row in read.rows(commendations, cycle=cycle):
        fields = {name: row[name] for name in Commendation.__slots__ if name in row}
        if row["decided_on"] and row["state"] == "decided":
            decided = date.fromisoformat(row["decided_on"])
            fields["waited"] = max(0, (decided - _local_date(row["rx"])).days)
            fields["late"] = (_local_date(row["answered"]) - decided).days
        results.append(Commendation(**fields))
    return sorted(results, key=lambda commendation: -commendation.position)


def _local_date(timestamp: str) -> date:
    return local_day(parse_instant(timestamp))
