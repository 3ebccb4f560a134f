"""Voting on a question until it is decided, by roll call or paper ballot, while random events disturb the units."""

from datetime import timedelta
from typing import Final

from services.ballots.domain.nominations.eligibility import OFFICES
from tests.rules.disturbed_year import CONFERENCE, Cluster
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding.registry import heirs
lazy from services.ballots.domain.voting.ballot import Ballot

HEAD, FIRST, SECOND = "truong-ban", "uy-vien-1", "uy-vien-2"
_ATTEMPTS: Final = 30


def attendance(cluster: Cluster) -> None:
    """Record attendance, first waiting for absent units if there is no quorum."""
    if 2 * len(cluster.here) <= len(cluster.members):
        cluster.wait()

    def listed() -> b.AttendanceRecorded:
        absent = tuple(unit for unit in cluster.members if unit in cluster.away)
        return b.AttendanceRecorded(conference=CONFERENCE, present=cluster.here, absent=absent)

    cluster.led(listed)


def vote(cluster: Cluster, about: str) -> None:
    """Vote on a question until it has an outcome, no further round is due and no tie is open."""
    for attempt in range(_ATTEMPTS):
        attendance(cluster)
        ballots = [one for one in cluster.voting.ballots.values() if one.about == about]
        last = next((one for one in reversed(ballots) if one.state != "voided"), None)
        if last is not None and last.tied_nominees and _tie_decided(cluster, last):
            continue
        again = _revote_nominees(cluster, last)
        if last is not None and not again and (about not in OFFICES or _elected(cluster, last)):
            return
        name = f"{about}-{attempt}"
        opening = _open_ballot(cluster, about, name, again, last.name if last and again else None)
        if opening is None:
            cluster.happened["ballot put otherwise"] += 1
            cluster.wait()
            continue
        # In later attempts everyone votes for one nominee, so that the loop ends.
        sure = opening.nominees[:1] if attempt > _ATTEMPTS // 3 else ()
        if opening.mode == "paper":
            _vote_on_paper(cluster, opening, sure)
        else:
            _vote_by_roll_call(cluster, opening, sure)
    msg = f"no outcome on {about}"
    raise AssertionError(msg)


def _revote_nominees(cluster: Cluster, ballot: Ballot | None) -> tuple[str, ...]:
    """Return the nominees for a further round: current members for an office, eligible units with a successor for a title."""
    ordered = ballot.ordered if ballot is not None else None
    if ballot is None or ordered is None:
        return ()
    if ballot.about in OFFICES:
        return tuple(unit for unit in ordered.among if unit in cluster.members)
    eligible = [
        one for one in ordered.among if cluster.voting.considered.is_eligible(one, ballot.about)
    ]
    return tuple(one for one in eligible if heirs(cluster.registry, one, cluster.day))


def _elected(cluster: Cluster, ballot: Ballot) -> bool:
    elected = (*cluster.together.told(b.ChairElected), *cluster.together.told(b.DeputyElected))
    return ballot.name in {one.ballot for one in elected}


def _tie_decided(cluster: Cluster, ballot: Ballot) -> bool:
    """Decide a tie for the first tied unit that can still be chosen, and return whether there was one."""
    for unit in ballot.tied_nominees:
        decided = b.TieDecided(
            ballot=ballot.name, conference=CONFERENCE, chosen=(unit,), reason="Giơ tay"
        )
        if cluster.tried(lambda decided=decided: decided) is None:
            return True
    return False


def _possible_nominees(cluster: Cluster, about: str) -> tuple[str, ...]:
    """Return the units that can be nominated; if none is eligible for a title, the authority grants an exception."""
    if about == "chair":
        return cluster.members
    if about == "deputy":
        chairs = {one.unit for one in cluster.together.told(b.ChairElected)}
        return tuple(unit for unit in cluster.members if unit not in chairs)
    for _ in range(_ATTEMPTS):
        considered = cluster.voting.considered
        found = [unit for unit in cluster.members if considered.is_eligible(unit, about)]
        if found:
            return tuple(found)
        obstacles = {unit: considered.first_failed_rule(unit, about) for unit in cluster.members}
        unit, (rule, _) = next((one, why) for one, why in obstacles.items() if why is not None)
        excepted = {"unit": unit, "rule": rule, "reason": "Đơn vị mới sáp nhập"}
        cluster.authority(u.ExceptionGranted.model_validate(excepted))
    msg = f"nobody can be considered for {about}"
    raise AssertionError(msg)


def _open_ballot(
    cluster: Cluster, about: str, name: str, again: tuple[str, ...], previous: str | None
) -> b.BallotOpened | None:
    """Elect a counting board and open the ballot; return ``None`` if a nominee has dropped out meanwhile."""
    able = _possible_nominees(cluster, about)
    nominees = again or tuple(cluster.chance.sample(able, min(2, len(able))))
    others = [unit for unit in cluster.here if unit not in nominees] or cluster.here
    board = tuple(
        b.BoardMember(member=member, unit=cluster.chance.choice(others), head=member == HEAD)
        for member in (HEAD, FIRST, SECOND)
    )
    elected = b.CountingBoardElected(conference=CONFERENCE, members=board)
    if cluster.tried(lambda: elected) is not None:
        return None
    cluster.disturb()
    paper = cluster.chance.random() < 0.5
    opening = b.BallotOpened(
        ballot=name,
        conference=CONFERENCE,
        about=about,
        mode="paper" if paper else "roll-call",
        nominees=nominees,
        for_year=2021 if about in OFFICES else None,
        closes=None if paper else cluster.now + timedelta(hours=1),
        previous=previous,
    )
    return opening if cluster.tried(lambda: opening) is None else None


def _vote_by_roll_call(cluster: Cluster, opening: b.BallotOpened, sure: tuple[str, ...]) -> None:
    for unit in cluster.here:
        cluster.disturb()
        chosen = sure or [one for one in opening.nominees if cluster.chance.random() < 0.8]
        cast = b.VoteCast(ballot=opening.ballot, marks=dict.fromkeys(chosen, "yes"))
        cluster.publish(f"/units/{unit}", cast)
    assert opening.closes is not None
    cluster.now = max(cluster.now, opening.closes)
    cluster.together.settle(cluster.now)


def _vote_on_paper(cluster: Cluster, opening: b.BallotOpened, sure: tuple[str, ...]) -> None:
    """Hold a paper ballot: issue the slips, seal and open the box, and record and sign two matching counts."""
    name = opening.ballot
    there = cluster.voting.conferences[CONFERENCE].attending & cluster.voting.ballots[name].roll
    number = len(there)
    yes = {one: cluster.chance.randint(number // 2, number) for one in opening.nominees}
    yes.update(dict.fromkeys(sure, number))
    marks = {one: b.Answers(yes=given, no=number - given) for one, given in yes.items()}
    figures = {"ballot": name, "issued": number, "returned": number, "valid": number}
    steps = (
        b.SlipsIssued(ballot=name, prepared=number, issued_to=tuple(sorted(there)), unused=0),
        b.BoxSealed(ballot=name),
        b.BoxOpened(ballot=name),
        b.CountRecorded(count=1, counters=(FIRST,), marks=marks, **figures),
        b.CountRecorded(count=2, counters=(SECOND,), marks=marks, **figures),
        b.CountSigned(ballot=name, count=1, member=FIRST),
        b.CountSigned(ballot=name, count=1, member=HEAD),
    )
    for step in steps:
        cluster.led(lambda step=step: step)
