"""Every change that a judge version announces, shown by what it and the version before it answer."""

import asyncio
from collections.abc import Callable
from dataclasses import replace
from datetime import date, timedelta
from decimal import Decimal
from typing import Any, Final

import pytest

from tests.ballots import commendation_events as commended
from tests.ballots import conference_2020 as conf
from tests.ballots import year_2020 as decided
from tests.ballots.conference_2020 import equal_in_rank
from tests.ballots.returned_dossier import returned_before_new_year
from tests.ballots.voting import show_of_hands as hands
from tests.ballots.voting import ties
from tests.pledges import movement_events as examples
from tests.pledges import scenarios as pledges
from tests.pledges.pledge import over_years
from tests.shared.server import counting_service as loop
from tests.support.story import Story, local
from tests.units import classes
from tests.units import scenarios as scores
from tests.units import year_2020 as year
from tests.units.keys import key_events as keys
from tests.units.scoring import evidence_files as files
from tests.units.scoring.ties import EQUAL, tied
from thidua.contracts import EventData, upcast
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.organisation import Organisation
from thidua.contracts.registry import taken_by
from thidua.contracts.rulebook import CriterionV2, Question, ScoringTableV2, TieRuleV2
from thidua.deciding import Recorded
from thidua.deciding.judge_versions import CHANGES

CHAIR, DEPUTY, MINISTRY = year.CHAIR, year.DEPUTY, year.MINISTRY
MORNING: Final = "2020-11-21 09:00"
MERGED_ON: Final = date(2020, 7, 1)


def by(story: Story[Any], version: int) -> Story[Any]:
    """*story* as judge *version* goes on with it."""
    judge = replace(story.judge, version=version)
    told: Story[Any] = Story(judge, authority=story.authority, cycle=story.cycle)
    for event in story.events:
        if not isinstance(event.data, u.LogOpened | u.JudgeActivatedV2):
            told.given(event.rx, event.source, event.data, event.subject)
    return told


def says(story: Story[Any], version: int, at: str, source: str, data: EventData) -> str:
    """What judge *version* answers to *data*: recorded, or the code of the refusal."""
    told = by(story, version)
    if told.event(at, source, data).since > version:
        return "TYPE_UNKNOWN"
    judgement = told.when(at, source, data)
    return "recorded" if isinstance(judgement, Recorded) else judgement.code.value


def merged(story: Story[Any], *units: str, into: str, at: str = "2020-07-01 08:00") -> Story[Any]:
    """*story* after *units* went over into another."""
    on = local(at).date()
    story.given(at, MINISTRY, u.UnitMerged(units=units, into=into, on=on, basis="NQ sắp xếp"))
    return story


def worked_weekends(version: int) -> str:
    days = {"holidays": (date(2021, 1, 1),), "worked": (date(2021, 1, 9),)}
    calendar = u.CalendarPublishedV2(year=2021, **days)
    return says(scores.initial_scenario(), version, "2020-12-01 08:00", MINISTRY, calendar)


def papers_of_dossiers(version: int) -> str:
    listed = u.DossierRequirementsSet(
        year=2020, basis="QĐ 2", papers=(u.RequiredPaper(kind="to-trinh", name_vi="Tờ trình"),)
    )
    return says(scores.initial_scenario(), version, "2020-12-01 08:00", MINISTRY, listed)


def letterhead(version: int) -> str:
    head = u.LetterheadSet(unit="LCA", parent="UBND tỉnh Lào Cai", place="Lào Cai")
    return says(scores.reported(), version, "2020-11-02 08:00", "/units/LCA", head)


def organised(version: int) -> str:
    own = Organisation(kind_vi="Khối", chair_vi="Trưởng khối", deputies=2)
    said = u.ClusterOrganised(cluster="BGPB", year=2020, basis="QĐ 3", organisation=own)
    return says(scores.registered(), version, "2020-12-01 08:00", MINISTRY, said)


def numbered_table(version: int) -> str:
    """A table as a khối writes it: criterion 1, and C.100."""
    lines = tuple(
        CriterionV2(code=code, group=code, name_vi="Nhiệm vụ", maximum=Decimal(50))
        for code in ("1", "C.100")
    )
    table = ScoringTableV2(total=Decimal(100), step=Decimal("0.5"), criteria=lines)
    book = u.RulebookAdoptedV2(
        **{**dict(year.rulebook()), "version": 2, "scoring": table, "ties": ()}
    )
    return says(scores.registered(), version, "2020-03-20 08:00", CHAIR, book)


def agreed_title(version: int) -> str:
    story = conf.ready()
    own = Organisation(by_consent=("bang-khen-bo",))
    said = u.ClusterOrganised(cluster="BGPB", year=2020, basis="QĐ 3", organisation=own)
    story.given(MORNING, MINISTRY, said)
    agreed = b.TitleAgreed(
        conference=conf.CONFERENCE, ballot="thong-nhat", title="bang-khen-bo", units=("DBN", "CBG")
    )
    return says(story, version, MORNING, CHAIR, agreed)


def signed_registration(version: int) -> str:
    story = by(scores.reported(), version)
    [registered] = [
        event.hash
        for event in story.events
        if isinstance(event.data, u.ParticipationRegistered) and event.unit == "LCA"
    ]
    paper = u.PaperAttached(event=registered, document="ab" * 32)
    return says(story, version, "2020-11-02 08:00", "/units/LCA", paper)


def withdrawn_twice(version: int) -> str:
    story = scores.reported()
    at, withdrawn = (
        "2020-11-02 08:00",
        u.ReportWithdrawn(unit="LCA", kind="yearly", reason="Gửi nhầm"),
    )
    for data in (u.ReportSubmitted(unit="LCA", kind="yearly"), withdrawn):
        scores.accept(story, at, "/units/LCA", data)
    return says(story, version, at, "/units/LCA", withdrawn)


def determinations(version: int) -> str:
    story = by(decided.prepared(), version)
    story.given("2020-11-13 17:00", "/services/units", decided.ranking())
    return f"{len(story.due(at='2020-11-13 17:00'))} events"


def tie_for_one_place(version: int) -> str:
    return f"passed {conf.outcome(ties.voted(version=version), 'co-bo').passed}"


def shared_place(version: int) -> str:
    story = by(conf.ready(rulebook=conf.book(conf.question("co-bo", form="agree"))), version)
    equal_in_rank(story, "HGI", "SLA")
    names = ("HGI", "SLA")
    conf.accept(story, MORNING, conf.call("co-bo", *names), CHAIR)
    conf.all_cast(story, MORNING, "co-bo", dict.fromkeys(decided.UNITS, names))
    story.due(at=conf.CALL_ENDS)
    return f"order {[one.order for one in conf.recorded_data(story, b.ProposalRecorded)]}"


def called_away(version: int) -> str:
    taken = b.ConferenceTakenOver(conference=conf.CONFERENCE, chair_absent="Đi công tác")
    return says(conf.ready(), version, MORNING, DEPUTY, taken)


def both_officers_merged(version: int) -> str:
    story = merged(decided.initial_story(), "LCH", "LCA", into="DBN")
    starts = local("2020-11-21 08:00")
    convened = b.ConferenceConvened(conference="tong-ket", starts=starts, place="Điện Biên")
    return says(story, version, "2020-11-16 08:00", "/units/DBN", convened)


def heirs_dossier(version: int) -> str:
    story = merged(decided.proposed(), "LCH", into="DBN", at="2020-11-30 08:00")
    return says(story, version, "2020-12-02 08:00", "/units/DBN", decided.submitted("LCH"))


def dossier_of_who_left(version: int) -> str:
    story = decided.proposed()
    ended = u.MembershipEnded(cluster="BGPB", unit="LSN", last_day=date(2020, 11, 30), basis="QĐ 8")
    story.given("2020-11-30 08:00", MINISTRY, ended)
    return says(story, version, "2020-12-02 08:00", "/units/LSN", decided.submitted("LSN"))


def further_round(version: int) -> str:
    """Three are equal for the chair, and one of them merges before the second round."""
    story, names = conf.ready(), ("LSN", "HGI", "LCA")
    conf.accept(story, MORNING, conf.call("chair", *names), CHAIR)
    conf.all_cast(story, MORNING, "chair", dict.fromkeys(decided.UNITS, names))
    story.due(at=conf.CALL_ENDS)
    merged(story, "LCA", into="DBN", at="2020-11-21 11:05")
    changed = {"ballot": "chair-2", "previous": "chair", "closes": local("2020-11-21 12:00")}
    again = conf.call("chair", *names[:2], **changed)
    return says(story, version, "2020-11-21 11:10", CHAIR, again)


def anothers_ballot(version: int) -> str:
    """The deputy would void what the chair asked all members, who have answered."""
    story = conf.ready()
    conf.accept(story, MORNING, conf.call("chair", "LSN", conference=None), CHAIR)
    conf.all_cast(story, MORNING, "chair", dict.fromkeys(decided.UNITS, ("LSN",)))
    void = b.BallotVoided(ballot="chair", reason="Hỏi lại")
    return says(story, version, MORNING, DEPUTY, void)


def limit_without_calendar(version: int) -> str:
    story = returned_before_new_year()
    return says(story, version, "2022-01-06 08:00", "/units/HGI", decided.completed("HGI"))


def millions_of_visitors(version: int) -> str:
    report = u.ReportSubmittedV2(unit="LCA", kind="yearly", figures={"khach": Decimal(4_300_000)})
    return says(scores.registered(), version, "2020-10-20 08:00", "/units/LCA", report)


def two_chairs(version: int) -> str:
    voting = year.voting()
    asked = [
        Question.model_validate({**one.model_dump(), "places": 2 if one.about == "chair" else 3})
        for one in voting.questions
        if one.about != "deputy"
    ]
    rules = year.rulebook(voting=voting.model_copy(update={"questions": tuple(asked)}))
    return says(scores.opened(), version, "2020-03-20 09:00", CHAIR, rules)


def rulebook_of_1905(version: int) -> str:
    rules = year.rulebook(adopted_on=date(1905, 1, 1))
    return says(scores.opened(), version, "2020-03-20 09:00", CHAIR, rules)


def law_changed_after_the_ranking(version: int) -> str:
    amended = year.regulation(reward_step=1_000)
    return says(scores.closed(), version, "2020-12-01 08:00", MINISTRY, amended)


def reports_of_one_day(version: int) -> str:
    ranks = {
        unit: rank
        for unit, rank, _ in tied(points=EQUAL, reported={"BBB": 0, "AAA": 1}, judge=version)
    }
    return f"AAA {ranks['AAA']}, BBB {ranks['BBB']}"


def clock_was_wrong(version: int) -> str:
    corrected = u.ClockCorrected(reason="Máy chủ chạy sai giờ")
    story = scores.with_units()
    told = by(story, version).event("2021-12-01 08:00", MINISTRY, corrected)
    if told.since > version:
        return "TYPE_UNKNOWN"
    told = told._replace(time=told.rx - timedelta(days=300))
    judgement = by(story, version).judge.judge(told, by(story, version).fold.view(), told.rx)
    return "recorded" if isinstance(judgement, Recorded) else judgement.code.value


def pledge_without_one(version: int) -> str:
    story = pledges.opened()
    pledges.answer(story, pledges.UNITS[:-1])
    return says(story, version, "2020-03-29 08:00", CHAIR, p.PledgeSent(version=1))


def ranking_without_one(version: int) -> str:
    """Cao Bằng took part and never sent its own scores; the cross-check ended on 9 November."""
    story = scores.reported()
    for unit in (one for one in year.UNITS if one != "CBG"):
        scores.accept(story, "2020-11-02 09:00", f"/units/{unit}", year.sheet(unit))
        scores.accept(story, "2020-11-07 09:00", year.lead_of(unit), year.check(unit))
    return says(story, version, "2020-11-10 08:00", CHAIR, u.ScoringClosed())


def authoritys_file(version: int) -> str:
    stored = u.EvidenceStored(unit=year.AUTHORITY, evidence=files.file())
    return says(scores.registered(), version, files.AT, files.STORE, stored)


def signatures_inside(version: int) -> str:
    stored = u.EvidenceStoredV2(unit="LCA", evidence=files.file(), signatures=("intact",))
    return says(scores.registered(), version, files.AT, files.STORE, stored)


def further_key(version: int) -> str:
    # The stories here are of no log in particular, which a proof of possession names.
    second = keys.key("LCA/2", "/units/LCA", keys.SECOND, origin="")
    registered = u.KeyRegisteredV2(**dict(second))
    return says(keys.with_key(), version, keys.AT, "/units/LCA", registered)


def named_officers(version: int) -> str:
    report = b.ClusterReportSubmitted(ranking=1, document=decided.SHA256)
    judgement = by(decided.proposed(), version).when("2020-12-02 08:00", "/units/CBG", report)
    assert not isinstance(judgement, Recorded)
    return f"{judgement.facts['required']}"


def good_example(version: int) -> str:
    return says(pledges.opened_year(), version, examples.DAY, "/units/LCA", examples.HOMESTAY)


def classes_of_units(version: int) -> str:
    return says(scores.ruled(), version, classes.EARLY, CHAIR, classes.CLASSES)


def commendation(version: int) -> str:
    return says(decided.initial_story(), version, commended.DAY, "/units/LCA", commended.RESCUE)


def erased_signer(version: int) -> str:
    signed = p.PledgeSigned(unit="LCA", version=1, signer_role="Giám đốc", signer="1" * 64)
    story = scores.opened()
    story.given("2020-03-20 09:00", "/units/LCA", signed)
    erased = u.PersonalDataErased(
        unit="LCA", commitment="1" * 64, cycle=year.CYCLE, ground="request", basis="Yêu cầu"
    )
    return says(story, version, "2020-12-01 08:00", MINISTRY, erased)


def another_kind_of_unit(version: int) -> str:
    school = u.UnitRegisteredV2(**dict(year.unit("TH1", "Lào Cai")), kind_vi="Trường tiểu học")
    return says(scores.with_units(), version, "2020-01-08 08:00", MINISTRY, school)


def tie_by_bonus(version: int) -> str:
    book = taken_by(upcast(year.rulebook(ties=(TieRuleV2(by="bonus"),))), 2)
    return says(scores.opened(), version, "2020-03-20 09:00", CHAIR, book)


def pledge_over_years(version: int) -> str:
    return says(pledges.opened_year(), version, over_years.AT, CHAIR, over_years.drafted(2022))


def show_of_hands(version: int) -> str:
    return says(hands.calling(), version, hands.AT, CHAIR, hands.hands())


def plain_under_a_used_id(version: int) -> str:
    async def answer() -> str:
        desk = await loop.a_desk(judges=version)
        desk.signs("LCA", event_id="phieu")
        jws = desk.signs("LCA", event_id="phieu", data={"signer_role": loop.PLAIN})
        await desk.judging.consume(desk.inbox)
        return f"{desk.said[-1][0]}, {'stored' if jws.encode() in desk.log.entries[-1] else 'gone'}"

    return asyncio.run(answer())


SHOWN: Final[dict[str, tuple[Callable[[int], str], str, str]]] = {
    "A calendar also names": (worked_weekends, "TYPE_UNKNOWN", "recorded"),
    "When a later report is withdrawn": (withdrawn_twice, "REFERENCE_UNKNOWN", "recorded"),
    "Eligibility is determined": (determinations, "1 events", "2 events"),
    "Units of equal votes and rank for": (tie_for_one_place, "passed ('HGI',)", "passed ()"),
    "Units of equal votes and rank share": (shared_place, "order [1, 2]", "order [1, 1]"),
    "When the chair is absent": (called_away, "TYPE_UNKNOWN", "recorded"),
    "Once the units of chair": (both_officers_merged, "ROLE_REQUIRED", "recorded"),
    "The successor of a merged": (heirs_dossier, "ROLE_REQUIRED", "recorded"),
    "A unit that has left": (dossier_of_who_left, "NOT_MEMBER", "recorded"),
    "A further round": (further_round, "NOT_A_NOMINEE", "recorded"),
    "An officer who takes over": (anothers_ballot, "recorded", "STATE_FORBIDS"),
    "A limit in working days": (limit_without_calendar, "DEADLINE_PASSED", "recorded"),
    "Figures of reports": (millions_of_visitors, "TYPE_UNKNOWN", "recorded"),
    "A rulebook cannot provide for": (two_chairs, "recorded", "RULEBOOK_INVALID"),
    "Dates in a cycle's events": (rulebook_of_1905, "recorded", "DATE_INVALID"),
    "After the ranking": (law_changed_after_the_ranking, "STATE_FORBIDS", "recorded"),
    "In a tie of points": (reports_of_one_day, "AAA 2, BBB 1", "AAA 1, BBB 1"),
    "After the server's clock": (clock_was_wrong, "TYPE_UNKNOWN", "recorded"),
    "A unit that signed the": (pledge_without_one, "STATE_FORBIDS", "recorded"),
    "A unit that sent no": (ranking_without_one, "SCORES_INCOMPLETE", "recorded"),
    "The authority keeps files": (authoritys_file, "UNIT_UNKNOWN", "recorded"),
    "The authority specifies the documents": (papers_of_dossiers, "TYPE_UNKNOWN", "recorded"),
    "A unit's letterhead can be": (letterhead, "TYPE_UNKNOWN", "recorded"),
    "The authority sets a cluster's": (organised, "TYPE_UNKNOWN", "recorded"),
    "Criteria can use free-form numbering,": (numbered_table, "TYPE_UNKNOWN", "recorded"),
    "Titles that a cluster gives": (agreed_title, "TYPE_UNKNOWN", "recorded"),
    "The names of pledge signers": (erased_signer, "REFERENCE_UNKNOWN", "recorded"),
    "The kind of a unit": (another_kind_of_unit, "TYPE_UNKNOWN", "recorded"),
    "A rulebook has more tie-break": (tie_by_bonus, "TYPE_UNKNOWN", "recorded"),
    "A pledge may be signed": (pledge_over_years, "TYPE_UNKNOWN", "recorded"),
    "A show of hands": (show_of_hands, "TYPE_UNKNOWN", "recorded"),
    "A plaintext vote in a": (plain_under_a_used_id, "DUPLICATE_ID, stored", "VOTE_IN_PLAIN, gone"),
    "Good examples": (good_example, "TYPE_UNKNOWN", "recorded"),
    "If a cluster defines performance": (classes_of_units, "TYPE_UNKNOWN", "recorded"),
    "Units propose ad hoc and": (commendation, "TYPE_UNKNOWN", "recorded"),
    "Signed copies of registrations, reports,": (signed_registration, "TYPE_UNKNOWN", "recorded"),
    "The evidence store reports whether": (signatures_inside, "TYPE_UNKNOWN", "recorded"),
    "A key owner can register": (further_key, "TYPE_UNKNOWN", "recorded"),
    "A refusal for a missing": (
        named_officers,
        "['chair', 'deputy']",
        "['chair LCH', 'deputy LCA']",
    ),
}
"""By the beginning of its line in CHANGES: a question, and what versions 1 and 2 answer."""


@pytest.mark.parametrize("line", [change.en for change in CHANGES[2]])
def test_what_version_2_answers_otherwise_is_announced_and_shown(line: str) -> None:
    ((ask, first, second),) = (shown for start, shown in SHOWN.items() if line.startswith(start))
    assert (ask(1), ask(2)) == (first, second)
