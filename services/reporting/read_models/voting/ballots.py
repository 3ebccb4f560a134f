"""The ballots read model: nominations, ballots, the votes and counts, and each ballot's outcome."""

from services.reporting.engine.columns import (
    boolean_column,
    code_column,
    define_table,
    digest_column,
    event_hash_column,
    integer_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projected_entry import ProjectedEntry, format_log_time
from services.reporting.engine.projection import Projection
from thidua.contracts import ballots as b
lazy from services.reporting.engine.rows import BufferedRows

ballots = define_table(
    "ballots",
    "Các cuộc bỏ phiếu",
    "Ballots",
    code_column("cycle", key=True),
    code_column("ballot", key=True),
    code_column("state"),
    code_column("about"),
    code_column("mode", "cách bỏ phiếu", "mode of voting"),
    code_column("conference"),
    integer_column("for_year"),
    integer_column("round", "vòng", "round"),
    code_column("previous"),
    boolean_column(
        "tie_round", "bỏ phiếu lại khi bằng phiếu", "re-vote after a tie, without a threshold"
    ),
    json_column("nominees"),
    json_column("roll"),
    timestamp_column("closes"),
    timestamp_column("opened"),
    timestamp_column("closed"),
    code_column("closed_by", "vì sao đóng", "reason for closing"),
    text_column("void_reason"),
    timestamp_column("annulled", "lúc cơ quan chủ trì hủy", "when the authority annulled it"),
    code_column("box", "tình trạng hòm phiếu", "state of the box"),
    timestamp_column("seal_set", "lúc niêm hòm phiếu giấy", "when the paper box was sealed"),
    timestamp_column("seal_broken", "lúc mở hòm phiếu giấy", "when the paper box was opened"),
    json_column("slips", "phiếu giấy đã phát", "paper slips"),
    integer_column("issued"),
    integer_column("returned", "số phiếu thu về", "ballots returned"),
    integer_column("valid"),
    json_column("invalid"),
    integer_column("written", "ý kiến bằng văn bản", "written opinions"),
    json_column("marks", "các ý kiến về từng đơn vị", "answers counted for each nominee"),
    integer_column("rulebook"),
    integer_column("members", "số thành viên của cụm", "number of members"),
    integer_column("participants", "số tham gia", "number of participants"),
    integer_column("quorum", "túc số", "quorum"),
    code_column("base_of", "cơ số là gì", "group that the threshold is based on"),
    integer_column("base", "cơ số của tỷ lệ cần đạt", "base of the threshold"),
    text_column("share", "ngưỡng", "threshold"),
    integer_column("needed", "số phiếu cần", "votes needed"),
    integer_column("places"),
    json_column("votes", "số phiếu cho từng đơn vị", "votes for each nominee"),
    json_column("reached", "đơn vị đạt ngưỡng", "nominees that reached the threshold"),
    json_column("passed", "đơn vị được chọn", "nominees that passed"),
    code_column("tie_by", "phân định khi bằng phiếu", "tie-break method"),
    code_column("next", "bước tiếp theo", "next step"),
    json_column("revote", "bỏ phiếu lại", "the revote"),
    timestamp_column("decided", "lúc có kết quả", "time of the outcome"),
    event_hash_column(),
    position_column(),
    position_column("decided_at"),
)
votes = define_table(
    "votes",
    "Biểu quyết ghi tên và ý kiến bằng văn bản",
    "Roll-call votes and written opinions",
    code_column("cycle", key=True),
    code_column("ballot", key=True),
    code_column("unit", key=True),
    code_column("kind", key=True),
    json_column("marks", "ý kiến về từng đơn vị", "answers by nominee"),
    text_column("reason"),
    digest_column("document"),
    boolean_column("after_opening", "đến sau khi mở hòm", "came after the box was opened"),
    integer_column("times"),
    timestamp_column("rx"),
    event_hash_column(),
    position_column(),
)
counts = define_table(
    "counts",
    "Các lần kiểm phiếu",
    "Ballot counts",
    code_column("cycle", key=True),
    code_column("ballot", key=True),
    integer_column("count", "lần kiểm", "number of the count", key=True),
    json_column("counters", "người kiểm, theo vai trò", "counters, by role"),
    integer_column("issued"),
    integer_column("returned", "số phiếu thu về", "ballots returned"),
    integer_column("valid"),
    json_column("invalid"),
    json_column("marks", "số phiếu theo từng đơn vị", "votes by nominee"),
    integer_column("replaces", "thay cho lần kiểm", "count that it replaces"),
    json_column("signed_by", "ủy viên đã ký", "members who signed"),
    json_column("disputed_by", "ủy viên không ký", "members who dispute it"),
    timestamp_column("rx"),
    position_column(),
)
nominations = define_table(
    "nominations",
    "Giới thiệu ứng viên",
    "Nominations",
    code_column("cycle", key=True),
    code_column("about", key=True),
    integer_column("for_year", key=True),
    code_column("nominee", "đơn vị được giới thiệu", "nominee", key=True),
    text_column("by", "bên gửi", "publisher", key=True),
    text_column("reason"),
    timestamp_column("rx"),
    position_column(),
)

BALLOTS = Projection("ballots", "Bỏ phiếu", "Ballots", 3, ballots, votes, counts, nominations)


@BALLOTS.on(b.NominationSubmitted)
def _on_nomination_submitted(
    entry: ProjectedEntry, data: b.NominationSubmitted, rows: BufferedRows
) -> None:
    if entry.correction is not None:
        for key in _nomination_keys(entry, data, rows):
            rows.upsert(nominations, *key, reason=data.reason, **entry.dated("rx"))
        return
    rows.put(
        nominations,
        cycle=entry.subject,
        about=data.about,
        for_year=data.for_year or entry.year,
        nominee=data.nominee,
        by=entry.unit or entry.source,
        reason=data.reason,
        rx=entry.effective_time,
        position=entry.position,
    )


@BALLOTS.on(b.BallotOpened)
def _on_ballot_opened(entry: ProjectedEntry, data: b.BallotOpened, rows: BufferedRows) -> None:
    before = rows.get(ballots, entry.subject, data.previous) if data.previous else None
    rows.put(
        ballots,
        cycle=entry.subject,
        ballot=data.ballot,
        state="open",
        about=data.about,
        mode=data.mode,
        conference=data.conference,
        for_year=data.for_year,
        round=1 + (before["round"] or 1) if before else 1,
        previous=data.previous,
        tie_round=bool(before and before["revote"] and before["revote"]["reason"] == "tie"),
        nominees=list(data.nominees),
        closes=format_log_time(data.closes),
        opened=entry.effective_time,
        hash=entry.hash,
        position=entry.position,
    )


@BALLOTS.on(b.RollFrozen)
def _on_voter_roll_frozen(entry: ProjectedEntry, data: b.RollFrozen, rows: BufferedRows) -> None:
    rows.upsert(
        ballots,
        entry.subject,
        data.ballot,
        roll=list(data.roll),
        members=len(data.roll),
        quorum=data.quorum,
        places=data.places,
        rulebook=data.rulebook,
        round=data.round,
    )


@BALLOTS.on(b.BallotExtended)
def _on_ballot_extended(entry: ProjectedEntry, data: b.BallotExtended, rows: BufferedRows) -> None:
    rows.upsert(ballots, entry.subject, data.ballot, closes=format_log_time(data.closes))


@BALLOTS.on(b.BallotVoided)
def _on_ballot_voided(entry: ProjectedEntry, data: b.BallotVoided, rows: BufferedRows) -> None:
    if rows.get(ballots, entry.subject, data.ballot) is None:
        return
    rows.upsert(
        ballots,
        entry.subject,
        data.ballot,
        state="void",
        void_reason=data.reason,
        closed=entry.effective_time,
    )


@BALLOTS.on(b.VoteCast)
def _on_vote_cast(entry: ProjectedEntry, data: b.VoteCast, rows: BufferedRows) -> None:
    _put_vote(entry, rows, data, "cast", entry.unit or entry.source, data.marks)


@BALLOTS.on(b.VoteCorrected)
def _on_vote_corrected(entry: ProjectedEntry, data: b.VoteCorrected, rows: BufferedRows) -> None:
    _put_vote(entry, rows, data, "corrected", entry.unit or entry.source, data.marks)


@BALLOTS.on(b.HandsRecorded)
def _on_show_of_hands_recorded(
    entry: ProjectedEntry, data: b.HandsRecorded, rows: BufferedRows
) -> None:
    ballot = rows.get(ballots, entry.subject, data.ballot) or {}
    for unit in ballot.get("roll") or ():
        if unit not in data.voters:
            rows.delete(votes, entry.subject, data.ballot, unit, "hands")
    unraised: b.Marks = dict.fromkeys(ballot.get("nominees") or (), "none")
    for unit, marks in data.votes().items():
        _put_vote(entry, rows, data, "hands", unit, unraised | marks)


@BALLOTS.on(b.WrittenOpinionReceived)
def _on_written_opinion_received(
    entry: ProjectedEntry, data: b.WrittenOpinionReceived, rows: BufferedRows
) -> None:
    _put_vote(entry, rows, data, "written", data.member, data.marks)


@BALLOTS.on(b.SlipsIssued)
def _on_ballot_papers_issued(
    entry: ProjectedEntry, data: b.SlipsIssued, rows: BufferedRows
) -> None:
    slips = {"prepared": data.prepared, "issued_to": list(data.issued_to), "unused": data.unused}
    rows.upsert(ballots, entry.subject, data.ballot, slips=slips, issued=len(data.issued_to))


@BALLOTS.on(b.BoxSealed)
def _on_ballot_box_sealed(entry: ProjectedEntry, data: b.BoxSealed, rows: BufferedRows) -> None:
    rows.upsert(ballots, entry.subject, data.ballot, box="sealed", seal_set=entry.effective_time)


@BALLOTS.on(b.BoxOpened)
def _on_ballot_box_opened(entry: ProjectedEntry, data: b.BoxOpened, rows: BufferedRows) -> None:
    rows.upsert(ballots, entry.subject, data.ballot, box="opened", seal_broken=entry.effective_time)


@BALLOTS.on(b.CountRecorded)
def _on_vote_count_recorded(
    entry: ProjectedEntry, data: b.CountRecorded, rows: BufferedRows
) -> None:
    rows.put(
        counts,
        cycle=entry.subject,
        ballot=data.ballot,
        count=data.count,
        counters=list(data.counters),
        issued=data.issued,
        returned=data.returned,
        valid=data.valid,
        invalid=dict(data.invalid),
        marks={code: answers.model_dump() for code, answers in data.marks.items()},
        replaces=data.replaces,
        signed_by=[],
        disputed_by=[],
        rx=entry.effective_time,
        position=entry.position,
    )


@BALLOTS.on(b.CountSigned)
def _on_vote_count_signed(entry: ProjectedEntry, data: b.CountSigned, rows: BufferedRows) -> None:
    row = rows.get(counts, entry.subject, data.ballot, data.count)
    signed = [*((row and row["signed_by"]) or []), data.member]
    rows.upsert(counts, entry.subject, data.ballot, data.count, signed_by=signed)


@BALLOTS.on(b.CountDisputed)
def _on_vote_count_disputed(
    entry: ProjectedEntry, data: b.CountDisputed, rows: BufferedRows
) -> None:
    row = rows.get(counts, entry.subject, data.ballot, data.count)
    dispute = {"member": data.member, "reason": data.reason}
    earlier = (row and row["disputed_by"]) or []
    if entry.correction is not None:
        earlier = [other for other in earlier if other["member"] != data.member]
    disputed = [*earlier, dispute]
    rows.upsert(counts, entry.subject, data.ballot, data.count, disputed_by=disputed)


@BALLOTS.on(b.BallotClosed)
def _on_ballot_closed(entry: ProjectedEntry, data: b.BallotClosed, rows: BufferedRows) -> None:
    rows.upsert(
        ballots,
        entry.subject,
        data.ballot,
        state="closed",
        closed=entry.effective_time,
        closed_by=data.reason,
    )


@BALLOTS.on(b.TallyPublished)
def _on_tally_published(entry: ProjectedEntry, data: b.TallyPublished, rows: BufferedRows) -> None:
    rows.upsert(
        ballots,
        entry.subject,
        data.ballot,
        state="tallied",
        mode=data.mode,
        issued=data.issued,
        returned=data.returned,
        valid=data.valid,
        invalid=dict(data.invalid),
        written=data.written,
        marks={code: answers.model_dump() for code, answers in data.marks.items()},
    )


@BALLOTS.on(b.OutcomeDecided)
def _on_outcome_decided(entry: ProjectedEntry, data: b.OutcomeDecided, rows: BufferedRows) -> None:
    decided = {"state": "decided", "decided": entry.effective_time, "decided_at": entry.position}
    if (row := rows.get(ballots, entry.subject, data.ballot)) and row["decided_at"]:
        # A mistyped count was corrected, which is no new decision.
        decided = {"state": "decided"}
    rows.upsert(ballots, entry.subject, data.ballot, **decided, **_outcome_columns(data))


@BALLOTS.on(b.ResultRechecked)
def _on_result_rechecked(
    entry: ProjectedEntry, data: b.ResultRechecked, rows: BufferedRows
) -> None:
    if (figures := data.figures) is None:
        return
    outcome, row = figures.outcome, rows.get(ballots, entry.subject, data.name)
    columns = {"roll": list(figures.roll), "issued": figures.issued, **_outcome_columns(outcome)}
    if row is not None and row["revote"]:
        columns["revote"] = {**row["revote"], "places": outcome.places - len(outcome.passed)}
    rows.upsert(ballots, entry.subject, data.name, **columns)


def _outcome_columns(data: b.OutcomeDecided) -> dict[str, object]:
    return {
        "round": data.round,
        "rulebook": data.rulebook,
        "members": data.members,
        "participants": data.participants,
        "quorum": data.quorum,
        "base_of": data.base_of,
        "base": data.base,
        "share": f"{'>' if data.share.op == 'more-than' else '≥'} {data.share.num}/{data.share.den}",
        "needed": data.needed,
        "places": data.places,
        "votes": dict(data.votes),
        "reached": list(data.reached),
        "passed": list(data.passed),
        "tie_by": data.tie_by,
        "next": data.next,
    }


@BALLOTS.on(b.RevoteOrdered)
def _on_revote_ordered(entry: ProjectedEntry, data: b.RevoteOrdered, rows: BufferedRows) -> None:
    revote = {
        "among": list(data.among),
        "places": data.places,
        "round": data.round,
        "reason": data.reason,
    }
    rows.upsert(ballots, entry.subject, data.ballot, revote=revote)


@BALLOTS.on_withdrawn(b.NominationSubmitted)
def _on_nomination_withdrawn(
    entry: ProjectedEntry, item: b.NominationSubmitted, rows: BufferedRows
) -> None:
    for key in _nomination_keys(entry, item, rows):
        rows.delete(nominations, *key)


@BALLOTS.on_withdrawn(b.BallotOpened)
def _on_ballot_annulled(entry: ProjectedEntry, item: b.BallotOpened, rows: BufferedRows) -> None:
    """Mark an annulled ballot as void and remove its outcome. Its votes and totals stay visible."""
    rows.upsert(
        ballots,
        entry.subject,
        item.ballot,
        state="void",
        void_reason=withdrawal_reason(entry),
        annulled=entry.effective_time,
        **dict.fromkeys(("reached", "passed", "tie_by", "next", "revote", "decided", "decided_at")),
    )


@BALLOTS.on_withdrawn(b.WrittenOpinionReceived)
def _on_written_opinion_withdrawn(
    entry: ProjectedEntry, item: b.WrittenOpinionReceived, rows: BufferedRows
) -> None:
    rows.delete(votes, entry.subject, item.ballot, item.member, "written")


@BALLOTS.on_withdrawn(b.SlipsIssued)
def _on_ballot_papers_withdrawn(
    entry: ProjectedEntry, item: b.SlipsIssued, rows: BufferedRows
) -> None:
    rows.upsert(ballots, entry.subject, item.ballot, slips=None, issued=None)


@BALLOTS.on_withdrawn(b.BoxSealed)
def _on_ballot_box_sealing_withdrawn(
    entry: ProjectedEntry, item: b.BoxSealed, rows: BufferedRows
) -> None:
    rows.upsert(ballots, entry.subject, item.ballot, box=None, seal_set=None)


@BALLOTS.on_withdrawn(b.BoxOpened)
def _on_ballot_box_opening_withdrawn(
    entry: ProjectedEntry, item: b.BoxOpened, rows: BufferedRows
) -> None:
    rows.upsert(ballots, entry.subject, item.ballot, box="sealed", seal_broken=None)


@BALLOTS.on_withdrawn(b.CountRecorded)
def _on_vote_count_withdrawn(
    entry: ProjectedEntry, item: b.CountRecorded, rows: BufferedRows
) -> None:
    """
    Delete a withdrawn paper ballot count and the earlier counts that it replaced.

    The earlier counts would otherwise appear to be in force again.
    """
    number = item.count
    while row := rows.get(counts, entry.subject, item.ballot, number):
        rows.delete(counts, entry.subject, item.ballot, number)
        number = row["replaces"] or 0


@BALLOTS.on_withdrawn(b.CountSigned)
def _on_vote_count_signature_withdrawn(
    entry: ProjectedEntry, item: b.CountSigned, rows: BufferedRows
) -> None:
    if row := rows.get(counts, entry.subject, item.ballot, item.count):
        signed = [member for member in row["signed_by"] if member != item.member]
        rows.upsert(counts, entry.subject, item.ballot, item.count, signed_by=signed)


@BALLOTS.on_withdrawn(b.CountDisputed)
def _on_vote_count_dispute_withdrawn(
    entry: ProjectedEntry, item: b.CountDisputed, rows: BufferedRows
) -> None:
    if row := rows.get(counts, entry.subject, item.ballot, item.count):
        disputed = [other for other in row["disputed_by"] if other["member"] != item.member]
        rows.upsert(counts, entry.subject, item.ballot, item.count, disputed_by=disputed)


def withdrawal_reason(entry: ProjectedEntry) -> str | None:
    """Return the reason that the log entry gives for a withdrawal, or ``None`` if it is not a withdrawal."""
    return entry.data.reason if isinstance(entry.data, b.BallotEventWithdrawn) else None


def _nomination_keys(
    entry: ProjectedEntry, item: b.NominationSubmitted, rows: BufferedRows
) -> list[tuple[object, ...]]:
    key = {
        "cycle": entry.subject,
        "about": item.about,
        "for_year": item.for_year or entry.year,
        "nominee": item.nominee,
    }
    return [(*key.values(), row["by"]) for row in rows.where(nominations, **key)]


def _put_vote(
    entry: ProjectedEntry,
    rows: BufferedRows,
    data: b.VoteCast | b.VoteCorrected | b.HandsRecorded | b.WrittenOpinionReceived,
    kind: str,
    unit: str,
    marks: b.Marks,
) -> None:
    before = rows.get(votes, entry.subject, data.ballot, unit, kind)
    ballot = rows.get(ballots, entry.subject, data.ballot)
    rows.put(
        votes,
        cycle=entry.subject,
        ballot=data.ballot,
        unit=unit,
        kind=kind,
        marks=dict(marks),
        reason=getattr(data, "reason", None),
        document=getattr(data, "document", None),
        after_opening=bool(ballot and (ballot["box"] == "opened" or ballot["closed"])),
        times=1 + (before["times"] if before else 0),
        rx=entry.effective_time,
        hash=entry.hash,
        position=entry.position,
    )
