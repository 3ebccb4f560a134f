"""A published result is current or visibly outdated, on pages, in JSON and in documents."""

from datetime import date
from decimal import Decimal
from functools import cache

import pytest

from services.reporting.read_models.classes import read_performance_classes
from services.reporting.read_models.scoring.ranking import find_ranking, rulebook_of_ranking
from tests.ballots.remedies.stories import read_models
from tests.portal.support.story_pages import fetch
from tests.rules import short_year
from tests.rules.outdated import AT, CHAIR, PROVINCE, YEAR, correct, marks, withdraw
from tests.rules.short_year import CODES, NUMBERS
from tests.units import year_2020 as year
from tests.units.scenarios import activated
from tests.units.year_2020 import CLUSTER, CYCLE, MINISTRY
from thidua.contracts import ballots as b
from thidua.contracts import classes as c
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.rulebook import Deadlines, TieRule

LEFT_IN_JUNE = u.MembershipEnded(
    cluster=CLUSTER, unit="DDD", last_day=date(2020, 6, 30), basis="QĐ 5"
)
DISSOLVED_IN_JUNE = u.UnitDissolved(unit="EEE", on=date(2020, 6, 30), basis="NQ 1")
DEDUCTION = s.PointsDeducted(
    unit="EEE", deduction="d", points=Decimal(9), reason="Số liệu sai", basis="KL 1"
)


@cache
def _approved():
    together, at = short_year.initial_cluster(CODES[:4], CODES[:2], Deadlines()), "2020-01-04 08:00"
    since = date(2009, 2, 13)
    together.accepts(at, MINISTRY, u.AuthorityEstablished(authority="TINH", name_vi="Tỉnh"))
    together.accepts(at, PROVINCE, year.unit("EEE", "EEE", since), "TINH")
    together.accepts(
        at, PROVINCE, u.UnitShared(unit="EEE", authority=year.AUTHORITY, basis="QĐ 1"), "TINH"
    )
    together.accepts(
        at,
        MINISTRY,
        u.MembershipStarted(cluster=CLUSTER, unit="EEE", valid_from=since, basis="QĐ 1"),
    )
    facts = short_year.Facts(
        about="co-bo", form="agree", places=2, rounds=1, ties=(TieRule(by="conference"),),
        points=tuple((5 + n, 10) for n in NUMBERS), reported=(0,) * 5, nominees=(3, 4),
        votes=((frozenset({3, 4}),) * 5,), chosen=(),
    )  # fmt: skip
    short_year.played(facts, short_year.IrrelevantInputs(CODES, tuple(NUMBERS)), together)
    together.accepts(
        "2020-11-21 12:00", CHAIR, b.RankingApproved(conference=short_year.CONFERENCE, ranking=1)
    )
    return together


@pytest.fixture
def together():
    """Return a year whose approved ranking is EEE 19, DDD 18, … AAA 15. The first two are proposed; EEE belongs to a province."""
    return _approved().branch()


def everything(cause):
    proposals = {("proposal", "DDD", cause), ("proposal", "EEE", cause)}
    return proposals | {(kind, None, cause) for kind in ("ranking", "ballot", "approval")}


@pytest.mark.parametrize("is_closed", [False, True])
def test_a_backdated_departure_marks_the_results_until_it_is_withdrawn(together, is_closed):
    if is_closed:
        together.accepts(AT, MINISTRY, u.CycleClosed())
    assert marks(together) == set()
    together.accepts(AT, MINISTRY, LEFT_IN_JUNE)
    assert marks(together) == everything("facts")
    assert together.told(u.RankingRechecked)[0].units == CODES[:4]
    withdraw(together, LEFT_IN_JUNE)
    assert marks(together) == set()


@pytest.mark.parametrize("is_closed", [False, True])
def test_another_authoritys_correction_of_a_shared_unit_marks_the_ranking(together, is_closed):
    if is_closed:
        together.accepts(AT, MINISTRY, u.CycleClosed())
    together.accepts(
        AT, PROVINCE, DISSOLVED_IN_JUNE.model_copy(update={"on": date(2021, 1, 1)}), "TINH"
    )
    assert marks(together) == set()
    correct(together, PROVINCE, DISSOLVED_IN_JUNE, "TINH")
    assert marks(together) == everything("facts")


@pytest.mark.parametrize("is_closed", [False, True])
@pytest.mark.parametrize(("judge", "is_marked"), [(3, False), (4, True)])
def test_a_former_member_that_the_ranking_should_have_listed_marks_it(
    together, judge, is_marked, is_closed
):
    together.add_unvalidated(AT, MINISTRY, activated(judge))
    withdraw(together, u.ScoringClosed())
    together.accepts(AT, CHAIR, u.ScoringClosed())
    later, since = "2020-12-02 08:00", date(2020, 2, 1)
    if judge == 3:
        together.accepts(later, MINISTRY, activated(4))
    if is_closed:
        together.accepts(later, MINISTRY, u.CycleClosed())
    for data in (
        year.unit("FFF", "FFF", since),
        u.MembershipStarted(cluster=CLUSTER, unit="FFF", valid_from=since, basis="QĐ 1"),
        LEFT_IN_JUNE.model_copy(update={"unit": "FFF"}),
    ):
        together.accepts(later, MINISTRY, data)
    assert (("ranking", None, "facts") in marks(together)) is is_marked


def test_a_change_that_leaves_the_ranking_as_it_is_marks_nothing(together):
    together.accepts(AT, MINISTRY, LEFT_IN_JUNE.model_copy(update={"last_day": date(2020, 12, 31)}))
    assert together.told(u.RankingRechecked) == []


def test_a_change_made_under_judge_3_is_marked_when_version_4_is_activated(together):
    together.add_unvalidated(AT, MINISTRY, activated(3))
    together.accepts(AT, MINISTRY, LEFT_IN_JUNE)
    assert together.told(u.RankingRechecked) == []
    together.accepts(AT, MINISTRY, activated(4))
    assert marks(together) == everything("facts")


def test_reopening_marks_the_ranking_and_closing_again_only_what_rested_on_it(together):
    together.accepts(AT, MINISTRY, LEFT_IN_JUNE)
    withdraw(together, u.ScoringClosed())
    assert marks(together) == everything("reopened")
    together.accepts(AT, CHAIR, u.ScoringClosed())
    # DDD's vote was counted, although it had left.
    assert marks(together) == {
        ("approval", None, "ranking"),
        ("ballot", None, "membership"),
        ("proposal", "DDD", "eligibility"),
        ("proposal", "EEE", "membership"),
    }


def test_a_proposal_is_marked_while_its_unit_is_not_eligible(together):
    rules = together.told(u.RulebookAdopted)[-1]
    strict = rules.requirements.model_copy(update={"minimum_total": Decimal(19)})
    together.accepts(AT, CHAIR, rules.model_copy(update={"version": 2, "requirements": strict}))
    assert marks(together) == {("proposal", "DDD", "eligibility")}
    together.accepts(AT, CHAIR, rules.model_copy(update={"version": 3}))
    assert marks(together) == set()


def test_a_lowered_quota_marks_the_proposal_that_loses_its_place(together):
    together.accepts(AT, MINISTRY, b.QuotaSet(title="co-bo", quota=2, basis="QĐ 7"))
    assert marks(together) == set()
    together.accepts(AT, MINISTRY, b.QuotaSet(title="co-bo", quota=1, basis="QĐ 8"))
    assert marks(together) == {("ballot", None, "quota"), ("proposal", "DDD", "quota")}
    together.accepts(AT, MINISTRY, b.AwardRefused(unit="EEE", title="co-bo", reason="Hết chỉ tiêu"))
    assert marks(together) == set()


async def test_every_page_and_document_with_the_ranking_shows_its_mark(together, tmp_path):
    together.accepts(AT, MINISTRY, LEFT_IN_JUNE)
    documents = (
        "xep-hang/ca-nam",
        "to-trinh/ca-nam",
        "bao-cao-tong-ket/ca-nam",
        "bao-cao-thanh-tich/EEE",
        "bien-ban-kiem-phieu/vong-1",
    )
    paths = (
        YEAR,
        f"{YEAR}/xep-hang",
        f"{YEAR}/don-vi/EEE",
        *(f"{YEAR}/van-ban/{name}" for name in documents),
    )
    ranking, *texts = await fetch(together, tmp_path, f"/v1/cycles/{CYCLE}/ranking", *paths)
    assert (ranking["outdated"], ranking["outdated_units"]) == (True, list(CODES[:4]))
    for path, text in zip(paths, texts, strict=True):
        assert "số liệu làm căn cứ xếp hạng đã thay đổi" in text, path


async def test_documents_that_print_the_approved_ranking_say_why_it_was_replaced(
    together, tmp_path
):
    together.accepts(AT, MINISTRY, DEDUCTION)
    names = (
        "xep-hang/ca-nam",
        "bao-cao-thanh-tich/EEE",
        "to-trinh/ca-nam",
        "bao-cao-tong-ket/ca-nam",
    )
    current, *older = await fetch(together, tmp_path, *(f"{YEAR}/van-ban/{name}" for name in names))
    assert "CẦN XEM LẠI" not in current
    for text in older:
        assert "CẦN XEM LẠI: bảng xếp hạng đã có bản mới (lý do: Số liệu sai)" in text
        assert "Thông qua bảng xếp hạng mới" in text
        assert "Đề nghị tặng" not in text.partition("CẦN XEM LẠI")[2].partition("Thông qua bảng")[0]


async def test_a_member_that_is_not_ranked_is_shown_with_the_reason(together, tmp_path):
    together.accepts(AT, MINISTRY, LEFT_IN_JUNE)
    withdraw(together, u.ScoringClosed())
    together.accepts(AT, CHAIR, u.ScoringClosed())
    paths = (f"/v1/cycles/{CYCLE}/ranking", f"{YEAR}/xep-hang", f"{YEAR}/van-ban/xep-hang/ca-nam")
    ranking, page, paper = await fetch(together, tmp_path, *paths)
    assert ranking["left_out_reasons"] == {"DDD": "left"}
    assert "DDD (không còn là thành viên trước khi được chấm đủ điểm)" in page
    # These entries name a judge version before 11, whose papers keep their wording.
    assert "DDD (không còn là thành viên trước khi được chấm điểm)" in paper


def test_an_older_ranking_keeps_the_table_classes_and_reasons_of_its_time(together):
    def classes(least):
        return c.ClassesAdopted(
            basis="QC 1", classes=(c.UnitClass(name_vi="Tốt", least=Decimal(least)),)
        )

    rules = together.told(u.RulebookAdopted)[-1]
    first, *others = rules.scoring.criteria
    larger = (first.model_copy(update={"maximum": Decimal(20)}), *others)
    table = type(rules.scoring)(total=Decimal(30), step=Decimal(1), criteria=larger)
    together.accepts(AT, CHAIR, classes(19))
    withdraw(together, u.ScoringClosed())
    correct(together, CHAIR, classes(18))
    correct(
        together,
        CHAIR,
        rules.model_copy(update={"scoring": table}),
    )
    together.accepts(AT, MINISTRY, DEDUCTION)
    together.accepts(AT, CHAIR, u.ScoringClosed())

    with read_models(together) as read:
        shown = [
            (
                rulebook_of_ranking(read, ranking).rules.scoring.total,
                [one.unit for one in read_performance_classes(read, CYCLE, ranking.version).units],
                sum(len(row.reasons) for row in ranking.rows),
            )
            for ranking in (find_ranking(read, CYCLE, 1), find_ranking(read, CYCLE, 2))
        ]
    assert shown == [(20, ["EEE"], 0), (30, ["DDD"], 1)]
