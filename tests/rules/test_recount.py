"""A vote, proposal or award is marked as outdated exactly when the facts now give another."""

from datetime import date
from decimal import Decimal
from functools import cache

import pytest

from services.ballots.queries import results_that_differ
from services.reporting.read_models.awards.awards import proposals
from services.reporting.read_models.voting.ballots import ballots
from tests.ballots.remedies.stories import read_models
from tests.portal.support.story_pages import fetch
from tests.rules import short_year
from tests.rules.outdated import AT, CHAIR, YEAR, correct, marks, withdraw
from tests.rules.short_year import CODES, CONFERENCE, NUMBERS
from tests.support.story import local
from tests.system.together import SERVICES
from tests.units import year_2020 as year
from tests.units.year_2020 import CLUSTER, CYCLE, MINISTRY
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts import upcast
from thidua.contracts.base import Share
from thidua.contracts.organisation import Organisation
from thidua.contracts.rulebook import Deadlines, TieRule
from thidua.deciding import Recorded, Refused
from thidua_server.rules.awards import reward_amount
from thidua_server.rules.opaque_state import OpaqueState

MET, FILE = "2020-11-21 12:00", "a" * 64
SALARY = u.BaseSalarySet(amount=1_000_000, valid_from=date(2020, 1, 1), basis="NĐ 38")


def activate(together, version, at):
    for service in SERVICES:
        activated = u.JudgeActivatedV2(service=service, version=version, at_once=True)
        together.add_unvalidated(at, MINISTRY, activated)
    together.settle(at)


@cache
def _played(about, yes, places, judge):
    together = short_year.initial_cluster(CODES, CODES[:2], Deadlines())
    activate(together, judge, "2020-01-04 08:00")
    votes = tuple(frozenset(n for n in NUMBERS if voter < yes[n]) for voter in NUMBERS)
    facts = short_year.Facts(
        about=about, form="agree", places=places, rounds=1, ties=(TieRule(by="conference"),),
        points=tuple((5 + n, 10) for n in NUMBERS), reported=(0,) * 5, nominees=(2, 3, 4),
        votes=(votes,), chosen=(),
    )  # fmt: skip
    return short_year.played(facts, short_year.IrrelevantInputs(CODES, tuple(NUMBERS)), together)


def played(about="co-bo", yes=(0, 0, 1, 3, 5), places=2, judge=5):
    """Return a year ranked EEE 19, DDD 18, … AAA 15, in which CCC, DDD and EEE got *yes* votes of five and three are needed."""
    return _played(about, yes, places, judge).branch()


def award(unit="DDD", **changes):
    title = next(one for one in year.regulation().titles if one.code == "co-bo")
    reward = reward_amount(title, SALARY.amount, year.regulation().reward_step)
    fields = {"decision": "QĐ 9", "decided_on": date(2020, 11, 21), "reward": reward} | changes
    return b.AwardDecidedV2(unit=unit, award="co-bo", document=FILE, **fields)


def awarded(**options):
    together = played(**options)
    together.accepts(MET, MINISTRY, SALARY)
    together.accepts(MET, MINISTRY, award())
    return together


def correct_voting(together, question=None, **rules):
    rulebook = together.told(u.RulebookAdopted)[0]
    questions = tuple(one.model_copy(update=question) for one in rulebook.voting.questions)
    voting = rulebook.voting.model_copy(update={"questions": questions, **rules})
    correct(together, CHAIR, rulebook.model_copy(update={"voting": voting}))


def correct_title(together, **changes):
    rules = year.regulation(deadlines=Deadlines())
    titles = tuple(
        one.model_copy(update=changes) if one.code == "co-bo" else one for one in rules.titles
    )
    correct(together, MINISTRY, rules.model_copy(update={"titles": titles}))


def attendance(*absent):
    present = tuple(unit for unit in CODES if unit not in absent)
    return b.AttendanceRecorded(conference=CONFERENCE, present=present, absent=absent)


def threshold(num, den):
    return {"threshold": Share(num=num, den=den, op="at-least")}


def figures(together, *names):
    with read_models(together) as read:
        row = read.first(ballots, cycle=CYCLE)
    return tuple(row[name] for name in names)


def lost(cause, *units):
    return {("ballot", None, cause), *(("proposal", unit, cause) for unit in units)}


def test_a_higher_threshold_marks_what_would_fail_until_it_is_undone():
    together = awarded()
    correct_voting(together, threshold(2, 3))
    assert marks(together) == lost("rules", "DDD") | {("award", "DDD", "rules")}
    assert figures(together, "needed", "passed") == (3, ["EEE", "DDD"])
    correct_voting(together)
    assert marks(together) == set()


def test_a_threshold_that_changes_no_outcome_marks_nothing_and_is_printed():
    together = played()
    correct_voting(together, threshold(2, 5))
    assert marks(together) == set()
    assert figures(together, "needed", "share") == (2, "≥ 2/5")
    correct_voting(together)
    assert figures(together, "needed", "share") == (3, "> 1/2")


def test_a_new_version_of_the_rulebook_does_not_reach_an_earlier_vote():
    together = played()
    rulebook = together.told(u.RulebookAdopted)[0]
    questions = tuple(one.model_copy(update=threshold(1, 1)) for one in rulebook.voting.questions)
    voting = rulebook.voting.model_copy(update={"questions": questions})
    together.accepts(AT, CHAIR, rulebook.model_copy(update={"version": 2, "voting": voting}))
    assert together.told(b.ResultRechecked) == []


def test_a_mark_gives_no_right_to_vote_again():
    together = played()
    correct_voting(together, threshold(1, 5) | {"places": 3})
    assert marks(together) == lost("quota")
    again = together.told(b.BallotOpened)[0].model_copy(
        update={"ballot": "lai", "nominees": ("CCC",), "closes": local("2020-12-02 08:00")}
    )
    assert isinstance(together.publish_event(AT, CHAIR, again), Refused)


def test_correcting_an_award_or_the_minutes_clears_no_mark():
    together = awarded()
    minutes = b.MinutesIssued(conference=CONFERENCE, document=FILE)
    together.accepts(MET, CHAIR, minutes)
    correct_voting(together, threshold(2, 3))
    before = marks(together)
    assert ("award", "DDD", "rules") in before
    correct(together, MINISTRY, award(decision="QĐ 10"))
    correct(together, CHAIR, minutes)
    assert marks(together) == before


def count(name="ghi", about="co-bo", issued=5, **yes):
    answers = {unit: b.Answers(yes=n, no=issued - n, none=0) for unit, n in yes.items()}
    totals = dict.fromkeys(("issued", "returned", "valid"), issued)
    return b.VoteRecorded(
        ballot=name, conference=CONFERENCE, about=about, method="hands", marks=answers, **totals
    )


def annul(together, name="vong-1"):
    annulment = b.BallotEventWithdrawn(
        event="ballot-opened", item={"ballot": name}, reason="Nhập nhầm"
    )
    together.accepts(AT, MINISTRY, annulment)


def recorded(issued=5):
    """Return the awarded year with its vote annulled and entered again as a show of hands."""
    together = awarded()
    rulebook = together.told(u.RulebookAdopted)[0]
    by_hands = upcast(rulebook).model_copy(update={"by_hands": ("co-bo",)})
    correct(together, CHAIR, by_hands)
    annul(together)
    assert ("award", "DDD", "annulment") in marks(together)
    together.accepts(AT, CHAIR, count(issued=issued, DDD=3, EEE=issued))
    assert marks(together) == set()
    return together, by_hands


def test_a_show_of_hands_is_marked_while_the_rules_forbid_it():
    together, by_hands = recorded()
    correct(together, CHAIR, by_hands.model_copy(update={"by_hands": ()}))
    assert marks(together) == lost("rules", "DDD", "EEE") | {("award", "DDD", "rules")}
    correct(together, CHAIR, by_hands)
    assert marks(together) == set()


def test_a_vote_is_marked_while_it_lacks_the_corrected_quorum():
    together, by_hands = recorded(issued=4)
    for share, is_marked in (
        (Share(num=1, den=1, op="at-least"), True),
        (Share(num=4, den=5, op="at-least"), False),
    ):
        voting = by_hands.voting.model_copy(update={"quorum": share})
        correct(together, CHAIR, by_hands.model_copy(update={"voting": voting}))
        assert (("ballot", None, "rules") in marks(together)) is is_marked


@pytest.mark.parametrize(("issued", "is_marked"), [(5, True), (4, False)])
def test_a_corrected_attendance_marks_a_count_with_more_votes_than_voters(issued, is_marked):
    together, _ = recorded(issued)
    correct(together, CHAIR, attendance("BBB"))
    assert (("ballot", None, "attendance") in marks(together)) is is_marked
    correct(together, CHAIR, attendance())
    assert marks(together) == set()


async def test_a_unit_that_voted_cannot_have_been_absent_but_can_leave_afterwards(tmp_path):
    together = played()
    left = together.branch()
    correct(together, CHAIR, attendance("BBB"))
    assert marks(together) == lost("attendance", "DDD", "EEE")
    left.accepts(AT, CHAIR, attendance("BBB"))
    assert marks(left) == set()
    path = f"{YEAR}/van-ban/bien-ban-hoi-nghi/{CONFERENCE}"
    (tmp_path / "corrected").mkdir()
    [minutes] = await fetch(left, tmp_path, path)
    assert "Đại diện 5/5 đơn vị" in minutes
    assert "BBB rời hội nghị" in minutes
    [minutes] = await fetch(together, tmp_path / "corrected", path)
    assert "được ghi sau khi biểu quyết; đã có 5 đơn vị biểu quyết" in minutes


def test_a_concluded_pledge_is_marked_while_a_signature_is_missing():
    together = short_year.initial_cluster(CODES, CODES[:2], Deadlines())
    together.accepts(AT, CHAIR, p.PledgeDraftedV3(version=1, theme="Đoàn kết", text="Nội dung"))
    signed = {unit: p.PledgeSigned(unit=unit, version=1, signer_role="Giám đốc") for unit in CODES}
    for unit, signature in signed.items():
        together.accepts(AT, f"/units/{unit}", signature)
    together.accepts(AT, CHAIR, p.PledgeSent(version=1, document=FILE))
    removal = p.PledgeEventWithdrawn(
        event="pledge-signed", item={"unit": "EEE"}, reason="Nhập nhầm"
    )
    together.accepts(AT, "/units/EEE", removal)
    assert marks(together) == {("pledge", None, "signature")}
    together.accepts(AT, "/units/EEE", signed["EEE"])
    assert marks(together) == set()


@pytest.mark.parametrize(("judge", "quoted"), [(4, "21/03/2020"), (5, "10/03/2020")])
def test_a_finding_quotes_the_corrected_date_of_a_registration(judge, quoted):
    together = played(judge=judge)
    rulebook = together.told(u.RulebookAdopted)[0]
    required = rulebook.requirements.model_copy(update={"registration": True})
    correct(together, CHAIR, rulebook.model_copy(update={"requirements": required}))
    restated = together.event(u.ParticipationRegistered)._replace(
        correction="Nhập nhầm", onbehalfof="EEE", stated=date(2020, 3, 10), hash="b" * 43
    )
    together.stories["ballots"].fold.apply(restated)
    together.settle(AT)
    rows = together.told(b.EligibilityDetermined)[-1].rows
    assert [row.findings[0].fact for row in rows if row.unit == "EEE"] == [f"đăng ký ngày {quoted}"]


@pytest.mark.parametrize(("yes", "expected"), [(3, lost("quota")), (2, set())])
def test_more_places_mark_a_vote_only_if_another_unit_would_win(yes, expected):
    together = played(yes=(0, 0, 1, yes, 5), places=1)
    correct_voting(together, {"places": 2})
    assert marks(together) == expected
    assert figures(together, "places") == (1 if expected else 2,)


@pytest.mark.parametrize("judge", [4, 5])
@pytest.mark.parametrize(("unit", "expected"), [("AAA", set()), ("EEE", lost("ranking", "EEE"))])
def test_a_new_ranking_marks_a_vote_only_if_it_breaks_its_tie_differently(judge, unit, expected):
    together = played(yes=(0, 0, 1, 5, 5), places=1, judge=judge)
    deduction = s.PointsDeducted(
        unit=unit, deduction="d", points=Decimal(2), reason="Số liệu sai", basis="KL 1"
    )
    together.accepts(AT, MINISTRY, deduction)
    assert len(together.told(u.RankingConsolidated)) == 2
    assert marks(together) == expected


def test_proposals_that_a_new_ranking_keeps_take_its_order():
    together = played(yes=(0, 0, 1, 5, 5))
    deduction = s.PointsDeducted(
        unit="EEE", deduction="d", points=Decimal(9), reason="Số liệu sai", basis="KL 1"
    )
    together.accepts(AT, MINISTRY, deduction)
    assert marks(together) == set()
    with read_models(together) as read:
        rows = {row["unit"]: (row["order"], row["against_ranking"]) for row in read.rows(proposals)}
    assert rows == {"DDD": (1, False), "EEE": (2, True)}


def prompts(together, is_closed):
    """Return whether the ballots service, which does not watch closed years, was given a reason to look."""
    last = [event.data for event in together.events if event.subject == CYCLE][-4:]
    return not is_closed or any(isinstance(data, u.RankingRechecked) for data in last)


@pytest.mark.parametrize("is_closed", [False, True])
@pytest.mark.parametrize("what", ["multiple", "salary"])
def test_an_award_is_marked_while_the_rules_give_another_amount(what, is_closed):
    together = awarded()
    if is_closed:
        together.accepts(AT, MINISTRY, u.CycleClosed())
    reward = award().reward
    if what == "salary":
        correct(together, MINISTRY, SALARY.model_copy(update={"amount": 2 * SALARY.amount}))
    else:
        title = next(one for one in year.regulation().titles if one.code == "co-bo")
        correct_title(together, multiple=2 * title.multiple)
    assert marks(together) == {("award", "DDD", "reward")}
    assert prompts(together, is_closed)
    correct(together, MINISTRY, award(reward=2 * reward))
    assert marks(together) == set()


def test_a_salary_from_a_later_day_leaves_a_closed_year_alone():
    together = awarded()
    together.accepts(AT, MINISTRY, u.CycleClosed())
    later = SALARY.model_copy(update={"amount": 2_000_000, "valid_from": date(2020, 12, 1)})
    together.accepts(AT, MINISTRY, later)
    assert together.told(u.RankingRechecked) == together.told(b.ResultRechecked) == []


@pytest.mark.parametrize(
    ("first_day", "is_read"),
    [(date(2019, 7, 1), False), (date(2022, 12, 31), True), (date(2023, 1, 1), False)],
)
def test_a_salary_reads_only_the_closed_years_whose_awards_it_can_price(first_day, is_read):
    together = awarded()
    together.accepts(AT, MINISTRY, u.CycleClosed())
    fold = together.stories["units"].fold
    salary = SALARY.model_copy(update={"amount": 2_000_000, "valid_from": first_day})
    read = set()
    event = together.stories["units"].event(AT, MINISTRY, salary)
    assert isinstance(fold.judge.judge(event, fold.view(read), event.rx), Recorded)
    assert (CYCLE in read) == is_read


@pytest.mark.parametrize("is_closed", [False, True])
@pytest.mark.parametrize(
    ("last_day", "is_marked"), [(date(2020, 12, 30), True), (date(2021, 6, 30), False)]
)
def test_an_election_is_marked_if_its_winner_leaves_before_the_term(last_day, is_marked, is_closed):
    together = played(about="chair", places=1)
    if is_closed:
        together.accepts(AT, MINISTRY, u.CycleClosed())
    left = u.MembershipEnded(cluster=CLUSTER, unit="EEE", last_day=last_day, basis="QĐ 5")
    together.accepts(AT, MINISTRY, left)
    assert marks(together) == (lost("membership") if is_marked else set())
    assert not is_marked or prompts(together, is_closed)
    withdraw(together, left)
    assert marks(together) == set()


def test_an_election_is_marked_while_the_rulebook_has_no_such_question():
    together = played(about="chair", places=1)
    correct_voting(together, {"about": "deputy"})
    assert marks(together) == lost("rules")


def test_an_agreement_is_marked_while_its_title_needs_a_vote():
    together = played(about="chair", places=1)

    def organised(*titles):
        organisation = Organisation(by_consent=titles)
        return u.ClusterOrganised(cluster=CLUSTER, year=2020, organisation=organisation, basis="QĐ")

    together.accepts(MET, MINISTRY, organised("co-bo"))
    agreed = b.TitleAgreed(
        ballot="thong-nhat", conference=CONFERENCE, title="co-bo", units=("EEE",)
    )
    together.accepts(MET, CHAIR, agreed)
    correct(together, MINISTRY, organised())
    assert marks(together) == {("proposal", "EEE", "rules")}
    correct(together, MINISTRY, organised("co-bo"))
    assert marks(together) == set()


@pytest.mark.parametrize("judge", [1, 2, 3, 4])
def test_activation_alone_marks_nothing(judge):
    together = played(judge=judge)
    activate(together, 5, AT)
    assert together.told(b.ResultRechecked) == []


@pytest.mark.parametrize("judge", [3, 4])
def test_activation_marks_what_changed_under_earlier_rules(judge):
    together = played(judge=judge)
    correct_title(together, quota=1)
    activate(together, 5, "2020-12-02 08:00")
    assert marks(together) == lost("quota", "DDD")


def test_the_query_lists_what_judge_4_cannot_mark():
    together = played(judge=4)

    def differing():
        found = results_that_differ(OpaqueState(together.stories["ballots"].fold), CYCLE, local(AT))
        return {(one.kind, one.unit, one.cause, one.needs_activation) for one in found}

    assert differing() == set()
    correct_voting(together, threshold(2, 5))
    assert differing() == {("ballot", None, None, True)}
    correct_voting(together, threshold(2, 3))
    assert differing() == {(*mark, True) for mark in lost("rules", "DDD")}
    assert together.told(b.ResultRechecked) == []


@pytest.mark.parametrize(("judge", "version"), [(4, 2), (5, 1)])
def test_closing_again_keeps_a_ranking_of_version_3_with_the_same_figures(judge, version):
    together = played(judge=3)
    since = date(2020, 2, 1)
    withdraw(together, u.ScoringClosed())
    together.accepts(AT, MINISTRY, year.unit("FFF", "FFF", since))
    joined = u.MembershipStarted(cluster=CLUSTER, unit="FFF", valid_from=since, basis="QĐ 1")
    together.accepts(AT, MINISTRY, joined)
    together.accepts(AT, CHAIR, u.ScoringClosed())
    first = together.told(u.RankingConsolidated)[-1].version
    later = "2020-12-02 08:00"
    for step in range(4, judge + 1):
        activate(together, step, later)
    reopening = u.CycleEventWithdrawn(event=u.ScoringClosed.word(), reason="Sửa hạn")
    together.accepts(later, MINISTRY, reopening)
    together.accepts(later, CHAIR, u.ScoringClosed())
    assert together.told(u.RankingConsolidated)[-1].version == first + version - 1
    assert together.told(u.RankingRechecked) == []


@pytest.mark.parametrize(("judge", "version"), [(4, 2), (5, 1)])
def test_closing_again_keeps_a_ranking_that_leaves_nobody_out(judge, version):
    together = played(judge=judge)
    withdraw(together, u.ScoringClosed())
    together.accepts(AT, CHAIR, u.ScoringClosed())
    assert together.told(u.RankingConsolidated)[-1].version == version


@pytest.mark.parametrize(("judge", "is_refused"), [(4, False), (5, True)])
def test_agreed_scores_cannot_be_ended_while_they_rank(judge, is_refused):
    together = played(judge=judge)
    rules = upcast(year.regulation(deadlines=Deadlines()))
    correct(together, MINISTRY, rules.model_copy(update={"agreed_scores": True}))
    withdraw(together, u.ScoringClosed())
    agreed = s.ScoresAgreed(unit="AAA", scores=(s.AgreedScore(criterion="A", points=Decimal(9)),))
    together.accepts(AT, CHAIR, agreed)
    judgement = together.publish_event(AT, MINISTRY, rules, correction="Nhập nhầm")
    assert isinstance(judgement, Refused) is is_refused
    withdraw(together, agreed)
    correct(together, MINISTRY, rules)


async def test_pages_and_papers_give_the_cause_and_the_next_step(tmp_path):
    together = played()
    correct(together, CHAIR, attendance("BBB"))
    papers = (f"bien-ban-hoi-nghi/{CONFERENCE}", "bien-ban-kiem-phieu/vong-1", "to-trinh/ca-nam")
    paths = (YEAR, *(f"{YEAR}/van-ban/{paper}" for paper in papers))
    for path, text in zip(paths, await fetch(together, tmp_path, *paths), strict=True):
        assert "danh sách dự họp không còn khớp" in text, path
        assert "cơ quan chủ trì hủy kết quả bình xét" in text, path


@pytest.mark.parametrize(("yes", "expected"), [(3, set()), (5, lost("reopened", "EEE"))])
def test_reopened_scoring_marks_a_vote_only_if_the_ranking_broke_its_tie(yes, expected):
    together = played(yes=(0, 0, 1, yes, 5), places=1)
    withdraw(together, u.ScoringClosed())
    assert marks(together) == {("ranking", None, "reopened")} | expected


def test_a_loser_that_proves_ineligible_marks_nothing():
    together = played()
    rulebook = together.told(u.RulebookAdopted)[0]
    strict = rulebook.requirements.model_copy(update={"minimum_total": Decimal(18)})
    correct(together, CHAIR, rulebook.model_copy(update={"requirements": strict}))
    rows = together.told(b.EligibilityDetermined)[-1].rows
    assert {row.unit for row in rows if row.eligible} == {"DDD", "EEE"}
    assert marks(together) == set()


async def test_the_total_shows_a_marked_award_apart(tmp_path):
    together = awarded()
    together.accepts(MET, MINISTRY, award("EEE"))
    correct_voting(together, threshold(2, 3))
    [page] = await fetch(together, tmp_path, f"{YEAR}/khen-thuong")
    total, marked = (f"{n * award().reward:,}".replace(",", ".") for n in (2, 1))
    assert f"Tổng tiền thưởng: {total}" in page
    assert f"thuộc quyết định cần xem lại: {marked}" in page


def test_an_election_in_a_year_closed_without_a_ranking_is_compared_on_reopening():
    together = short_year.initial_cluster(CODES, CODES[:2], Deadlines())
    model = played(about="chair", places=1)
    for event in model.events:
        is_vote = event.type.startswith("thidua.ballots.") and event.source.startswith("/units/")
        is_needed = is_vote or event.data.word() == u.RulebookAdopted.word()
        if is_needed and not isinstance(event.data, b.ScoresAccepted):
            together.accepts(event.rx, event.source, event.data)
    together.settle(MET)
    together.accepts(AT, MINISTRY, u.CycleClosed())
    left = u.MembershipEnded(cluster=CLUSTER, unit="EEE", last_day=date(2020, 12, 30), basis="QĐ 5")
    together.accepts(AT, MINISTRY, left)
    assert marks(together) == set()
    withdraw(together, u.CycleClosed())
    assert marks(together) == lost("membership")
