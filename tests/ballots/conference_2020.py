"""
Fixtures for the conference of 21/11/2020 at Lai Châu, up to whichever stage a test needs.

Every step is judged and must be recorded; only other services' events are added without validation.
"""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import date
from typing import Final

from services.ballots.domain import JUDGE, Cycle
from tests.ballots import year_2020 as year
from tests.ballots.year_2020 import CHAIR, MINISTRY, UNITS, accept
from tests.support.story import Story, local, told_once
from thidua.contracts import EventData
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.base import Share
from thidua.contracts.organisation import Organisation
from thidua.contracts.rulebook import Question, VotingRules
from thidua.deciding import Judgement
from thidua.deciding.offers import Offer, offers

HALF: Final = Share(num=1, den=2, op="more-than")
TWO_THIRDS: Final = Share(num=2, den=3)
CONFERENCE: Final = "tong-ket-2020"
BOARD: Final = (
    b.BoardMember(member="truong-ban", unit="DBN", head=True),
    b.BoardMember(member="uy-vien-1", unit="SLA"),
    b.BoardMember(member="uy-vien-2", unit="CBG"),
)
OF_BOARD: Final = {member.member: f"/units/{member.unit}" for member in BOARD}
CALL_ENDS: Final = "2020-11-21 11:00"


def question(about: str, **changed: object) -> Question:
    """Return the cluster's default voting rule for a title or office, with *changed* fields overridden."""
    defaults: dict[str, dict[str, object]] = {
        "co-bo": {"form": "choose", "threshold": TWO_THIRDS, "places": 3},
        "bang-khen-bo": {"form": "agree", "threshold": HALF},
        "chair": {"form": "agree", "threshold": HALF, "places": 1},
        "deputy": {"form": "agree", "threshold": HALF, "places": 1},
    }
    return Question.model_validate(
        {"about": about, "base": "members", **defaults[about], **changed}
    )


def book(*questions: Question, version: int = 1, **voting: object) -> u.RulebookAdopted:
    """Return the 2020 rulebook with the given *questions* and *voting* rules overridden."""
    own = {item.about: item for item in questions}
    abouts = ("co-bo", "bang-khen-bo", "chair", "deputy")
    rules = {
        "quorum": TWO_THIRDS,
        "self_vote": True,
        "written_opinions": True,
        "suspended_vote": True,
        "questions": tuple(own.get(about) or question(about) for about in abouts),
        **voting,
    }
    changed = {"version": version, "voting": VotingRules.model_validate(rules)}
    return year.rulebook().model_copy(update=changed)


@told_once
def ranked(rulebook: u.RulebookAdopted | None = None) -> Story[Cycle]:
    """Return the year's history up to the ranking of 13 November."""
    story = year.prepared(book=rulebook or book())
    story.given("2020-11-13 17:00", "/services/units", year.ranking())
    story.due(at="2020-11-13 17:00")
    return story


@told_once
def convened(rulebook: u.RulebookAdopted | None = None) -> Story[Cycle]:
    """Return the history after the chair, Lai Châu, has convened the conference."""
    story = ranked(rulebook)
    invitation = b.ConferenceConvened(
        conference=CONFERENCE, starts=local("2020-11-21 08:00"), place="Lai Châu"
    )
    accept(story, "2020-11-16 08:00", invitation, CHAIR)
    return story


@told_once
def attended(
    present: Iterable[str] = UNITS,
    rulebook: u.RulebookAdopted | None = None,
    *,
    by: str = CHAIR,
) -> Story[Cycle]:
    """Return the history after the conference has opened with the units *present* attending."""
    story = convened(rulebook)
    absent = None if by == CHAIR else "Cụm trưởng đi công tác"
    opening = b.ConferenceOpened(conference=CONFERENCE, chair_absent=absent)
    accept(story, "2020-11-21 08:00", opening, by)
    accept(story, "2020-11-21 08:05", attendance(present), by)
    return story


@told_once
def ready(
    present: Iterable[str] = UNITS,
    rulebook: u.RulebookAdopted | None = None,
    *,
    by: str = CHAIR,
) -> Story[Cycle]:
    """Return the history after scores are accepted and the counting board is elected, so ballots can be opened."""
    story = attended(present, rulebook, by=by)
    accept(story, "2020-11-21 08:30", b.ScoresAccepted(conference=CONFERENCE, ranking=1), by)
    accept(story, "2020-11-21 08:40", elected_board(), by)
    return story


def attendance(present: Iterable[str], remote: Iterable[str] = ()) -> b.AttendanceRecorded:
    """Build an attendance record in which all unlisted members are absent."""
    here, far = tuple(present), tuple(remote)
    absent = tuple(unit for unit in UNITS if unit not in {*here, *far})
    return b.AttendanceRecorded(conference=CONFERENCE, present=here, remote=far, absent=absent)


def elected_board(*members: b.BoardMember) -> b.CountingBoardElected:
    """Build the election of a counting board, by default the usual three members."""
    return b.CountingBoardElected(conference=CONFERENCE, members=members or BOARD)


def ballot(about: str, *nominees: str, **changed: object) -> b.BallotOpened:
    """Build the opening of a paper ballot named after its question, with *changed* fields overridden."""
    defaults: dict[str, object] = {
        "ballot": about,
        "conference": CONFERENCE,
        "about": about,
        "mode": "paper",
        "nominees": nominees or UNITS,
        "for_year": 2021 if about in ("chair", "deputy") else None,
    }
    return b.BallotOpened.model_validate({**defaults, **changed})


def call(about: str, *nominees: str, **changed: object) -> b.BallotOpened:
    """Build the opening of a roll call that closes at 11:00."""
    return ballot(about, *nominees, **{"mode": "roll-call", "closes": local(CALL_ENDS), **changed})


def slips(name: str, *units: str) -> b.SlipsIssued:
    """Build the issue of slips to *units* (by default all seven) out of ten prepared."""
    to = units or UNITS
    return b.SlipsIssued(ballot=name, prepared=10, issued_to=to, unused=10 - len(to))


def count(
    name: str,
    yes: Mapping[str, int],
    number: int = 1,
    counter: str = "uy-vien-1",
    **changed: object,
) -> b.CountRecorded:
    """Build a count of seven valid slips with *yes* votes per nominee and *changed* fields overridden."""
    defaults: dict[str, object] = {
        "ballot": name,
        "count": number,
        "counters": (counter,),
        "issued": 7,
        "returned": 7,
        "valid": 7,
        "marks": {unit: b.Answers(yes=votes) for unit, votes in yes.items()},
    }
    return b.CountRecorded.model_validate({**defaults, **changed})


def agreed(
    name: str, yes: Mapping[str, int], number: int = 1, **changed: object
) -> b.CountRecorded:
    """Build a count of agree/disagree slips in which every vote that is not yes is no."""
    valid = changed.get("valid", 7)
    assert isinstance(valid, int)
    marks = {unit: b.Answers(yes=votes, no=valid - votes) for unit, votes in yes.items()}
    return count(name, yes, number, **{"marks": marks, **changed})


def boxed(story: Story[Cycle], at: str, name: str, *units: str) -> None:
    """Issue slips to *units*, then seal and reopen the ballot box."""
    head = OF_BOARD["truong-ban"]
    for step in (slips(name, *units), b.BoxSealed(ballot=name), b.BoxOpened(ballot=name)):
        accept(story, at, step, head)


def counted(story: Story[Cycle], at: str, first: b.CountRecorded) -> None:
    """Conclude a paper ballot with two matching counts, signed by the board's head and one other member."""
    second = first.model_copy(update={"count": 2, "counters": ("uy-vien-2",)})
    accept(story, at, first, OF_BOARD["uy-vien-1"])
    accept(story, at, second, OF_BOARD["uy-vien-2"])
    for member in ("uy-vien-1", "truong-ban"):
        accept(story, at, signature(first.ballot, member), OF_BOARD[member])


def signature(name: str, member: str, number: int = 1) -> b.CountSigned:
    """Build a board member's signature on a count."""
    return b.CountSigned(ballot=name, count=number, member=member)


def voted_on_paper(
    story: Story[Cycle],
    at: str,
    opening: b.BallotOpened,
    yes: Mapping[str, int],
    by: str = CHAIR,
) -> b.OutcomeDecided:
    """Run a complete paper ballot of all seven units with the given *yes* counts, and return its outcome."""
    accept(story, at, opening, by)
    boxed(story, at, opening.ballot)
    counted(story, at, count(opening.ballot, yes))
    return outcome(story, opening.ballot)


def cast(name: str, *yes: str, no: Iterable[str] = ()) -> b.VoteCast:
    """Build a roll-call vote."""
    marks: b.Marks = {**dict.fromkeys(yes, "yes"), **dict.fromkeys(no, "no")}
    return b.VoteCast(ballot=name, marks=marks)


def opinion(name: str, member: str, *yes: str) -> b.WrittenOpinionReceived:
    """Build an absent member's written opinion."""
    marks: b.Marks = dict.fromkeys(yes, "yes")
    return b.WrittenOpinionReceived(ballot=name, member=member, document=year.SHA256, marks=marks)


def all_cast(story: Story[Cycle], at: str, name: str, votes: Mapping[str, Iterable[str]]) -> None:
    """Cast a roll-call vote for each voter in *votes*, agreeing to its listed nominees."""
    for voter, chosen in votes.items():
        accept(story, at, cast(name, *chosen), f"/units/{voter}")


def outcome(story: Story[Cycle], name: str) -> b.OutcomeDecided:
    """Return the outcome of the named ballot."""
    matches = [item for item in recorded_data(story, b.OutcomeDecided) if item.ballot == name]
    assert len(matches) == 1, matches
    return matches[0]


def tally(story: Story[Cycle], name: str) -> b.TallyPublished:
    """Return the tally of the named ballot."""
    (matches,) = (item for item in recorded_data(story, b.TallyPublished) if item.ballot == name)
    return matches


def proposed(story: Story[Cycle], title: str = "co-bo") -> tuple[str, ...]:
    """Return the units proposed for a title, in proposal order."""
    proposals = [item for item in recorded_data(story, b.ProposalRecorded) if item.title == title]
    assert [item.order for item in proposals] == list(range(1, len(proposals) + 1))
    return tuple(item.unit for item in proposals)


def recorded_data[Data: EventData](story: Story[Cycle], kind: type[Data]) -> list[Data]:
    """Return the data of all recorded events of one type."""
    return [event.data for event in story.events if isinstance(event.data, kind)]


def answer(
    story: Story[Cycle], at: str, data: EventData, source: str = CHAIR, subject: str | None = None
) -> Judgement:
    """Return the judge's decision on *data*, published by the chair unless *source* is given."""
    return story.when(at, source, data, subject)


def equal_in_rank(story: Story[Cycle], *units: str) -> None:
    """A later version of the ranking, in which *units* share the rank of the first of them."""
    ranking = year.ranking(2)
    shared = min(row.rank for row in ranking.rows if row.unit in units)
    rows = tuple(
        row.model_copy(update={"rank": shared}) if row.unit in units else row
        for row in ranking.rows
    )
    story.given("2020-11-21 08:31", "/services/units", ranking.model_copy(update={"rows": rows}))
    story.due(at="2020-11-21 08:31")
    accept(story, "2020-11-21 08:32", b.ScoresAccepted(conference=CONFERENCE, ranking=2), CHAIR)


def judged_by(story: Story[Cycle], version: int) -> Story[Cycle]:
    """The same story, which goes on under judge *version*."""
    other = Story(replace(JUDGE, version=version), authority=story.authority, cycle=story.cycle)
    for event in story.events:
        other.given(event.rx, event.source, event.data, event.subject)
    return other


def organised(story: Story[Cycle], **settings: object) -> Story[Cycle]:
    """Return *story* after the authority has organised the cluster with *settings* from 2020 on."""
    organisation = Organisation.model_validate(settings)
    data = u.ClusterOrganised(cluster="BGPB", year=2020, basis="QĐ 3", organisation=organisation)
    story.given(story.events[-1].rx, MINISTRY, data)
    return story


def offered(
    story: Story[Cycle], kind: type[EventData], source: str = CHAIR, subject: str = year.CYCLE
) -> list[Offer]:
    """Return the actions of one type that *source* can take at the time of the last event."""
    available = offers(story.judge, story.fold.view(), subject, source, story.events[-1].rx)
    return [offer for offer in available if isinstance(offer.data, kind)]


def agreement(*units: str, **changed: object) -> b.TitleAgreed:
    """Build the conference's agreement, without a ballot, to propose *units* for the flag."""
    defaults = {"conference": CONFERENCE, "ballot": "thong-nhat", "title": "co-bo", "units": units}
    return b.TitleAgreed.model_validate({**defaults, **changed})


def befall(story: Story[Cycle], unit: str, fate: str) -> None:
    """Record that *unit* is ``suspended``, or has ``left``, ``merged`` or been ``dissolved`` by the conference's day."""
    at, day = story.events[-1].rx, date(2020, 11, 21)
    events = {
        "suspended": u.UnitSuspended(unit=unit, reason="Đang thanh tra", basis="QĐ 4"),
        "left": u.MembershipEnded(
            cluster="BGPB", unit=unit, last_day=date(2020, 11, 20), basis="QĐ 4"
        ),
        "merged": u.UnitMerged(units=(unit,), into="LCA", on=day, basis="QĐ 4"),
        "dissolved": u.UnitDissolved(unit=unit, on=day, basis="QĐ 4"),
    }
    story.given(at, MINISTRY, events[fate])
    story.due()


def set_quota(story: Story[Cycle], quota: int) -> None:
    """Have the authority set the quota of the flag."""
    accept(story, story.events[-1].rx, b.QuotaSet(title="co-bo", quota=quota, basis="CV 12"))
