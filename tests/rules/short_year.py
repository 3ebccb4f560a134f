"""A minimal year of five units, which are identified by number and given codes only when the year is played."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from decimal import Decimal
from typing import Any, Final

from tests.support.story import local
from tests.system.together import SERVICES, Together
from tests.units import year_2020 as year
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.base import Share
from thidua.contracts.rulebook import (
    Criterion,
    Deadlines,
    Question,
    Requirements,
    ScoringTable,
    TieRule,
    VotingRules,
)
from thidua.deciding.judge_versions import NEWEST

CODES: Final = ("AAA", "BBB", "CCC", "DDD", "EEE")
NUMBERS: Final = range(len(CODES))
CHAIR, DEPUTY = 0, 1
CONFERENCE: Final = "tong-ket"
_NOTHING: Final = Requirements(registration=False, pledge=False, ranking=False, not_suspended=False)


@dataclass(frozen=True)
class Facts:
    """
    The inputs that determine a year's outcome, with units identified by number.

    ``points`` are the scores for two criteria, and ``reported`` the days of the yearly reports. ``votes``
    gives each unit's yes votes in the first and second rounds. ``chosen`` is the conference's order of
    preference in a tie.
    """

    about: str
    form: str
    places: int
    rounds: int
    ties: tuple[TieRule, ...]
    points: tuple[tuple[int, int], ...]
    reported: tuple[int, ...]
    nominees: tuple[int, ...]
    votes: tuple[tuple[frozenset[int], ...], ...]
    chosen: tuple[int, ...]


@dataclass(frozen=True)
class IrrelevantInputs:
    """The inputs that must not affect the outcome: the units' codes and the order in which they act and are listed."""

    codes: tuple[str, ...]
    order: tuple[int, ...]


def initial_cluster(
    units: Sequence[str], officers: tuple[str, str], deadlines: Deadlines
) -> Together:
    """Return a cluster of *units* with the year 2020 open, a chair and a deputy, under the newest judge version."""
    together = Together()
    at, since = "2020-01-03 08:00", date(2009, 2, 13)
    opened = u.LogOpened(
        origin="sandbox/short",
        format=1,
        partition="p0",
        sandbox=True,
        root_kid="BVHTTDL/root",
        root_alg="EdDSA",
        root_spki="A" * 60,
    )
    ministry = u.AuthorityEstablished(authority=year.AUTHORITY, name_vi="Bộ")
    newest = [u.JudgeActivatedV2(service=one, version=NEWEST, at_once=True) for one in SERVICES]
    for data in (opened, ministry, *newest):
        together.add_unvalidated(at, year.MINISTRY, data)
    cluster = {"cluster": year.CLUSTER, "valid_from": since, "basis": "QĐ 486"}
    together.accepts(at, year.MINISTRY, u.ClusterFormed(name_vi="Cụm", **cluster))
    for unit in units:
        together.accepts(at, year.MINISTRY, year.unit(unit, unit, since))
        together.accepts(at, year.MINISTRY, u.MembershipStarted(unit=unit, **cluster))
    together.accepts(at, year.MINISTRY, year.regulation(deadlines=deadlines))
    together.accepts(at, year.MINISTRY, u.CycleOpened())
    for office, unit in zip(("chair", "deputy"), officers, strict=True):
        given = {"elected_on": date(2019, 11, 21), "basis": "Hội nghị 2019"}
        together.accepts(at, year.MINISTRY, b.OfficerCarriedOver(office=office, unit=unit, **given))
    return together


def played(facts: Facts, telling: IrrelevantInputs, cluster: Together | None = None) -> Together:
    """Play the year from the registry, or from a given *cluster*, to the conference's decision on any open tie."""
    return _Year(facts, telling, cluster).together


def outcome(together: Together, telling: IrrelevantInputs) -> dict[str, Any]:
    """Return the year's results with units as numbers, and unordered except where the rules define an order."""
    number = {code: at for at, code in enumerate(telling.codes)}

    def numbers(codes: Sequence[str]) -> frozenset[int]:
        return frozenset(number[code] for code in codes)

    (ranking,) = together.told(u.RankingConsolidated)
    return {
        "ranking": {number[row.unit]: (row.rank, row.total) for row in ranking.rows},
        "rounds": [
            (event.ballot, numbers(event.reached), numbers(event.passed), event.tie_by, event.next)
            for event in together.told(b.OutcomeDecided)
        ],
        "again": [(numbers(event.among), event.places) for event in together.told(b.RevoteOrdered)],
        "open": [
            (numbers(event.among), event.places, event.left_to)
            for event in together.told(b.TieLeftOpen)
        ],
        "proposed": {
            number[event.unit]: (event.order, event.votes, event.against_ranking)
            for event in together.told(b.ProposalRecorded)
        },
        "elected": [number[event.unit] for event in together.told(b.ChairElected)],
    }


class _Year:
    def __init__(self, facts: Facts, telling: IrrelevantInputs, cluster: Together | None) -> None:
        self.facts, self.code = facts, telling.codes
        self.order = telling.order
        units = tuple(self.code[number] for number in self.order)
        officers = self.code[CHAIR], self.code[DEPUTY]
        self.together = cluster or initial_cluster(units, officers, Deadlines())
        self._scores()
        self._conference()

    def publish_event(self, at: str, speaker: int | None, data: Any) -> None:
        source = year.MINISTRY if speaker is None else f"/units/{self.code[speaker]}"
        self.together.accepts(at, source, data)

    def codes(self, numbers: Sequence[int]) -> tuple[str, ...]:
        """Return the codes of the units *numbers*, in this year's listing order."""
        return tuple(self.code[number] for number in self.order if number in numbers)

    def _scores(self) -> None:
        facts = self.facts
        self.publish_event("2020-03-20 09:00", CHAIR, _rulebook(facts))
        for number in self.order:
            self.publish_event("2020-03-21 09:00", number, year.participation(self.code[number]))
        moment = local("2020-10-01 08:00")
        for number in sorted(self.order, key=lambda one: facts.reported[one]):
            moment = max(moment, _day(facts.reported[number])) + timedelta(minutes=1)
            report = u.ReportSubmitted(unit=self.code[number], kind="yearly")
            self.together.accepts(moment, f"/units/{self.code[number]}", report)
        for number in self.order:
            marks = tuple(
                u.Mark(criterion=line, points=Decimal(points))
                for line, points in zip(("A", "B"), facts.points[number], strict=True)
            )
            sheet = u.ScoreSheetSubmitted(unit=self.code[number], rulebook=1, marks=marks)
            self.publish_event("2020-11-01 09:00", number, sheet)
        # Each unit checks the next one.
        checked_by = {(number + 1) % len(CODES): number for number in NUMBERS}
        teams = tuple(
            u.Team(
                team=f"to-{by}",
                lead=self.code[by],
                members=(self.code[by],),
                checks=(self.code[of],),
            )
            for of, by in checked_by.items()
        )
        days = {"starts": date(2020, 11, 3), "ends": date(2020, 11, 4)}
        self.publish_event("2020-11-02 09:00", CHAIR, u.CrossCheckPlanned(teams=teams, **days))
        for number in self.order:
            by = checked_by[number]
            check = u.CrossCheckRecorded(unit=self.code[number], team=f"to-{by}", findings=())
            self.publish_event("2020-11-03 09:00", by, check)
        self.publish_event("2020-11-05 09:00", CHAIR, u.ScoringClosed())

    def _conference(self) -> None:
        starts = local("2020-11-21 08:00")
        convened = b.ConferenceConvened(conference=CONFERENCE, starts=starts, place="Lai Châu")
        self.publish_event("2020-11-16 08:00", CHAIR, convened)
        self.publish_event("2020-11-21 08:00", CHAIR, b.ConferenceOpened(conference=CONFERENCE))
        there = b.AttendanceRecorded(conference=CONFERENCE, present=self.codes(NUMBERS))
        self.publish_event("2020-11-21 08:05", CHAIR, there)
        self.publish_event(
            "2020-11-21 08:10", CHAIR, b.ScoresAccepted(conference=CONFERENCE, ranking=1)
        )
        self._ballot("vong-1", "2020-11-21 09:00", self.facts.nominees, 0, None)
        ordered = self.together.told(b.RevoteOrdered)
        if ordered:
            among = [number for number in NUMBERS if self.code[number] in ordered[0].among]
            self._ballot("vong-2", "2020-11-21 10:00", among, 1, "vong-1")
        for tie in self.together.told(b.TieLeftOpen):
            if tie.left_to is not None:
                equal = [self.code[one] for one in self.facts.chosen if self.code[one] in tie.among]
                decided = b.TieDecided(
                    ballot=tie.ballot,
                    conference=CONFERENCE,
                    chosen=tuple(equal[: tie.places]),
                    reason="Giơ tay",
                )
                self.publish_event("2020-11-21 11:00", CHAIR, decided)

    def _ballot(
        self, name: str, at: str, nominees: Sequence[int], number: int, previous: str | None
    ) -> None:
        closes = local(at) + timedelta(minutes=20)
        opening = b.BallotOpened.model_validate(
            {
                "ballot": name,
                "conference": CONFERENCE,
                "about": self.facts.about,
                "mode": "roll-call",
                "nominees": self.codes(nominees),
                "for_year": 2021 if self.facts.about == "chair" else None,
                "closes": closes,
                "previous": previous,
            }
        )
        self.publish_event(at, CHAIR, opening)
        places = self.together.told(b.RollFrozen)[-1].places
        for voter in self.order:
            wanted = [one for one in sorted(self.facts.votes[number][voter]) if one in nominees]
            if self.facts.form == "choose":
                wanted = wanted[:places]
            marks = {self.code[one]: "yes" for one in wanted}
            self.publish_event(
                at, voter, b.VoteCast.model_validate({"ballot": name, "marks": marks})
            )
        self.together.settle(closes)


def _day(number: int) -> datetime:
    return local("2020-10-01 08:00") + timedelta(days=number)


def _rulebook(facts: Facts) -> u.RulebookAdopted:
    half = Share(num=1, den=2, op="more-than")
    lines = tuple(
        Criterion(code=code, group=code, name_vi="Nhóm", maximum=Decimal(10)) for code in ("A", "B")
    )
    asked = Question.model_validate(
        {
            "about": facts.about,
            "form": facts.form,
            "threshold": half,
            "base": "members",
            "places": facts.places,
            "rounds": facts.rounds,
        }
    )
    return year.rulebook(
        scoring=ScoringTable(total=Decimal(20), step=Decimal(1), criteria=lines),
        ties=facts.ties,
        requirements=_NOTHING,
        voting=VotingRules(
            quorum=half,
            self_vote=True,
            written_opinions=True,
            suspended_vote=True,
            questions=(asked,),
        ),
    )
