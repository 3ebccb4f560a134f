"""The ballots read model: nominations, ballots, the votes and counts, and each ballot's outcome."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.reporting.columns import (
    code,
    digest,
    document,
    event_hash,
    flag,
    moment,
    number,
    position,
    read_model,
    text,
)
from services.reporting.projected_entry import format_log_time
from services.reporting.projection import Projection
from thidua.contracts import ballots as b

if TYPE_CHECKING:
    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import Rows

ballots = read_model(
    "ballots",
    "Các cuộc bỏ phiếu",
    "Ballots",
    code("cycle", key=True),
    code("ballot", key=True),
    code("state"),
    code("about"),
    code("mode", "cách bỏ phiếu", "mode of voting"),
    code("conference"),
    number("for_year"),
    number("round", "vòng", "round"),
    code("previous"),
    flag("tie_round", "bỏ phiếu lại khi bằng phiếu", "re-vote after a tie, without a threshold"),
    document("nominees"),
    document("roll"),
    moment("closes"),
    moment("opened"),
    moment("closed"),
    code("closed_by", "vì sao đóng", "reason for closing"),
    text("void_reason"),
    moment("annulled", "lúc cơ quan chủ trì hủy", "when the authority annulled it"),
    code("box", "tình trạng hòm phiếu", "state of the box"),
    moment("seal_set", "lúc niêm hòm phiếu giấy", "when the paper box was sealed"),
    moment("seal_broken", "lúc mở hòm phiếu giấy", "when the paper box was opened"),
    document("slips", "phiếu giấy đã phát", "paper slips"),
    number("issued"),
    number("returned", "số phiếu thu về", "ballots returned"),
    number("valid"),
    document("invalid"),
    number("written", "ý kiến bằng văn bản", "written opinions"),
    document("marks", "các ý kiến về từng đơn vị", "answers counted for each nominee"),
    number("rulebook"),
    number("members", "số thành viên của cụm", "number of members"),
    number("participants", "số tham gia", "number of participants"),
    number("quorum", "túc số", "quorum"),
    code("base_of", "cơ số là gì", "group that the threshold is based on"),
    number("base", "cơ số của tỷ lệ cần đạt", "base of the threshold"),
    text("share", "ngưỡng", "threshold"),
    number("needed", "số phiếu cần", "votes needed"),
    number("places"),
    document("votes", "số phiếu cho từng đơn vị", "votes for each nominee"),
    document("reached", "đơn vị đạt ngưỡng", "nominees that reached the threshold"),
    document("passed", "đơn vị được chọn", "nominees that passed"),
    code("tie_by", "phân định khi bằng phiếu", "tie-break method"),
    code("next", "bước tiếp theo", "next step"),
    document("revote", "bỏ phiếu lại", "the revote"),
    moment("decided", "lúc có kết quả", "time of the outcome"),
    event_hash(),
    position(),
    position("decided_at"),
)
votes = read_model(
    "votes",
    "Biểu quyết ghi tên và ý kiến bằng văn bản",
    "Roll-call votes and written opinions",
    code("cycle", key=True),
    code("ballot", key=True),
    code("unit", key=True),
    code("kind", key=True),
    document("marks", "ý kiến về từng đơn vị", "answers by nominee"),
    text("reason"),
    digest("document"),
    flag("after_opening", "đến sau khi mở hòm", "came after the box was opened"),
    number("times"),
    moment("rx"),
    event_hash(),
    position(),
)
counts = read_model(
    "counts",
    "Các lần kiểm phiếu",
    "Ballot counts",
    code("cycle", key=True),
    code("ballot", key=True),
    number("count", "lần kiểm", "number of the count", key=True),
    document("counters", "người kiểm, theo vai trò", "counters, by role"),
    number("issued"),
    number("returned", "số phiếu thu về", "ballots returned"),
    number("valid"),
    document("invalid"),
    document("marks", "số phiếu theo từng đơn vị", "votes by nominee"),
    number("replaces", "thay cho lần kiểm", "count that it replaces"),
    document("signed_by", "ủy viên đã ký", "members who signed"),
    document("disputed_by", "ủy viên không ký", "members who dispute it"),
    moment("rx"),
    position(),
)
nominations = read_model(
    "nominations",
    "Giới thiệu ứng viên",
    "Nominations",
    code("cycle", key=True),
    code("about", key=True),
    number("for_year", key=True),
    code("nominee", "đơn vị được giới thiệu", "nominee", key=True),
    text("by", "bên gửi", "publisher", key=True),
    text("reason"),
    moment("rx"),
    position(),
)

BALLOTS = Projection("ballots", "Bỏ phiếu", "Ballots", 2, ballots, votes, counts, nominations)


@BALLOTS.on(b.NominationSubmitted)
def _on_nomination_submitted(
    entry: ProjectedEntry, data: b.NominationSubmitted, rows: Rows
) -> None:
    if entry.correction is not None:
        for key in _nomination_keys(entry, data, rows):
            rows.upsert(nominations, *key, reason=data.reason)
        return
    rows.put(
        nominations,
        cycle=entry.subject,
        about=data.about,
        for_year=data.for_year or entry.year,
        nominee=data.nominee,
        by=entry.unit or entry.source,
        reason=data.reason,
        rx=entry.effective,
        position=entry.position,
    )


@BALLOTS.on(b.BallotOpened)
def _on_ballot_opened(entry: ProjectedEntry, data: b.BallotOpened, rows: Rows) -> None:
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
        opened=entry.effective,
        hash=entry.hash,
        position=entry.position,
    )


@BALLOTS.on(b.RollFrozen)
def _on_roll_frozen(entry: ProjectedEntry, data: b.RollFrozen, rows: Rows) -> None:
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
def _on_ballot_extended(entry: ProjectedEntry, data: b.BallotExtended, rows: Rows) -> None:
    rows.upsert(ballots, entry.subject, data.ballot, closes=format_log_time(data.closes))


@BALLOTS.on(b.BallotVoided)
def _on_ballot_voided(entry: ProjectedEntry, data: b.BallotVoided, rows: Rows) -> None:
    if rows.get(ballots, entry.subject, data.ballot) is None:
        return
    rows.upsert(
        ballots,
        entry.subject,
        data.ballot,
        state="void",
        void_reason=data.reason,
        closed=entry.effective,
    )


@BALLOTS.on(b.VoteCast)
def _on_vote_cast(entry: ProjectedEntry, data: b.VoteCast, rows: Rows) -> None:
    _put_vote(entry, rows, data, "cast", entry.unit or entry.source, data.marks)


@BALLOTS.on(b.VoteCorrected)
def _on_vote_corrected(entry: ProjectedEntry, data: b.VoteCorrected, rows: Rows) -> None:
    _put_vote(entry, rows, data, "corrected", entry.unit or entry.source, data.marks)


@BALLOTS.on(b.HandsRecorded)
def _on_hands_recorded(entry: ProjectedEntry, data: b.HandsRecorded, rows: Rows) -> None:
    ballot = rows.get(ballots, entry.subject, data.ballot) or {}
    for unit in ballot.get("roll") or ():
        if unit not in data.voters:
            rows.delete(votes, entry.subject, data.ballot, unit, "hands")
    unraised: b.Marks = dict.fromkeys(ballot.get("nominees") or (), "none")
    for unit, marks in data.votes().items():
        _put_vote(entry, rows, data, "hands", unit, unraised | marks)


@BALLOTS.on(b.WrittenOpinionReceived)
def _on_written_opinion_received(
    entry: ProjectedEntry, data: b.WrittenOpinionReceived, rows: Rows
) -> None:
    _put_vote(entry, rows, data, "written", data.member, data.marks)


@BALLOTS.on(b.SlipsIssued)
def _on_slips_issued(entry: ProjectedEntry, data: b.SlipsIssued, rows: Rows) -> None:
    slips = {"prepared": data.prepared, "issued_to": list(data.issued_to), "unused": data.unused}
    rows.upsert(ballots, entry.subject, data.ballot, slips=slips, issued=len(data.issued_to))


@BALLOTS.on(b.BoxSealed)
def _on_box_sealed(entry: ProjectedEntry, data: b.BoxSealed, rows: Rows) -> None:
    rows.upsert(ballots, entry.subject, data.ballot, box="sealed", seal_set=entry.effective)


@BALLOTS.on(b.BoxOpened)
def _on_box_opened(entry: ProjectedEntry, data: b.BoxOpened, rows: Rows) -> None:
    rows.upsert(ballots, entry.subject, data.ballot, box="opened", seal_broken=entry.effective)


@BALLOTS.on(b.CountRecorded)
def _on_count_recorded(entry: ProjectedEntry, data: b.CountRecorded, rows: Rows) -> None:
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
        rx=entry.effective,
        position=entry.position,
    )


@BALLOTS.on(b.CountSigned)
def _on_count_signed(entry: ProjectedEntry, data: b.CountSigned, rows: Rows) -> None:
    row = rows.get(counts, entry.subject, data.ballot, data.count)
    signed = [*((row and row["signed_by"]) or []), data.member]
    rows.upsert(counts, entry.subject, data.ballot, data.count, signed_by=signed)


@BALLOTS.on(b.CountDisputed)
def _on_count_disputed(entry: ProjectedEntry, data: b.CountDisputed, rows: Rows) -> None:
    row = rows.get(counts, entry.subject, data.ballot, data.count)
    dispute = {"member": data.member, "reason": data.reason}
    earlier = (row and row["disputed_by"]) or []
    if entry.correction is not None:
        earlier = [other for other in earlier if other["member"] != data.member]
    disputed = [*earlier, dispute]
    rows.upsert(counts, entry.subject, data.ballot, data.count, disputed_by=disputed)


@BALLOTS.on(b.BallotClosed)
def _on_ballot_closed(entry: ProjectedEntry, data: b.BallotClosed, rows: Rows) -> None:
    rows.upsert(
        ballots,
        entry.subject,
        data.ballot,
        state="closed",
        closed=entry.effective,
        closed_by=data.reason,
    )


@BALLOTS.on(b.TallyPublished)
def _on_tally_published(entry: ProjectedEntry, data: b.TallyPublished, rows: Rows) -> None:
    rows.upsert(
        ballots,
        entry.subject,
        data.ballot,
        state="tallied",
        issued=data.issued,
        returned=data.returned,
        valid=data.valid,
        invalid=dict(data.invalid),
        written=data.written,
        marks={code: answers.model_dump() for code, answers in data.marks.items()},
    )


@BALLOTS.on(b.OutcomeDecided)
def _on_outcome_decided(entry: ProjectedEntry, data: b.OutcomeDecided, rows: Rows) -> None:
    rows.upsert(
        ballots,
        entry.subject,
        data.ballot,
        state="decided",
        round=data.round,
        rulebook=data.rulebook,
        members=data.members,
        participants=data.participants,
        quorum=data.quorum,
        base_of=data.base_of,
        base=data.base,
        share=f"{'>' if data.share.op == 'more-than' else '≥'} {data.share.num}/{data.share.den}",
        needed=data.needed,
        places=data.places,
        votes=dict(data.votes),
        reached=list(data.reached),
        passed=list(data.passed),
        tie_by=data.tie_by,
        next=data.next,
        decided=entry.effective,
        decided_at=entry.position,
    )


@BALLOTS.on(b.RevoteOrdered)
def _on_revote_ordered(entry: ProjectedEntry, data: b.RevoteOrdered, rows: Rows) -> None:
    revote = {
        "among": list(data.among),
        "places": data.places,
        "round": data.round,
        "reason": data.reason,
    }
    rows.upsert(ballots, entry.subject, data.ballot, revote=revote)


@BALLOTS.on_withdrawn(b.NominationSubmitted)
def _on_nomination_withdrawn(
    entry: ProjectedEntry, item: b.NominationSubmitted, rows: Rows
) -> None:
    for key in _nomination_keys(entry, item, rows):
        rows.delete(nominations, *key)


@BALLOTS.on_withdrawn(b.BallotOpened)
def _on_ballot_annulled(entry: ProjectedEntry, item: b.BallotOpened, rows: Rows) -> None:
    """Mark an annulled ballot as void and remove its outcome. Its votes and totals stay visible."""
    rows.upsert(
        ballots,
        entry.subject,
        item.ballot,
        state="void",
        void_reason=withdrawal_reason(entry),
        annulled=entry.effective,
        **dict.fromkeys(("reached", "passed", "tie_by", "next", "revote", "decided", "decided_at")),
    )


@BALLOTS.on_withdrawn(b.WrittenOpinionReceived)
def _on_opinion_withdrawn(
    entry: ProjectedEntry, item: b.WrittenOpinionReceived, rows: Rows
) -> None:
    rows.delete(votes, entry.subject, item.ballot, item.member, "written")


@BALLOTS.on_withdrawn(b.SlipsIssued)
def _on_slips_withdrawn(entry: ProjectedEntry, item: b.SlipsIssued, rows: Rows) -> None:
    rows.upsert(ballots, entry.subject, item.ballot, slips=None, issued=None)


@BALLOTS.on_withdrawn(b.BoxSealed)
def _on_sealing_withdrawn(entry: ProjectedEntry, item: b.BoxSealed, rows: Rows) -> None:
    rows.upsert(ballots, entry.subject, item.ballot, box=None, seal_set=None)


@BALLOTS.on_withdrawn(b.BoxOpened)
def _on_box_opening_withdrawn(entry: ProjectedEntry, item: b.BoxOpened, rows: Rows) -> None:
    rows.upsert(ballots, entry.subject, item.ballot, box="sealed", seal_broken=None)


@BALLOTS.on_withdrawn(b.CountRecorded)
def _on_count_withdrawn(entry: ProjectedEntry, item: b.CountRecorded, rows: Rows) -> None:
    """
    Delete a withdrawn paper ballot count and the earlier counts that it replaced.

    The earlier counts would otherwise appear to be in force again.
    """
    number = item.count
    while row := rows.get(counts, entry.subject, item.ballot, number):
        rows.delete(counts, entry.subject, item.ballot, number)
        number = row["replaces"] or 0


@BALLOTS.on_withdrawn(b.CountSigned)
def _on_signature_withdrawn(entry: ProjectedEntry, item: b.CountSigned, rows: Rows) -> None:
    if row := rows.get(counts, entry.subject, item.ballot, item.count):
        signed = [member for member in row["signed_by"] if member != item.member]
        rows.upsert(counts, entry.subject, item.ballot, item.count, signed_by=signed)


@BALLOTS.on_withdrawn(b.CountDisputed)
def _on_dispute_withdrawn(entry: ProjectedEntry, item: b.CountDisputed, rows: Rows) -> None:
    if row := rows.get(counts, entry.subject, item.ballot, item.count):
        disputed = [other for other in row["disputed_by"] if other["member"] != item.member]
        rows.upsert(counts, entry.subject, item.ballot, item.count, disputed_by=disputed)


def withdrawal_reason(entry: ProjectedEntry) -> str | None:
    """Return the reason that the log entry gives for a withdrawal, or ``None`` if it is not a withdrawal."""
    return entry.data.reason if isinstance(entry.data, b.BallotEventWithdrawn) else None


def _nomination_keys(
    entry: ProjectedEntry, item: b.NominationSubmitted, rows: Rows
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
    rows: Rows,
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
        rx=entry.effective,
        hash=entry.hash,
        position=entry.position,
    )
