"""
Explanation of a ballot's outcome for auditors.

It lists the ballot's opening, its voter roll and its votes or paper counts. It also recomputes the tally and
the number of votes required to win.
"""

from collections import Counter
from typing import Any, Final

from services.tools.auditing.chain import Explanation, add_triggering_event
from services.tools.auditing.secret import explain_secret_ballot, secret_ballot_voters
from services.tools.auditing.ties import explain_tie
from services.tools.auditing.votes import explain_votes
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding.rule_versions import ATTENDANCE_HISTORY_SINCE
from thidua.language import Bilingual
lazy from services.tools.auditing.facts import CycleEvents, RecordedEvent

_OFFICES: Final = ("chair", "deputy")
_BASE_LABELS: Final = {
    "members": ("tổng số thành viên", "all members"),
    "present": ("số thành viên tham gia", "members taking part"),
    "valid": ("số phiếu hợp lệ", "valid ballots"),
}


def explain_ballot(
    facts: CycleEvents, chain: Explanation, ballot: str
) -> RecordedEvent[b.OutcomeDecided] | None:
    """Add a ballot's log entries to the explanation, and return the ballot's outcome, or ``None`` if it has no outcome."""
    opened = facts.last_of_type(b.BallotOpened, lambda data: data.ballot == ballot)
    if not chain.add_required_event(opened, f"mở phiếu {ballot}", f"opening of ballot {ballot}"):
        return None
    roll = facts.last_of_type(b.RollFrozen, lambda data: data.ballot == ballot)
    chain.add_required_event(
        roll, "danh sách được biểu quyết, chốt khi mở", "the roll, frozen at opening"
    )
    if opened.data.conference is not None:
        _explain_conference(
            facts.events_before_position(opened.position), chain, opened.data.conference
        )
    void = facts.last_of_type(b.BallotVoided, lambda data: data.ballot == ballot)
    closed = facts.last_of_type(b.BallotClosed, lambda data: data.ballot == ballot)
    if closed is None:
        if void is not None:
            chain.add_event(
                void, "phiếu bị hủy trước khi đóng", "the ballot was voided before closing"
            )
        else:
            chain.add_finding(
                opened, "phiếu chưa đóng, chưa có kết quả", "still open, no outcome yet"
            )
        return None
    chain.add_event(
        closed, "đóng phiếu: sau đây không phiếu nào được tính", "closed: later votes do not count"
    )
    add_triggering_event(chain, closed, facts.find_by_hash(closed.event.cause))
    tally = facts.last_of_type(b.TallyPublished, lambda data: data.ballot == ballot)
    if tally is None and opened.data.mode == "secret" and void is not None:
        chain.add_event(void, "phiếu kín bị hủy, không mở phiếu nào", "void: no vote was decrypted")
        return None
    if not chain.add_required_event(tally, "số liệu kiểm phiếu", "the tally"):
        return None
    if opened.data.mode == "secret":
        explain_secret_ballot(facts, chain, ballot, tally)
    else:
        _check_tally(facts.events_before_position(tally.position), chain, opened.data, tally)
    if void is not None:
        chain.add_event(void, "phiếu bị hủy: không có kết quả", "the ballot is void: no outcome")
        return None
    outcome = facts.last_of_type(b.OutcomeDecided, lambda data: data.ballot == ballot)
    if not chain.add_required_event(outcome, "kết quả", "the outcome"):
        return None
    _check_outcome(facts, chain, outcome, tally, roll)
    explain_tie(facts, chain, outcome)
    return outcome


def _explain_conference(earlier: CycleEvents, chain: Explanation, conference: str) -> None:
    opened = earlier.last_of_type(b.ConferenceOpened, lambda data: data.conference == conference)
    chain.add_required_event(opened, "khai mạc hội nghị", "the conference was opened")
    attendance = earlier.last_of_type(
        b.AttendanceRecorded, lambda data: data.conference == conference
    )
    if attendance is not None:
        chain.add_event(attendance, "ai có mặt", "attendance")


def _check_tally(
    earlier: CycleEvents,
    chain: Explanation,
    opened: b.BallotOpened,
    tally: RecordedEvent[b.TallyPublished],
) -> None:
    votes = explain_votes(earlier, chain, opened.ballot)
    slips: dict[str, b.Answers] | None
    if vote := earlier.last_of_type(b.VoteRecorded, lambda data: data.ballot == opened.ballot):
        slips = _explain_recorded_vote(chain, vote)
    elif opened.mode == "paper":
        slips = _find_signed_paper_count(earlier, chain, opened.ballot)
    else:
        slips = {}
    if slips is None:
        return
    marks = {}
    for unit in opened.nominees:
        answers = Counter(given.get(unit, "none") for given in votes.values())
        box = slips.get(unit, b.Answers(yes=0))
        marks[unit] = (box.yes + answers["yes"], box.no + answers["no"], box.none + answers["none"])
    recorded = {
        unit: (counts.yes, counts.no, counts.none) for unit, counts in tally.data.marks.items()
    }
    chain.check_equal(
        tally,
        Bilingual("phiếu từng đơn vị (tán thành, không, không ý kiến)", "votes (yes, no, none)"),
        marks,
        recorded,
    )


def _explain_recorded_vote(
    chain: Explanation, recorded: RecordedEvent[b.VoteRecorded]
) -> dict[str, b.Answers]:
    """Add to the explanation a vote that was entered afterwards from its final count, and return that count."""
    data = recorded.data
    if data.method == "hands":
        vi, en = "số ý kiến giơ tay", "the show of hands"
    else:
        cited = data.record or data.document
        vi, en = f"số phiếu theo biên bản kiểm phiếu {cited}", f"the counting record {cited}"
    chain.add_event(
        recorded,
        f"{vi}, theo lời người ghi; sổ không có phiếu của từng đơn vị",
        f"{en}, as stated by whoever entered it; the log holds no individual votes",
    )
    chain.check_equal(
        recorded,
        Bilingual("thu về = hợp lệ + không hợp lệ", "returned = valid + invalid"),
        data.valid + sum(data.invalid.values()),
        data.returned,
    )
    return dict(data.marks)


def _find_signed_paper_count(
    earlier: CycleEvents, chain: Explanation, ballot: str
) -> dict[str, b.Answers] | None:
    """Return the paper ballot count that the counting board signed, or ``None`` if there is none."""
    for kind, vi, en in (
        (b.SlipsIssued, "phát phiếu", "slips handed out"),
        (b.BoxSealed, "niêm hòm phiếu", "the box was sealed"),
        (b.BoxOpened, "mở hòm phiếu", "the box was opened"),
    ):
        if (step := _last_box_event(earlier, kind, ballot)) is not None:
            chain.add_event(step, vi, en)
    signed = earlier.all_of_type(b.CountSigned, lambda data: data.ballot == ballot)
    if not signed:
        chain.add_finding(
            None, "thiếu: chữ ký của ban kiểm phiếu", "missing: signatures of the board"
        )
        return None
    number = signed[-1].data.count
    for signature in signed:
        chain.add_event(signature, "chữ ký ban kiểm phiếu", "signature of the board")
    counts = earlier.all_of_type(b.CountRecorded, lambda data: data.ballot == ballot)
    for count in counts:
        chain.add_event(count, f"lần kiểm {count.data.count}", f"count {count.data.count}")
    signed_counts = [count for count in counts if count.data.count == number]
    if not signed_counts:
        chain.add_finding(
            signed[-1], "thiếu: lần kiểm được ký", "missing: the count that was signed"
        )
        return None
    data = signed_counts[-1].data
    chain.check_equal(
        signed_counts[-1],
        Bilingual("thu về = hợp lệ + không hợp lệ", "returned = valid + invalid"),
        data.valid + sum(data.invalid.values()),
        data.returned,
    )
    return dict(data.marks)


def _last_box_event(
    earlier: CycleEvents, kind: type[b.SlipsIssued | b.BoxSealed | b.BoxOpened], ballot: str
) -> RecordedEvent[Any] | None:
    return earlier.last_of_type(kind, lambda data: data.ballot == ballot)


def _count_participants(
    facts: CycleEvents, opened: b.BallotOpened, roll: b.RollFrozen, chain: Explanation, judge: int
) -> int:
    """
    Count the units that took part in a ballot.

    A unit took part if it attended, voted, received a paper ballot, or submitted its vote in writing.
    """
    members = set(roll.roll)
    if opened.conference is None:
        return len(members)
    attendance = facts.last_of_type(
        b.AttendanceRecorded, lambda data: data.conference == opened.conference
    )
    listed = (
        {*attendance.data.present, *attendance.data.remote} if attendance is not None else set()
    )
    if opened.mode == "roll-call" and judge >= ATTENDANCE_HISTORY_SINCE:
        listed |= _attended_while_open(facts, opened)
    slips = facts.last_of_type(b.SlipsIssued, lambda data: data.ballot == opened.ballot)
    voted = set(explain_votes(facts, chain, opened.ballot))
    voted |= secret_ballot_voters(facts, chain, opened.ballot)
    return len((members & listed) | voted | set(slips.data.issued_to if slips else ()))


def _attended_while_open(facts: CycleEvents, opened: b.BallotOpened) -> set[str]:
    """Return the units on any list of attendance that was in force after the opening, even if it was corrected or withdrawn."""
    start = max(one.position for one in facts.history if one.data == opened)
    at_start = facts.events_before_position(start).last_of_type(
        b.AttendanceRecorded, lambda data: data.conference == opened.conference
    )
    return {
        unit
        for one in facts.history
        if isinstance(one.data, b.AttendanceRecorded)
        and one.data.conference == opened.conference
        and (one.position > start or one == at_start)
        for unit in (*one.data.present, *one.data.remote)
    }


def _check_outcome(
    facts: CycleEvents,
    chain: Explanation,
    outcome: RecordedEvent[b.OutcomeDecided],
    tally: RecordedEvent[b.TallyPublished],
    roll: RecordedEvent[b.RollFrozen] | None,
) -> None:
    data = outcome.data
    chain.add_event(outcome, "kết quả theo quy tắc đã chốt", "the outcome under the frozen rules")
    add_triggering_event(chain, outcome, facts.find_by_hash(outcome.event.cause))
    rules = facts.events_before_position(outcome.position).last_of_type(
        u.RulebookAdoptedV5, lambda item: item.version == data.rulebook
    )
    if chain.add_required_event(
        rules, f"quy chế bản {data.rulebook}", f"rulebook version {data.rulebook}"
    ):
        questions = [item for item in rules.data.voting.questions if item.about == data.about]
        if questions:
            rule = Bilingual("ngưỡng theo quy chế", "the rulebook's threshold")
            chain.check_equal(outcome, rule, questions[0].threshold, data.share)
    votes = {unit: counts.yes for unit, counts in tally.data.marks.items()}
    chain.check_equal(outcome, Bilingual("phiếu tán thành", "yes votes"), votes, dict(data.votes))
    if roll is not None:
        members = Bilingual("số được biểu quyết", "on the roll")
        chain.check_equal(outcome, members, len(roll.data.roll), data.members)
        chain.check_equal(outcome, Bilingual("túc số", "quorum"), roll.data.quorum, data.quorum)
        closed = facts.events_before_position(tally.position)
        opened = closed.last_of_type(b.BallotOpened, lambda item: item.ballot == data.ballot)
        present = (
            _count_participants(closed, opened.data, roll.data, chain, tally.judge)
            if opened is not None
            else 0
        )
        bases = {"members": len(roll.data.roll), "valid": tally.data.valid, "present": present}
        chain.check_equal(outcome, Bilingual("cơ số", "base"), bases[data.base_of], data.base)
    vi, en = _BASE_LABELS[data.base_of]
    compared = ">" if data.share.op == "more-than" else "≥"
    fraction = f"{data.share.num}/{data.share.den}"
    chain.check_equal(
        outcome,
        Bilingual(
            f"cần số phiếu {compared} {fraction} × {data.base} ({vi})",
            f"needed: votes {compared} {fraction} × {data.base} ({en})",
        ),
        data.share.needed(data.base),
        data.needed,
    )
    if data.participants < data.quorum:
        chain.add_finding(
            outcome, "không đủ túc số mà vẫn có kết quả", "an outcome without a quorum"
        )
    _check_winners(facts, chain, outcome, votes)
    listed = ", ".join(data.passed) or "–"
    chain.add_figure(
        outcome,
        f"được chọn: {listed}; số chỗ {data.places}; tham gia {data.participants}, túc số {data.quorum}",
        f"passed: {listed}; places {data.places}; taking part {data.participants}, quorum {data.quorum}",
    )


def _check_winners(
    facts: CycleEvents,
    chain: Explanation,
    outcome: RecordedEvent[b.OutcomeDecided],
    votes: dict[str, int],
) -> None:
    """Check which nominees reached the threshold, and that the available places went to those with the most votes."""
    data = outcome.data
    reached = {unit for unit, number in votes.items() if number >= data.needed}
    if _is_tie_round(facts, data.ballot):
        # Judge versions 1 and 2 let a nominee without any vote pass a re-vote.
        reached = {unit for unit, number in votes.items() if number or unit in data.reached}
    recorded = set(data.reached)
    # A unit that took the other office or left the cluster in the meantime drops out of the election.
    if data.about in _OFFICES:
        reached &= recorded
    chain.check_equal(outcome, Bilingual("đạt ngưỡng", "reached the threshold"), reached, recorded)
    left = [votes[unit] for unit in reached - set(data.passed)]
    chosen = [votes.get(unit, 0) for unit in data.passed]
    if not set(data.passed) <= reached or (left and chosen and max(left) > min(chosen)):
        chain.add_finding(
            outcome, "được chọn không theo số phiếu", "the winners do not have the most votes"
        )
    if data.next == "done":
        count = Bilingual("số được chọn", "how many passed")
        chain.check_equal(outcome, count, min(len(reached), data.places), len(data.passed))


def _is_tie_round(facts: CycleEvents, ballot: str) -> bool:
    """
    Return whether the ballot is a repeat vote held to break a tie.

    In such a ballot, the nominees with the most votes win without having to reach a minimum number of votes.
    """
    opened = facts.last_of_type(b.BallotOpened, lambda data: data.ballot == ballot)
    previous = opened.data.previous if opened is not None else None
    ordered = facts.last_of_type(b.RevoteOrdered, lambda data: data.ballot == previous)
    return ordered is not None and ordered.data.reason == "tie"
