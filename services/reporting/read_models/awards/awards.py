"""The awards read model: the cluster's proposals, the authority's decisions, and the reward money."""

from typing import Any

from services.reporting.engine.columns import (
    boolean_column,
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
from services.reporting.read_models.voting.ballots import ballots
from thidua.contracts import ballots as b
lazy from services.reporting.engine.rows import BufferedRows, Row

proposals = define_table(
    "proposals",
    "Đề nghị khen thưởng của cụm",
    "The cluster's proposals",
    code_column("cycle", key=True),
    code_column("title", key=True),
    code_column("unit", key=True),
    integer_column("order", "thứ tự đề nghị", "order of the proposal"),
    code_column("ballot"),
    integer_column("votes", "số phiếu", "votes"),
    boolean_column("against_ranking", "khác thứ tự xếp hạng", "against the order of the ranking"),
    timestamp_column("rx"),
    event_hash_column(),
    position_column(),
)
awards = define_table(
    "awards",
    "Quyết định khen thưởng",
    "The authority's decisions",
    code_column("cycle", key=True),
    code_column("unit", key=True),
    code_column(
        "award",
        "danh hiệu, hình thức được quyết định",
        "title or commendation decided on",
        key=True,
    ),
    code_column("state"),
    integer_column("reward", "tiền thưởng, đồng", "reward in đồng"),
    text_column("decision", "số quyết định", "decision"),
    date_column("decided_on"),
    text_column(
        "document",
        "mã băm của tệp quyết định, khi không có số phiếu của Hội đồng",
        "hash of the decision's file, if it was recorded without the council's counts",
    ),
    text_column("reason"),
    text_column("replaced_by"),
    text_column("replaces", "thay cho hình thức", "title that it replaces"),
    text_column(
        "ended_by", "quyết định thu hồi hoặc thay thế", "decision that revoked or replaced it"
    ),
    date_column("ended_on", "ngày thu hồi hoặc thay thế", "date of the revocation or replacement"),
    position_column(
        "ended_at", "mục thu hồi hoặc thay thế", "log position of the revocation or replacement"
    ),
    timestamp_column("rx"),
    event_hash_column(),
    position_column(),
)
state_titles = define_table(
    "state_titles",
    "Đề nghị danh hiệu cấp Nhà nước",
    "Proposals for State-level titles",
    code_column("cycle", key=True),
    code_column("unit", key=True),
    code_column("title", key=True),
    text_column("basis"),
    timestamp_column("rx"),
    position_column(),
)
council_votes = define_table(
    "council_votes",
    "Biểu quyết của Hội đồng",
    "Votes of the council",
    code_column("cycle", key=True),
    code_column("title", key=True),
    date_column("held_on"),
    integer_column("present", "số người có mặt", "number of people present"),
    json_column("votes", "số phiếu của từng đơn vị", "votes by unit"),
    json_column(
        "chair_agrees",
        "đơn vị mà Chủ tịch Hội đồng tán thành",
        "units that the council's chair supports",
    ),
    timestamp_column("rx"),
    position_column(),
)
replaced_council_votes = define_table(
    "replaced_council_votes",
    "Biểu quyết của Hội đồng đã được thay bằng lần sau",
    "Votes of the council that a later vote replaced",
    code_column("cycle", key=True),
    code_column("title", key=True),
    position_column(key=True),
    json_column("vote", "nội dung biểu quyết", "the vote"),
)
notices = define_table(
    "notices",
    "Thông báo kết quả",
    "Notices of results",
    code_column("cycle", key=True),
    code_column("unit", key=True),
    date_column("notified_on", "ngày thông báo", "date of the notice"),
    timestamp_column("rx"),
    position_column(),
)

AWARDS = Projection(
    "awards",
    "Khen thưởng",
    "Awards",
    5,
    proposals,
    awards,
    state_titles,
    council_votes,
    replaced_council_votes,
    notices,
)
AWARDS.copy(b.ProposalRecorded, proposals)
AWARDS.mirror(b.StateTitleProposed, state_titles)
AWARDS.delete_when_withdrawn(b.AwardDecidedV2, awards)


@AWARDS.on(b.ResultRechecked)
def _on_result_rechecked(
    entry: ProjectedEntry, data: b.ResultRechecked, rows: BufferedRows
) -> None:
    if (proposal := data.proposal) is not None:
        figures = proposal.model_dump(include={"order", "votes", "against_ranking"})
        rows.upsert(proposals, entry.subject, proposal.title, proposal.unit, **figures)


@AWARDS.on(b.CouncilVoted)
def _on_council_voted(entry: ProjectedEntry, data: b.CouncilVoted, rows: BufferedRows) -> None:
    earlier = rows.get(council_votes, entry.subject, data.title)
    if earlier is not None and entry.correction is None:
        vote = {name: value for name, value in earlier.items() if name != "position"}
        key = (entry.subject, data.title, earlier["position"])
        rows.upsert(replaced_council_votes, *key, vote=vote)
    rows.put(
        council_votes,
        cycle=entry.subject,
        title=data.title,
        held_on=format_log_time(data.held_on),
        present=data.present,
        votes=dict(data.votes),
        chair_agrees=list(data.chair_agrees),
        rx=entry.effective_time,
        position=entry.position,
    )


@AWARDS.on(b.AwardDecidedV2)
def _on_award_decided(entry: ProjectedEntry, data: b.AwardDecidedV2, rows: BufferedRows) -> None:
    decided_on = format_log_time(data.decided_on)
    columns = {"reward": data.reward, "decision": data.decision, "decided_on": decided_on}
    _set_award_state(
        entry, rows, data.unit, data.award, "decided", document=data.document, **columns
    )


@AWARDS.on(b.AwardRefused)
def _on_award_refused(entry: ProjectedEntry, data: b.AwardRefused, rows: BufferedRows) -> None:
    if entry.correction is not None:
        day = {} if entry.keeps_date else {"decided_on": entry.effective_date.isoformat()}
        columns = {"reason": data.reason, **day, **entry.dated("rx")}
        rows.upsert(awards, entry.subject, data.unit, data.title, **columns)
        return
    refused_on = entry.effective_date.isoformat()
    refusal = {"reward": 0, "reason": data.reason, "decided_on": refused_on}
    _set_award_state(entry, rows, data.unit, data.title, "refused", **refusal)


@AWARDS.on(b.AwardRevoked)
def _on_award_revoked(entry: ProjectedEntry, data: b.AwardRevoked, rows: BufferedRows) -> None:
    _record_revocation_or_downgrade(entry, data, rows, state="revoked")


@AWARDS.on(b.AwardDowngraded)
def _on_award_downgraded(
    entry: ProjectedEntry, data: b.AwardDowngraded, rows: BufferedRows
) -> None:
    _record_revocation_or_downgrade(entry, data, rows, state="downgraded", replaced_by=data.to)
    decided_on = format_log_time(data.decided_on)
    columns = {"decision": data.decision, "decided_on": decided_on, "reason": data.reason}
    new = {"reward": data.reward, "replaces": data.award}
    _set_award_state(entry, rows, data.unit, data.to, "decided", **columns, **new)


@AWARDS.on(b.ResultNotified)
def _on_result_notified(entry: ProjectedEntry, data: b.ResultNotified, rows: BufferedRows) -> None:
    if entry.correction is not None:
        _delete_result_notifications(entry, data, rows)
    for unit in data.units:
        rows.put(
            notices,
            cycle=entry.subject,
            unit=unit,
            notified_on=format_log_time(data.notified_on),
            rx=entry.effective_time,
            position=entry.position,
        )


@AWARDS.on_withdrawn(b.BallotOpened, b.TieDecided, b.TitleAgreed)
def _on_result_annulled(entry: ProjectedEntry, item: Any, rows: BufferedRows) -> None:
    for proposal in proposals_of_annulled_result(entry, item, rows):
        rows.delete(proposals, entry.subject, proposal["title"], proposal["unit"])
        _delete_refusal(entry, rows, proposal["unit"], proposal["title"])


@AWARDS.on_withdrawn(b.CouncilVoted)
def _on_council_vote_withdrawn(
    entry: ProjectedEntry, item: b.CouncilVoted, rows: BufferedRows
) -> None:
    rows.delete(council_votes, entry.subject, item.title)
    if replaced := rows.where(replaced_council_votes, cycle=entry.subject, title=item.title):
        latest = max(replaced, key=lambda row: row["position"])
        rows.delete(replaced_council_votes, entry.subject, item.title, latest["position"])
        rows.put(council_votes, **latest["vote"], position=latest["position"])


@AWARDS.on_withdrawn(b.AwardRefused)
def _on_award_refusal_withdrawn(
    entry: ProjectedEntry, item: b.AwardRefused, rows: BufferedRows
) -> None:
    _delete_refusal(entry, rows, item.unit, item.title)


@AWARDS.on_withdrawn(b.AwardRevoked, b.AwardDowngraded)
def _on_award_restored(entry: ProjectedEntry, item: Any, rows: BufferedRows) -> None:
    ending = dict.fromkeys(("reason", "replaced_by", "ended_by", "ended_on", "ended_at"))
    rows.upsert(awards, entry.subject, item.unit, item.award, state="decided", **ending)
    if isinstance(item, b.AwardDowngraded):
        rows.delete(awards, entry.subject, item.unit, item.to)


@AWARDS.on_withdrawn(b.ResultNotified)
def _on_result_notification_withdrawn(
    entry: ProjectedEntry, item: b.ResultNotified, rows: BufferedRows
) -> None:
    _delete_result_notifications(entry, item, rows)


def proposals_of_annulled_result(
    entry: ProjectedEntry, item: b.BallotOpened | b.TieDecided | b.TitleAgreed, rows: BufferedRows
) -> list[Row]:
    """
    Return the award proposals that are cancelled when the result they rest on is annulled.

    The argument *item* identifies that result: a ballot, a decision on a tie, or a consensus.
    """
    resulting = rows.where(proposals, cycle=entry.subject, ballot=item.ballot)
    ballot = rows.get(ballots, entry.subject, item.ballot)
    kept = ballot["passed"] if ballot is not None and isinstance(item, b.TieDecided) else ()
    return [proposal for proposal in resulting if proposal["unit"] not in kept]


def _delete_refusal(entry: ProjectedEntry, rows: BufferedRows, unit: str, title: str) -> None:
    row = rows.get(awards, entry.subject, unit, title)
    if row is None or row["state"] != "refused":
        return
    if row["ended_at"] is None:
        rows.delete(awards, entry.subject, unit, title)
    else:
        state = "downgraded" if row["replaced_by"] else "revoked"
        rows.upsert(awards, entry.subject, unit, title, state=state)


def _delete_result_notifications(
    entry: ProjectedEntry, item: b.ResultNotified, rows: BufferedRows
) -> None:
    for row in rows.where(notices, cycle=entry.subject, notified_on=item.notified_on.isoformat()):
        rows.delete(notices, entry.subject, row["unit"])


def _set_award_state(
    entry: ProjectedEntry, rows: BufferedRows, unit: str, award: str, state: str, **columns: object
) -> None:
    rows.upsert(
        awards,
        entry.subject,
        unit,
        award,
        state=state,
        rx=entry.effective_time,
        hash=entry.hash,
        position=entry.position,
        **columns,
    )


def _record_revocation_or_downgrade(
    entry: ProjectedEntry,
    data: b.AwardRevoked | b.AwardDowngraded,
    rows: BufferedRows,
    **columns: object,
) -> None:
    """Record the revocation or downgrade of an award, keeping the original decision, date and log position."""
    rows.upsert(
        awards,
        entry.subject,
        data.unit,
        data.award,
        reason=data.reason,
        ended_by=data.decision,
        ended_on=format_log_time(data.decided_on),
        ended_at=entry.position,
        **columns,
    )
