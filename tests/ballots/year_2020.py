"""
Fixtures for the example year 2020 as the ballots service sees it, from the registry to the awards.

They include only the events on which the award process depends: the registry, the year's rules,
registrations, the pledge, the worked example's ranking, and the proposals.
"""

from datetime import date
from decimal import Decimal
from typing import Final

from services.ballots.domain import JUDGE, Cycle
from tests.support.story import Story, told_once
from tests.units import year_2020 as year
from tests.units.year_2020 import CHAIR, CYCLE, MINISTRY, NAMES, UNITS
from thidua.contracts import EventData
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.base import Deadline, Share
from thidua.contracts.rulebook import (
    Criterion,
    Deadlines,
    Question,
    Requirements,
    ScoringTable,
    TieRule,
    VotingRules,
)
from thidua.deciding import Judgement, Recorded, Refused
from thidua.refusals import Code

NEXT: Final = "BVHTTDL/BGPB/2021"
FLAG: Final = ("LCA", "LCH", "LSN")
CERTIFICATE: Final = ("SLA", "HGI", "DBN", "CBG")
PROPOSED: Final = dict.fromkeys(FLAG, "co-bo") | dict.fromkeys(CERTIFICATE, "bang-khen-bo")
REWARDS: Final = {"co-bo": 11_920_000, "bang-khen-bo": 2_980_000}
SHA256: Final = "0" * 64
SCORES: Final = {
    "LCA": ("97.0", "1.5", "0", 1),
    "LCH": ("96.5", "2", "0", 2),
    "LSN": ("96.0", "1", "0", 3),
    "SLA": ("95.5", "1", "0.5", 4),
    "HGI": ("95.0", "1", "0", 5),
    "DBN": ("94.5", "0.5", "0", 6),
    "CBG": ("94.0", "0.5", "1", 7),
}
HOLIDAYS: Final = {
    2020: (date(2020, 1, 1), date(2020, 4, 30), date(2020, 5, 1), date(2020, 9, 2)),
    2021: (date(2021, 1, 1), *(date(2021, 2, day) for day in range(10, 17))),
}


def regulation(**changed: object) -> u.RegulationIssued:
    """Return the ministry's 2020 regulation, without the limits that the ballots service ignores."""
    before = date(2020, 12, 5)
    own: dict[str, object] = {
        "deadlines": Deadlines(
            cluster_report=Deadline(date=before, kind="before"),
            dossier=Deadline(date=before, kind="before", counts="sent"),
        ),
        "suspended": "not-considered",
    }
    return year.regulation(**{**own, **changed})


def rulebook(**required: object) -> u.RulebookAdopted:
    """Return the cluster's rulebook with the given eligibility requirements."""
    half = Share(num=1, den=2, op="more-than")
    line = Criterion(code="I", group="I", name_vi="Chuyên môn", maximum=Decimal(100))
    return u.RulebookAdopted(
        version=1,
        adopted_on=date(2020, 3, 20),
        basis="Quy chế hoạt động của Cụm năm 2020",
        scoring=ScoringTable(total=Decimal(100), step=Decimal("0.5"), criteria=(line,)),
        ties=(TieRule(by="base"),),
        voting=VotingRules(
            quorum=Share(num=2, den=3),
            self_vote=True,
            written_opinions=True,
            suspended_vote=True,
            questions=(
                Question(about="co-bo", form="choose", threshold=half, base="members", places=3),
                Question(about="bang-khen-bo", form="agree", threshold=half, base="members"),
                Question(about="chair", form="agree", threshold=half, base="members", places=1),
                Question(about="deputy", form="agree", threshold=half, base="members", places=1),
            ),
        ),
        requirements=Requirements.model_validate(required),
    )


def ranking(version: int = 1, *units: str) -> u.RankingConsolidated:
    """Return the worked example's ranking, restricted to *units* if any are given."""
    shown = units or UNITS
    rows = tuple(
        u.Standing(
            unit=unit,
            self_score=Decimal(base),
            base=Decimal(base),
            bonus=Decimal(bonus),
            minus=Decimal(minus),
            total=Decimal(base) + Decimal(bonus) - Decimal(minus),
            rank=rank,
            groups={"I": Decimal(base)},
        )
        for unit, (base, bonus, minus, rank) in SCORES.items()
        if unit in shown
    )
    left_out = tuple(unit for unit in UNITS if unit not in shown)
    return u.RankingConsolidated(version=version, rulebook=1, rows=rows, left_out=left_out)


@told_once
def initial_story(rules: u.RegulationIssued | None = None) -> Story[Cycle]:
    """Return a history with the seven units' registry, the calendars, the base salary and the year's regulation."""
    story = Story(JUDGE, authority="BVHTTDL", cycle=CYCLE)
    add_unvalidated(
        story, "2019-12-02 08:00", u.AuthorityEstablished(authority="BVHTTDL", name_vi="Bộ")
    )
    for number, holidays in HOLIDAYS.items():
        calendar = u.CalendarPublished(year=number, holidays=holidays)
        add_unvalidated(story, "2019-12-02 08:00", calendar)
    for amount, since in ((1_490_000, date(2019, 7, 1)), (1_800_000, date(2023, 7, 1))):
        salary = u.BaseSalarySet(amount=amount, valid_from=since, basis="NĐ 38/2019/NĐ-CP")
        add_unvalidated(story, "2019-12-02 08:00", salary)
    add_unvalidated(story, "2019-12-02 08:00", rules or regulation())
    formed = u.ClusterFormed(
        cluster="BGPB",
        name_vi="Cụm thi đua các tỉnh miền núi, biên giới phía Bắc",
        valid_from=date(2015, 1, 1),
        basis="QĐ 1/QĐ-BVHTTDL",
    )
    add_unvalidated(story, "2019-12-02 08:00", formed)
    for code in UNITS:
        join(story, code)
    add_unvalidated(story, "2019-12-02 09:00", u.CycleOpened())
    carried = {"chair": "LCH", "deputy": "LCA"}
    for office, unit in carried.items():
        officer = b.OfficerCarriedOver.model_validate(
            {"office": office, "unit": unit, "elected_on": date(2019, 11, 22), "basis": "QĐ 2"}
        )
        add_unvalidated(story, "2020-01-06 08:00", officer)
    return story


def join(story: Story[Cycle], code: str, since: date = date(2008, 3, 1)) -> None:
    """Register a unit and add it to the cluster."""
    unit = year.unit(code, NAMES.get(code, code), since)
    member = u.MembershipStarted(cluster="BGPB", unit=code, valid_from=since, basis="QĐ 1")
    add_unvalidated(story, "2019-12-02 08:30", unit)
    add_unvalidated(story, "2019-12-02 08:30", member)


@told_once
def prepared(
    *,
    rules: u.RegulationIssued | None = None,
    book: u.RulebookAdopted | None = None,
    registered: tuple[str, ...] = UNITS,
    signed: tuple[str, ...] = UNITS,
) -> Story[Cycle]:
    """Return the history just before the ranking, with the registrations and the concluded pledge."""
    story = initial_story(rules)
    for code in registered:
        aims = (u.Aim(title="co-bo"),)
        add_unvalidated(
            story, "2020-03-12 08:00", u.ParticipationRegistered(unit=code, aims=aims), code
        )
    add_unvalidated(story, "2020-03-20 08:00", book or rulebook(), "LCH")
    for code in signed:
        signature = p.PledgeSigned(unit=code, version=1, signer_role="Giám đốc")
        add_unvalidated(story, "2020-03-20 09:00", signature, code)
    declined = tuple(code for code in UNITS if code not in signed)
    concluded = p.PledgeConcluded(version=1, signed=signed, declined=declined)
    story.given("2020-03-20 09:30", "/services/pledges", concluded)
    return story


@told_once
def proposed() -> Story[Cycle]:
    """Return the history after the conference, with an approved ranking and all seven units proposed."""
    story = prepared()
    story.given("2020-11-13 17:00", "/services/units", ranking())
    story.due(at="2020-11-13 17:00")
    approval = b.RankingApproved(ranking=1)
    story.given("2020-11-21 10:30", CHAIR, approval)
    for order, (unit, title) in enumerate(PROPOSED.items(), 1):
        proposal = b.ProposalRecorded(
            title=title, unit=unit, order=order, ballot=title, votes=7, against_ranking=False
        )
        story.given("2020-11-21 10:45", "/services/ballots", proposal)
    return story


@told_once
def appraised(*units: str) -> Story[Cycle]:
    """Return the history after the dossiers of *units* (by default all seven) are appraised as qualified."""
    story = proposed()
    for unit in units or UNITS:
        accept(story, "2020-12-02 08:00", submitted(unit), f"/units/{unit}")
        accept(story, "2020-12-04 08:00", received(unit, date(2020, 12, 2), date(2020, 12, 4)))
        qualified = b.DossierAppraised(unit=unit, result="qualified")
        accept(story, "2021-01-20 08:00", qualified)
    return story


@told_once
def voted() -> Story[Cycle]:
    """Return the history after the council of 28/01/2021 approved all seven proposals, with 20 of 24 present."""
    story = appraised()
    accept(story, "2021-01-28 16:00", council("co-bo", dict.fromkeys(FLAG, 18)))
    accept(story, "2021-01-28 16:00", council("bang-khen-bo", dict.fromkeys(CERTIFICATE, 17)))
    return story


@told_once
def awarded() -> Story[Cycle]:
    """Return the history after the award decisions of 05/02/2021."""
    story = voted()
    for unit, title in PROPOSED.items():
        accept(story, "2021-02-05 10:00", award(unit, title))
    return story


def submitted(unit: str, *given: str) -> b.DossierSubmitted:
    """Build a unit's dossier submission, by default for the title for which it is proposed."""
    document = b.Document(kind="to-trinh", name="Tờ trình", sha256=SHA256)
    return b.DossierSubmitted(unit=unit, titles=given or (PROPOSED[unit],), documents=(document,))


def received(unit: str, postmark: date, on: date) -> b.DossierReceived:
    """Build the authority's record of a dossier's postmark and receipt date."""
    return b.DossierReceived(unit=unit, postmark=postmark, received_on=on)


def returned(unit: str) -> b.DossierReturned:
    """Build the return of a dossier that lacks the council's minutes."""
    missing = ("Biên bản họp Hội đồng Thi đua - Khen thưởng của Sở",)
    return b.DossierReturned(unit=unit, missing=missing, reason="Hồ sơ thiếu biên bản")


def completed(unit: str) -> b.DossierCompleted:
    """Build the completion of a returned dossier with the missing minutes."""
    document = b.Document(kind="bien-ban", name="Biên bản họp Hội đồng", sha256=SHA256)
    return b.DossierCompleted(unit=unit, documents=(document,))


def council(
    title: str, votes: dict[str, int], *, present: int = 20, agrees: tuple[str, ...] = ()
) -> b.CouncilVoted:
    """Build the council's vote of 28/01/2021 on one title."""
    return b.CouncilVoted(
        title=title,
        held_on=date(2021, 1, 28),
        present=present,
        votes=votes,
        chair_agrees=agrees,
    )


def award(unit: str, title: str, reward: int | None = None) -> b.AwardDecided:
    """Build the minister's award decision of 05/02/2021."""
    return b.AwardDecided(
        unit=unit,
        award=title,
        decision="QĐ 501/QĐ-BVHTTDL 05/02/2021",
        decided_on=date(2021, 2, 5),
        reward=REWARDS[title] if reward is None else reward,
    )


def add_unvalidated(story: Story[Cycle], at: str, data: EventData, unit: str | None = None) -> None:
    """Add *data* to the log without validation, published by *unit* or else by the ministry."""
    story.given(at, MINISTRY if unit is None else f"/units/{unit}", data)


def accept(story: Story[Cycle], at: str, data: EventData, source: str = MINISTRY) -> None:
    """Submit *data* and assert that it is recorded."""
    judgement = story.when(at, source, data)
    assert isinstance(judgement, Recorded), judgement


def refusal(story: Story[Cycle], at: str, data: EventData, source: str = MINISTRY) -> Refused:
    """Submit *data*, assert that it is refused and return the refusal."""
    judgement = story.when(at, source, data)
    assert isinstance(judgement, Refused), judgement
    return judgement


def code_of(judgement: Judgement) -> Code | None:
    """Return the refusal's code, or ``None`` if the event was recorded."""
    return judgement.code if isinstance(judgement, Refused) else None
