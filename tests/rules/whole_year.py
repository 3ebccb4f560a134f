"""The stages of a year from the rulebook to its closing, each carried out by whichever units remain."""

from collections.abc import Callable
from datetime import date
from decimal import Decimal
from typing import Final

from services.ballots.domain.conference.meeting import find_proposals_that_skip_ranking_order
from tests.ballots.year_2020 import REWARDS, SHA256, completed, returned, submitted
from tests.pledges.scenarios import draft, target
from tests.rules.any_vote import attendance, vote
from tests.rules.disturbed_year import AWAY, CONFERENCE, Cluster
from tests.support.story import local
from tests.units import year_2020 as year
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.base import Share
from thidua.contracts.rulebook import (
    Criterion,
    Question,
    Requirements,
    ScoringTable,
    TieRule,
    VotingRules,
)
from thidua.deciding.registry import heirs

HALF: Final = Share(num=1, den=2, op="more-than")
MATTERS: Final = ("co-bo", "chair", "deputy")
_ATTEMPTS: Final = 30


def rulebook(cluster: Cluster) -> None:
    """Set the base salary and have an officer publish the year's rulebook."""
    cluster.authority(
        u.BaseSalarySet(amount=1_490_000, valid_from=date(2019, 7, 1), basis="NĐ 38/2019/NĐ-CP")
    )
    line = Criterion(code="A", group="A", name_vi="Chuyên môn", maximum=Decimal(10))
    questions = [
        Question(about=about, form="agree", threshold=HALF, base="members", places=places)
        for about, places in (("co-bo", 2), ("chair", 1), ("deputy", 1))
    ]
    rules = year.rulebook(
        scoring=ScoringTable(total=Decimal(10), step=Decimal(1), criteria=(line,)),
        ties=(TieRule(by="base"), TieRule(by="conference")),
        requirements=Requirements(),
        voting=VotingRules(
            quorum=HALF,
            self_vote=True,
            written_opinions=True,
            suspended_vote=cluster.chance.random() < 0.5,
            questions=tuple(questions),
        ),
    )
    cluster.led(lambda: rules)


def registration(cluster: Cluster) -> None:
    """Register every member's participation."""
    cluster.each(u.ParticipationRegistered, aims=(u.Aim(title="co-bo"),))


def pledge(cluster: Cluster) -> None:
    """Draft the pledge, have the members present sign it, and send it on the last permitted day."""
    cluster.led(lambda: draft(1, target()))
    (opened,) = cluster.together.told(p.PledgeOpened)
    _sign_pledge(cluster, opened)
    cluster.until("2020-03-29")
    _sign_pledge(cluster, opened)
    cluster.led(lambda: p.PledgeSent(version=opened.version))


def _sign_pledge(cluster: Cluster, opened: p.PledgeOpened) -> None:
    for unit in opened.members:
        cluster.disturb()
        signed = {one.unit for one in cluster.together.told(p.PledgeSigned)}
        if unit in cluster.here and unit not in signed:
            signature = p.PledgeSigned(unit=unit, version=1, signer_role="Giám đốc")
            assert cluster.publish(f"/units/{unit}", signature) is None


def scoring(cluster: Cluster) -> None:
    """Play the reports, self-scores, cross-checks (replanned when a team drops out), a protest and the ranking."""
    cluster.until("2020-10-20")
    cluster.each(u.ReportSubmitted, kind="yearly")
    cluster.until("2020-11-01")
    marks = (u.Mark(criterion="A", points=Decimal(cluster.chance.randint(8, 10))),)
    taking_part = {one.unit for one in cluster.together.told(u.ParticipationRegistered)}
    for unit in cluster.here:
        if unit in taking_part:
            sheet = u.ScoreSheetSubmitted(unit=unit, rulebook=1, marks=marks)
            assert cluster.publish(f"/units/{unit}", sheet) is None
    _cross_check(cluster)
    _protest(cluster)
    cluster.until("2020-11-05")
    cluster.led(u.ScoringClosed)


def _cross_check(cluster: Cluster) -> None:
    for _ in range(_ATTEMPTS):
        recorded = cluster.together.told
        done = {one.unit: one.team for one in recorded(u.CrossCheckRecorded)}
        sheets = {one.unit for one in recorded(u.ScoreSheetSubmitted)}
        waiting = [one for one in cluster.members if one in sheets and one not in done]
        if not waiting:
            return
        cluster.led(lambda done=done: _plan(cluster, done))
        cluster.until("2020-11-03")
        for unit in waiting:
            cluster.disturb()
            if unit in cluster.members:
                team = next(
                    one for one in recorded(u.CrossCheckPlanned)[-1].teams if unit in one.checks
                )
                check = u.CrossCheckRecorded(unit=unit, team=team.team, findings=())
                if team.lead in cluster.here:
                    assert cluster.publish(f"/units/{team.lead}", check) is None
    raise AssertionError("the cross-check never ends")


def _plan(cluster: Cluster, done: dict[str, str]) -> u.CrossCheckPlanned:
    """Plan two teams that check each other's units; a unit that was already checked stays with the same team."""
    taking_part = {one.unit for one in cluster.together.told(u.ParticipationRegistered)}
    second = [one for one in cluster.members if done.get(one) == "doan-1"]
    first = [one for one in cluster.members if done.get(one) == "doan-2"]
    for unit in cluster.members:
        if unit not in done:
            min(first, second, key=len).append(unit)
    teams = tuple(
        u.Team(
            team=name,
            lead=next((one for one in own if one in cluster.here), own[0]),
            members=tuple(own),
            checks=tuple(one for one in others if one in taking_part),
        )
        for name, own, others in (("doan-1", first, second), ("doan-2", second, first))
        if taking_part.intersection(others)
    )
    return u.CrossCheckPlanned(teams=teams, starts=date(2020, 11, 3), ends=date(2020, 11, 4))


def _protest(cluster: Cluster) -> None:
    """Have a random unit protest its score, possibly the one that would have to resolve the protest."""
    checked = {one.unit for one in cluster.together.told(u.CrossCheckRecorded)}
    able = [unit for unit in cluster.here if unit in checked]
    unit = cluster.chance.choice(able)
    protest = u.ScoreProtested(
        unit=unit, protest="p-1", criterion="A", claimed=Decimal(10), reason="Thiếu minh chứng"
    )
    assert cluster.publish(f"/units/{unit}", protest) is None
    cluster.disturb()
    if unit in cluster.members:
        answer = u.ProtestResolvedV2(unit=unit, protest="p-1", outcome="rejected", reason="Đã đủ")
        refused = cluster.tried(lambda: answer)
        assert refused is None or unit not in cluster.members, refused


def conference(cluster: Cluster) -> None:
    """Hold the conference, from the invitation to the minutes."""
    cluster.until("2020-11-16")
    starts = local("2020-11-21 08:00")
    cluster.led(
        lambda: b.ConferenceConvened(conference=CONFERENCE, starts=starts, place="Lai Châu")
    )
    cluster.until("2020-11-21")
    cluster.led(lambda: b.ConferenceOpened(conference=CONFERENCE, chair_absent=AWAY))
    attendance(cluster)
    cluster.led(lambda: b.ScoresAccepted(conference=CONFERENCE, ranking=1))
    for about in MATTERS:
        vote(cluster, about)
    cluster.led(lambda: b.RankingApproved(conference=CONFERENCE, ranking=1))
    passed_over = tuple(
        b.Divergence(title=title, proposed=unit, passed_over=other)
        for title, unit, other in sorted(find_proposals_that_skip_ranking_order(cluster.voting))
    )
    minutes = b.MinutesIssued(conference=CONFERENCE, document=SHA256, divergences=passed_over)
    cluster.led(lambda: minutes)
    cluster.led(lambda: b.ConferenceClosed(conference=CONFERENCE))


def decisions(cluster: Cluster) -> None:
    """Submit the cluster's report and a dossier for each proposal, decide the awards, and close the year."""
    cluster.until("2020-11-25")
    cluster.led(lambda: b.ClusterReportSubmitted(ranking=1, document=SHA256))
    proposed = [one.unit for one in cluster.together.told(b.ProposalRecorded)]
    for unit in proposed:
        cluster.led(lambda unit=unit: submitted(unit, "co-bo"))
        cluster.authority(
            b.DossierReceived(unit=unit, postmark=cluster.day, received_on=cluster.day)
        )
        cluster.authority(returned(unit))
        cluster.led(lambda unit=unit: completed(unit))
        cluster.authority(b.DossierAppraised(unit=unit, result="qualified"))
    if proposed:
        _decide_awards(cluster, proposed)
    cluster.authority(u.CycleClosed())


def _decide_awards(cluster: Cluster, proposed: list[str]) -> None:
    cluster.until("2021-01-28")
    votes = dict.fromkeys(proposed, 20)
    cluster.authority(b.CouncilVoted(title="co-bo", held_on=cluster.day, present=20, votes=votes))
    cluster.until("2021-02-05")
    for unit in proposed:
        cluster.disturb()
        decision = {"decision": "QĐ 501/QĐ-BVHTTDL", "decided_on": cluster.day}
        cluster.authority(
            b.AwardDecided(unit=unit, award="co-bo", reward=REWARDS["co-bo"], **decision)
        )
        successors = heirs(cluster.registry, unit, cluster.day)
        cluster.authority(b.ResultNotified(units=successors, notified_on=cluster.day))


STAGES: Final[tuple[Callable[[Cluster], None], ...]] = (
    rulebook,
    registration,
    pledge,
    scoring,
    conference,
    decisions,
)
"""The stages of the year in order."""
