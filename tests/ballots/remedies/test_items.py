"""A withdrawn item leaves no trace in the judge's answers or the read models, and a corrected one replaces the original."""

from dataclasses import asdict, is_dataclass
from datetime import date

import pytest

from services.reporting.read_models.awards.award_queries import read_awards
from services.reporting.read_models.commendations import list_commendations
from services.reporting.read_models.conference.conferences import cluster_report, list_conferences
from services.reporting.read_models.dossier_queries import list_dossiers
from services.reporting.read_models.officers.seats import read_officers
from services.reporting.read_models.voting.ballot_queries import ballot_details, list_nominations
from tests.ballots import conference_2020 as conf
from tests.ballots import year_2020 as year
from tests.ballots.commendation_events import DECIDED, RESCUE, TURNED_DOWN
from tests.ballots.conference_2020 import CONFERENCE, OF_BOARD
from tests.ballots.remedies.stories import (
    CYCLE,
    LATER,
    MORNING,
    REASON,
    answer,
    publish,
    read_models,
    withdraw,
)
from tests.ballots.year_2020 import CHAIR, MINISTRY, UNITS, accept
from tests.support.story import local
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts import units as u
from thidua.contracts import upcast
from thidua.contracts.remedies import REMEDIES, Remedy
from thidua.refusals import Code

pytestmark = pytest.mark.slow

LCA, HEAD, COUNTER = "/units/LCA", OF_BOARD["truong-ban"], OF_BOARD["uy-vien-1"]
DAY, DECISION_DAY = date(2020, 12, 4), date(2021, 2, 5)
PRESENT = tuple(unit for unit in UNITS if unit != "HGI")
PAPER, SEALED, OPENED = (
    conf.ballot("co-bo", "LCA"),
    b.BoxSealed(ballot="co-bo"),
    b.BoxOpened(ballot="co-bo"),
)
COUNT = conf.count("co-bo", {"LCA": 7})
SECOND_COUNT = conf.count("co-bo", {"LCA": 7}, 2, "uy-vien-2")
BOXED = ((CHAIR, PAPER), (HEAD, conf.slips("co-bo")), (HEAD, SEALED), (HEAD, OPENED))
SENT = (LCA, year.submitted("LCA"))
RECEIVED = (MINISTRY, year.received("LCA", DAY, DAY))
RETURNED = (MINISTRY, year.returned("LCA"))
COMPLETED = (LCA, year.completed("LCA"))
AWARD = (MINISTRY, upcast(year.award("LCA", "co-bo")))
ENDING = {"unit": "LCA", "decision": "QĐ 7", "decided_on": DECISION_DAY, "reason": "Khai sai"}
REVOKED = b.AwardRevoked(award="co-bo", **ENDING)
DOWNGRADED = b.AwardDowngraded(award="co-bo", to="bang-khen-bo", reward=2_980_000, **ENDING)
OFFICER = {"office": "chair", "unit": "LCH", "decided_on": DAY}
OTHER_FILE = (b.Document(kind="to-trinh", name="Tờ trình số 2", sha256="1" * 64),)


def after(start, at, *steps):
    def build():
        story = start()
        story.given(at, MINISTRY, u.ClockAdvanced(to=local(at)))
        for source, data in steps:
            accept(story, at, data, source)
        return story

    return build


def meeting(*steps):
    return after(conf.ready, MORNING, *steps)


def filing(*steps):
    return after(year.proposed, "2020-12-04 09:00", *steps)


def deciding(*steps):
    return after(year.voted, LATER, *steps)


def without_officers():
    story = year.initial_story()
    assert answer(withdraw(story, CARRIED)) == "recorded"
    return story


def with_elected_chair():
    story = without_officers()
    story.given(
        MORNING,
        "/services/ballots",
        b.ChairElected(unit="LCH", for_year=2020, ballot="bau", votes=7),
    )
    return story


CARRIED = b.OfficerCarriedOver(
    office="chair", unit="LCH", elected_on=date(2019, 11, 22), basis="QĐ 2"
)
ELECTED = after(with_elected_chair, LATER)
ITEMS = [
    (without_officers, MINISTRY, CARRIED, {"basis": "QĐ 3"}),
    (ELECTED, MINISTRY, b.OfficerRecognised(decision="QĐ 4", **OFFICER), {"decision": "QĐ 5"}),
    (ELECTED, MINISTRY, b.RecognitionRefused(reason="Khai sai", **OFFICER), {"reason": "Lý do khác"}),
    (ELECTED, MINISTRY, b.OfficerTermEnded(office="chair", unit="LCH", ended_on=date(2020, 11, 21), decision="QĐ 6", reason="Xin thôi"), {"decision": "QĐ 7"}),
    (conf.ranked, CHAIR, b.ConferenceConvened(conference="hop", starts=local(MORNING), place="Sa Pa"), {"place": "Lai Châu"}),
    (conf.convened, CHAIR, b.ConferenceOpened(conference=CONFERENCE), None),
    (meeting(), CHAIR, b.ConferenceAdjourned(conference=CONFERENCE, reason="Mất điện"), {"reason": "Mưa bão"}),
    (meeting(), CHAIR, conf.attendance(PRESENT), {"present": UNITS, "absent": ()}),
    (conf.attended, CHAIR, conf.elected_board(), {"members": conf.BOARD[::-1]}),
    (conf.attended, CHAIR, b.ScoresAccepted(conference=CONFERENCE, ranking=1), None),
    (meeting(), CHAIR, b.RankingApproved(conference=CONFERENCE, ranking=1), None),
    (meeting(), CHAIR, b.MinutesIssued(conference=CONFERENCE, document="0" * 64), {"document": "1" * 64}),
    (meeting(), CHAIR, b.ConferenceClosed(conference=CONFERENCE), None),
    (meeting(), LCA, b.NominationSubmitted(about="co-bo", nominee="LSN"), {"reason": "Dẫn đầu"}),
    (meeting((CHAIR, conf.call("co-bo"))), CHAIR, b.BallotExtended(ballot="co-bo", closes=local("2020-11-29 12:00"), reason="Chờ thêm"), {"closes": local("2020-11-21 12:00")}),
    (meeting((CHAIR, conf.attendance(PRESENT)), (CHAIR, PAPER)), CHAIR, conf.opinion("co-bo", "HGI"), {"marks": {"LCA": "yes"}}),
    (meeting(*BOXED[:1]), HEAD, conf.slips("co-bo"), {"prepared": 9, "unused": 2}),
    (meeting(*BOXED[:2]), HEAD, SEALED, None),
    (meeting(*BOXED[:3]), HEAD, OPENED, None),
    (meeting(*BOXED, (COUNTER, COUNT), (OF_BOARD["uy-vien-2"], SECOND_COUNT)), HEAD, conf.signature("co-bo", "truong-ban"), None),
    (meeting(*BOXED, (COUNTER, COUNT)), HEAD, b.CountDisputed(ballot="co-bo", count=1, member="truong-ban", reason="Khai sai"), {"reason": "Thiếu"}),
    (filing(), CHAIR, b.ClusterReportSubmitted(ranking=1, document="0" * 64), {"document": "1" * 64}),
    (filing(), MINISTRY, b.QuotaSet(title="co-bo", quota=30, basis="CV 1"), {"quota": 3}),
    (filing(), LCA, b.StateTitleProposed(unit="LCA", title="ctdcp", basis="TTr 1"), {"basis": "TTr 2"}),
    (filing(), *SENT, {"documents": OTHER_FILE}),
    (filing(SENT), *RECEIVED, {"postmark": date(2020, 12, 1)}),
    (filing(SENT, RECEIVED), *RETURNED, {"missing": ("Báo cáo",)}),
    (filing(SENT, RECEIVED, RETURNED), *COMPLETED, {"documents": OTHER_FILE}),
    (filing(SENT, RECEIVED, RETURNED, COMPLETED), MINISTRY, b.DossierAppraised(unit="LCA", result="not-qualified", reason="Thiếu"), {"result": "qualified", "reason": None}),
    (deciding(), MINISTRY, year.council("co-bo", {"LCA": 1}), {"votes": {"LCA": 19}}),
    (deciding(), *AWARD, {"decision": "QĐ 510"}),
    (deciding(), MINISTRY, b.AwardRefused(unit="LCA", title="co-bo", reason="Khai sai"), {"reason": "Lý do khác"}),
    (deciding(AWARD), MINISTRY, REVOKED, {"decision": "QĐ 8"}),
    (deciding(AWARD), MINISTRY, DOWNGRADED, {"decision": "QĐ 8"}),
    (deciding(AWARD, (MINISTRY, year.award("LCH", "co-bo"))), MINISTRY, b.ResultNotified(units=("LCH",), notified_on=DECISION_DAY), {"units": ("LCA",)}),
    (filing(), LCA, RESCUE, {"name_vi": "Đội cứu hộ Bát Xát"}),
    (filing((LCA, RESCUE)), MINISTRY, DECIDED, {"decision": "QĐ 2312"}),
    (filing((LCA, RESCUE)), MINISTRY, TURNED_DOWN, {"reason": "Lý do khác"}),
    (deciding((MINISTRY, year.award("LCH", "co-bo"))), MINISTRY, year.council("co-bo", {"LCH": 15}), {"votes": {"LCH": 16}}),
    (after(filing((LCA, RESCUE), (MINISTRY, DECIDED)), LATER), MINISTRY, c.CommendationRevoked(commendation="kt-lca-1", **ENDING), {"decision": "QĐ 8"}),
]  # fmt: skip
LOG_FIELDS = {
    "hash",
    "position",
    "last_at",
    "decision_position",
    "ended_position",
    "ended_at",
    "times",
}


def plain(value):
    """Return *value* as plain data, without the fields that depend on the number of log entries."""
    if is_dataclass(value):
        value = asdict(value)
    if isinstance(value, dict):
        return {name: plain(item) for name, item in value.items() if name not in LOG_FIELDS}
    return [plain(item) for item in value] if isinstance(value, list) else value


def shown(story):
    queries = (
        read_awards,
        list_nominations,
        list_commendations,
        list_conferences,
        cluster_report,
        list_dossiers,
        read_officers,
    )
    with read_models(story) as read:
        return plain(
            [*(query(read, CYCLE) for query in queries), ballot_details(read, CYCLE, "co-bo")]
        )


def cases(wanted):
    return [
        pytest.param(*item, id=item[2].word()) for item in ITEMS if wanted(REMEDIES[type(item[2])])
    ]


@pytest.mark.parametrize(
    ("start", "source", "data", "right"), cases(lambda remedy: remedy.withdrawn_by)
)
def test_a_withdrawn_item_is_gone_and_can_be_published_again(start, source, data, right):
    story = start()
    before = shown(story)
    assert answer(publish(story, data, source)) == "recorded"
    assert answer(withdraw(story, data, "/units/LSN")) == "ROLE_REQUIRED"
    assert answer(withdraw(story, data, source)) == "recorded"
    assert shown(story) == before
    assert answer(publish(story, data, source)) == "recorded"


@pytest.mark.parametrize(
    ("start", "source", "data", "right"), cases(lambda remedy: remedy.correctable)
)
def test_a_corrected_item_reads_as_if_it_had_been_right(start, source, data, right):
    corrected, clean, right_data = start(), start(), data.model_copy(update=right)
    assert answer(publish(clean, right_data, source)) == "recorded"
    assert answer(publish(corrected, data, source)) == "recorded"
    assert answer(publish(corrected, right_data, source, REASON)) == "recorded"
    assert shown(corrected) == shown(clean)
    assert corrected.state.ballots == clean.state.ballots
    for name in ("dossiers", "council", "awards", "quotas", "commendations", "notices"):
        assert getattr(corrected.state.decisions, name) == getattr(clean.state.decisions, name)


def test_every_correctable_or_withdrawable_type_has_an_example():
    annulled = {b.BallotOpened, b.TieDecided, b.TitleAgreed, b.CountRecorded, b.VoteRecorded}
    remediable = {
        kind
        for kind, remedy in REMEDIES.items()
        if kind.TYPE.startswith("thidua.ballots.")
        and isinstance(remedy, Remedy)
        and (remedy.correctable or remedy.withdrawn_by)
    }
    assert {type(item[2]) for item in ITEMS} | annulled == remediable


def test_an_item_that_was_never_published_is_neither_corrected_nor_withdrawn():
    story = deciding()()
    assert answer(publish(story, AWARD[1], correction=REASON)) == "ITEM_UNKNOWN"
    assert answer(withdraw(story, AWARD[1])) == "ITEM_UNKNOWN"


@pytest.mark.parametrize(
    ("start", "source", "data", "needed"),
    [
        (meeting(), CHAIR, b.ConferenceOpened(conference=CONFERENCE), "its publisher withdraws counting-board-elected"),
        (meeting(*BOXED, (COUNTER, COUNT)), HEAD, conf.slips("co-bo"), "its publisher withdraws count-recorded"),
        (meeting(*BOXED, (COUNTER, COUNT)), HEAD, OPENED, "the authority withdraws ballot-opened"),
        (filing(SENT, RECEIVED), *SENT, "the authority withdraws dossier-received"),
        (deciding(AWARD), MINISTRY, year.council("co-bo", {}), "the authority withdraws award-decided"),
        (deciding(AWARD), MINISTRY, b.DossierAppraised(unit="LCA", result="qualified"), "the authority withdraws award-decided"),
        (deciding(AWARD, (MINISTRY, REVOKED)), *AWARD, "the authority withdraws award-revoked"),
    ],
)  # fmt: skip
def test_a_blocked_withdrawal_names_what_must_be_undone_first(start, source, data, needed):
    assert withdraw(start(), data, source).facts["needed"] == needed


def test_a_correction_cannot_take_away_the_basis_of_an_award():
    story = deciding(AWARD)()
    assert (
        answer(publish(story, year.council("co-bo", {"LCA": 2}), correction=REASON))
        == "STATE_FORBIDS"
    )
    late = year.received("LCA", date(2020, 12, 9), date(2020, 12, 9))
    assert answer(publish(story, late, correction=REASON)) == "STATE_FORBIDS"


def test_a_correction_is_not_late_if_the_original_was_on_time():
    report = b.ClusterReportSubmitted(ranking=1, document="0" * 64)
    story = after(filing(SENT, RECEIVED, RETURNED, COMPLETED, (CHAIR, report)), LATER)()
    assert answer(publish(story, report, CHAIR, REASON)) == "recorded"
    assert answer(publish(story, COMPLETED[1], LCA, REASON)) == "recorded"


def test_only_its_counters_withdraw_a_count_and_its_number_is_not_reused():
    story = meeting(*BOXED, (COUNTER, COUNT))()
    assert answer(withdraw(story, COUNT, HEAD)) == "ROLE_REQUIRED"
    assert answer(withdraw(story, COUNT, COUNTER)) == "recorded"
    assert shown(story)[-1]["counts"] == []
    assert answer(publish(story, COUNT, COUNTER)) == "ALREADY_DONE"
    assert (
        answer(publish(story, b.BallotVoided(ballot="co-bo", reason="Làm lại"), CHAIR))
        == "STATE_FORBIDS"
    )


def test_the_chair_cannot_change_an_opinion_that_the_member_published_itself():
    opinion = conf.opinion("co-bo", "HGI")
    story = meeting((CHAIR, conf.attendance(PRESENT)), (CHAIR, PAPER), ("/units/HGI", opinion))()
    assert answer(withdraw(story, opinion, CHAIR)) == "ROLE_REQUIRED"
    assert (
        answer(publish(story, conf.opinion("co-bo", "HGI", "LCA"), CHAIR, REASON))
        == "ROLE_REQUIRED"
    )
    assert answer(withdraw(story, opinion, "/units/HGI")) == "recorded"


def test_a_wrongly_entered_chair_is_replaced():
    story = without_officers()
    assert answer(publish(story, CARRIED.model_copy(update={"unit": "HGI"}))) == "recorded"
    assert (story.state.frame.chair.unit, story.state.frame.deputy.unit) == ("HGI", "LCA")


def test_a_closed_year_allows_only_remedies_for_the_authoritys_decisions():
    story = deciding(AWARD)()
    story.given(LATER, MINISTRY, u.CycleClosed())
    assert answer(withdraw(story, year.council("bang-khen-bo", {}))) == "CYCLE_CLOSED"
    assert answer(withdraw(story, AWARD[1])) == "recorded"


def test_a_vote_is_not_withdrawn_and_a_withdrawal_must_name_its_item():
    story = meeting()()
    assert withdraw(story, conf.cast("co-bo"), LCA).code is Code.REMEDY_UNAVAILABLE
    unnamed = b.BallotEventWithdrawn(event="ballot-opened", reason=REASON)
    assert publish(story, unnamed).code is Code.ITEM_INVALID
    assert withdraw(story, PAPER).code is Code.ITEM_UNKNOWN
