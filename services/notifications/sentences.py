"""The sentence with which a mail describes an event."""

from collections.abc import Callable
from dataclasses import dataclass
from decimal import Decimal
from typing import Final

from services.reporting.read_models.awards.award_queries import read_awards
from services.reporting.read_models.awards.progress_queries import read_award_progress
from services.reporting.read_models.commendations import list_commendations
from services.reporting.read_models.conference.conferences import list_conferences
from services.reporting.read_models.log.timeline import TimelineEntry, recorded_facts
from services.reporting.read_models.officers.leadership import acting_officers
from services.reporting.read_models.officers.seat_sentences import describe_duty
from services.reporting.read_models.officers.seats import read_seats
from services.reporting.read_models.registry.organisations import read_cluster_terminology
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.reporting.read_models.rulebook.rules import (
    find_rulebook,
    is_registration_required,
    title_names,
)
from services.reporting.read_models.scoring.ranking import find_ranking
from services.reporting.read_models.scoring.score_queries import list_adjustments, read_unit_scores
from services.reporting.read_models.voting.ballot_queries import (
    ballot_details,
    ballot_names,
    ballot_summaries,
)
from services.reporting.read_models.voting.conclusion import (
    describe_ballot_outcome,
    describe_vote_threshold,
)
from services.reporting.read_models.voting.outdated import find_annulment
from services.reporting.read_models.voting.ties import read_ties_by_ballot
from services.reporting.read_models.year.cycles import has_registered
from thidua.clock import parse_instant
from thidua.contracts import EventData, wire_names
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts import scoring as s
from thidua.contracts import secret_ballots as secret
from thidua.contracts import units as u
from thidua.contracts.base import format_points
from thidua.text import display_date, display_moment, display_number
from thidua.words.codes import WORDS
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.words.terms import Terms


@dataclass(frozen=True, slots=True)
class _Vietnamese:
    """The wording of a page in Vietnamese, with a cluster's own terms."""

    terms: Terms

    def t(self, vi: str, _en: str, /) -> str:
        return self.terms.say(vi)

    def label(self, group: str, code: str | None, /) -> str:
        return self.terms.say(WORDS[group][code].vi) if code else ""


def describe_event(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return the timeline's sentence, or a fuller one if the pages also say what follows from the event."""
    if describe := _FULLER_SENTENCES.get(entry.type):
        return describe(read, entry)
    return entry.vi


def with_own_figures(read: ReadSnapshot, entry: TimelineEntry, sentence: str, unit: str) -> str:
    """Return an entry's *sentence* for one recipient. That of a ranking is followed by the unit's own line."""
    if entry.type not in wire_names(u.RankingConsolidatedV3):
        return sentence
    ranking = find_ranking(read, entry.subject, int(entry.facts["version"]))
    if ranking is None:
        return sentence
    for line in ranking.rows:
        if line.unit == unit:
            place = f"xếp hạng {line.rank}/{len(ranking.rows)}, với {_points(line.total)} điểm"
            return _followed_by(sentence, f"Quý cơ quan {place}")
    return _followed_by(sentence, "Quý cơ quan không có trong bảng xếp hạng")


def _with_outcome(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return the page's sentence about a ballot's outcome, which also says what follows a tie."""
    details = ballot_details(read, entry.subject, entry.facts["ballot"])
    if details is None or details.ballot.state != "decided":
        return entry.vi
    ballot = details.ballot
    wording = _Vietnamese(read_cluster_terminology(read, entry.subject))
    name = ballot_names(read, entry.subject)[ballot.ballot]
    outcome = describe_ballot_outcome(ballot, wording, get_name_lookup(read).short_name)
    return f"Kết quả “{name}”: {outcome} {describe_vote_threshold(ballot, wording)}"


def _with_annulled_result(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return a withdrawal's sentence, followed by the result and the proposals that it ends."""
    annulment = find_annulment(read, entry.subject, entry.position)
    if annulment is None:
        return entry.vi
    name = ballot_names(read, entry.subject).get(annulment["ballot"])
    name = name or title_names(read, entry.subject).get(annulment["about"], annulment["about"])
    sentence = f"{entry.vi.removesuffix('.')}. Kết quả “{name}” không còn hiệu lực"
    if units := ", ".join(map(get_name_lookup(read).short_name, annulment["units"])):
        sentence += f", kể cả đề nghị khen thưởng đối với {units}"
    return sentence


def _with_vacancy(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return the sentence about a refusal or an ended term, followed by who leads the cluster now and who fills the seat."""
    names = get_name_lookup(read)
    say = read_cluster_terminology(read, entry.subject).say
    seats = read_seats(read, entry.subject)
    leader = say("Cụm chưa có đơn vị điều hành")
    if acting := seats[0].acting:
        leader = f"{say('Đơn vị điều hành cụm hiện nay')}: {names.short_name(acting)}"
    sentence = _followed_by(entry.vi, leader)
    for seat in seats:
        is_own = (seat.office, seat.leaver) == (entry.facts["office"], entry.facts["unit"])
        if is_own and seat.next_step and (duty := describe_duty(seat)):
            owner = names.full_name(seat.next_step.owed_by)
            sentence = _followed_by(sentence, f"{owner} {duty.vi}")
    return sentence


def _with_closing_time(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return the sentence about an opened ballot, followed by the time until which units can vote."""
    for ballot in ballot_summaries(read, entry.subject):
        is_own = ballot["position"] == entry.position or ballot["ballot"] == entry.facts.get(
            "ballot"
        )
        if is_own and ballot["closes"]:
            closes = display_moment(parse_instant(ballot["closes"]))
            return _followed_by(entry.vi, f"Hạn bỏ phiếu: {closes}")
    return entry.vi


def _with_new_date(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return the sentence about an adjournment, followed by the time at which the meeting resumes."""
    for one in list_conferences(read, entry.subject):
        if (one.state, one.adjourned_reason) == ("adjourned", entry.facts["reason"]):
            if one.resumes is None:
                return _followed_by(entry.vi, "Chưa định ngày họp lại")
            resumes = display_moment(parse_instant(one.resumes))
            return _followed_by(entry.vi, f"Thời gian họp lại: {resumes}")
    return entry.vi


def _with_closed_scoring(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return a withdrawal's sentence. That of reopened scoring says if it has been closed again since."""
    closings = recorded_facts(read, entry.subject, wire_names(u.ScoringClosed))
    is_reopening = entry.facts.get("event") == u.ScoringClosed.word()
    if is_reopening and any(position > entry.position for position in closings):
        return _followed_by(entry.vi, "Sau đó, điểm đã được chốt lại")
    return entry.vi


def _with_missing_registration(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return the sentence of a claim, and say if the answer must wait. A unit may claim before it registers."""
    is_needed = is_registration_required(read, entry.subject)
    if is_needed and not has_registered(read, entry.subject, entry.unit or ""):
        return _followed_by(entry.vi, "Chỉ trả lời được sau khi đơn vị này đăng ký thi đua")
    return entry.vi


def _with_needed_conference(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return the sentence of a tie, and say if the officers cannot decide it by themselves."""
    tie = read_ties_by_ballot(read, entry.subject).get(entry.facts["ballot"])
    if tie is None or tie.left_to is None:
        return entry.vi
    officers = acting_officers(read, entry.subject)
    if tie.left_to == "lots" or set(officers.units) & set(tie.among):
        return _followed_by(entry.vi, "Chỉ quyết định được tại hội nghị")
    return entry.vi


def _with_reward_change(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return the sentence of a revocation or a downgrade, followed by what becomes of the mailed reward."""
    sentence = entry.vi
    for award in read_awards(read, entry.subject).rows:
        if award.decision_position == entry.position and award.reward is not None:
            sentence = _followed_by(sentence, f"Tiền thưởng mới là {_money(award.reward)}")
        if award.ended_position == entry.position and award.state == "revoked":
            sentence = _with_repayment(sentence, award.reward)
    for commendation in list_commendations(read, entry.subject):
        if commendation.ended_at == entry.position:
            sentence = _with_repayment(sentence, commendation.reward)
    return sentence


def _with_repayment(sentence: str, reward: int | None) -> str:
    if not reward:
        return sentence
    return _followed_by(sentence, f"Tiền thưởng phải nộp lại, nếu đã nhận: {_money(reward)}")


def _with_answered_points(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return the answer to a protest, followed by the points that it gives, which may not be those claimed."""
    for row in read_unit_scores(read, entry.subject, entry.unit or "").protests:
        if row["answered_at"] == entry.position and row["outcome"] == "upheld" and row["points"]:
            what = "Điểm thưởng, điểm trừ này"
            if row["criterion"]:
                what = f"Điểm tiêu chí {row['criterion']}"
            figures = f"{_points(row['points'])} (đơn vị kiến nghị {_points(row['claimed'])})"
            return _followed_by(entry.vi, f"{what} sau trả lời là {figures}")
    return entry.vi


def _with_scored_points(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return the sentence about a unit's scores, followed by their sum."""
    scores = read_unit_scores(read, entry.subject, entry.facts["unit"])
    if scores.total is None or scores.maximum is None:
        return entry.vi
    if scores.unscored:
        left = f"Còn {len(scores.unscored)} tiêu chí chưa chấm nên chưa có tổng điểm"
        return _followed_by(entry.vi, left)
    points = f"{_points(scores.total)}/{_points(scores.maximum)}"
    return _followed_by(
        entry.vi, f"Tổng điểm các tiêu chí hiện là {points}, chưa tính điểm thưởng, điểm trừ"
    )


def _with_bonus_limit(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return the sentence about a bonus, and say if the limit keeps some of the unit's bonus points from counting."""
    book = find_rulebook(read, entry.subject)
    limit = book.rules.scoring.bonus_cap if book else None
    rows = list_adjustments(read, entry.subject, entry.facts["unit"])
    bonuses = [row for row in rows if row["kind"] == "bonus"]
    total = sum((Decimal(row["points"]) for row in bonuses), Decimal(0))
    is_bonus = any(row["position"] == entry.position for row in bonuses)
    if not is_bonus or limit is None or total <= limit:
        return entry.vi
    return _followed_by(
        entry.vi,
        f"Đơn vị có tổng cộng {_points(format_points(total))} điểm thưởng, "
        f"nhưng chỉ được tính tối đa {_points(format_points(limit))} điểm",
    )


def _with_deadline(read: ReadSnapshot, entry: TimelineEntry) -> str:
    """Return the sentence about a returned dossier, followed by the last day for completing it."""
    owed = read_award_progress(read, entry.subject).dossiers.get(entry.unit or "")
    if owed is None or owed.step != "complete" or owed.until is None:
        return entry.vi
    return _followed_by(entry.vi, f"Hạn bổ sung: hết ngày {display_date(owed.until)}")


def _followed_by(sentence: str, sequel: str) -> str:
    return f"{sentence.removesuffix('.')}. {sequel}"


def _money(amount: int) -> str:
    return f"{display_number(amount)} đồng"


def _points(points: str) -> str:
    return display_number(Decimal(points.removesuffix(".0")))


_FULLER_KINDS: Final[dict[type[EventData], Callable[[ReadSnapshot, TimelineEntry], str]]] = {
    b.TieLeftOpen: _with_needed_conference,
    b.AwardDowngraded: _with_reward_change,
    b.AwardRevoked: _with_reward_change,
    b.BallotEventWithdrawn: _with_annulled_result,
    b.BallotOpened: _with_closing_time,
    b.ConferenceAdjourned: _with_new_date,
    b.DossierReturned: _with_deadline,
    b.OfficerTermEnded: _with_vacancy,
    b.OutcomeDecided: _with_outcome,
    b.RecognitionRefused: _with_vacancy,
    secret.ElectionOpened: _with_closing_time,
    c.CommendationRevoked: _with_reward_change,
    s.BonusClaimed: _with_missing_registration,
    s.ScoresAgreed: _with_scored_points,
    u.CrossCheckRecordedV3: _with_scored_points,
    u.CycleEventWithdrawn: _with_closed_scoring,
    u.PointsAdjusted: _with_bonus_limit,
    u.ProtestResolvedV2: _with_answered_points,
}
_FULLER_SENTENCES: Final = {
    name: describe for kind, describe in _FULLER_KINDS.items() for name in wire_names(kind)
}
