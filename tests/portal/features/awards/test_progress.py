"""Every reader shows the one state of a unit's way to an award, and that state agrees with the judge."""

from contextlib import closing
from datetime import date
from types import SimpleNamespace

import pytest

from services.archive.event_source import EventSource
from services.archive.store import SealedLog
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.authority_work import count_pending_authority_tasks
from services.reporting.read_models.year.cycles import all_cycles
from tests.notifications.service import Service
from tests.portal.features.papers.changed_year import (
    CYCLE,
    PAPERS,
    YEAR,
    event,
    line_of,
    site_before,
    text,
)
from tests.portal.support.open_desk import OpenDesk
from tests.support.story import local
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.recording import RecordingGranted

FLAG = "co-bo"
MERIT = "bang-khen-bo"
DECISION = line_of("award-decided")
RETURN = line_of("dossier-returned")
COMPLETION = line_of("dossier-completed")
APPRAISAL = line_of("dossier-appraised")
BOARD = f"/nam/{CYCLE}"


def act(kind, data, publisher="BVHTTDL", **fields):
    return event(publisher, kind.TYPE.removeprefix("thidua."), data, **fields)


def council(title, votes, **fields):
    data = line_of("council-voted", title=title).data | {"votes": votes, "chair_agrees": []}
    return act(b.CouncilVoted, data, **fields)


def merit_for(unit, **fields):
    return act(b.AwardDecided, line_of("award-decided", unit="SLA").data | {"unit": unit}, **fields)


def withdrawal(kind, publisher="BVHTTDL", **item):
    data = {"event": kind.word(), "item": item, "reason": "Nhập nhầm"}
    return act(b.BallotEventWithdrawn, data, publisher)


def quota(title, places):
    return act(b.QuotaSet, {"title": title, "quota": places, "basis": "Công văn số 9"})


def merger(day):
    data = {"units": ["LSN"], "into": "CBG", "on": day, "basis": "Nghị quyết số 1"}
    return act(u.UnitMerged, data, subject="BVHTTDL")


FLAG_DENIED = council(FLAG, {"LCA": 6})
MERIT_APPROVED = council(MERIT, {"LCA": 19})


async def api(site, name):
    response = await site.visitor().get(f"/v1/cycles/{CYCLE}/{name}")
    return response.raise_for_status().json()["data"]


async def states(site, unit):
    awards = await api(site, "awards")
    return {
        row["award"]: row["progress"]["state"]
        for row in awards["rows"] + awards["approved"]
        if row["unit"] == unit
    }


async def draft(site, code):
    return await text(site, f"{PAPERS}/quyet-dinh/{code}", "//article")


async def owed_dossiers(site):
    steps = (await api(site, "board"))["next"]
    return [(one["units"], one["until"]) for one in steps if one["step"] == "dossier"]


def authority_work(site):
    with read_snapshot(site.engine) as read:
        return count_pending_authority_tasks(read, all_cycles(read))[CYCLE]


def mail_service(site, folder):
    archive = SealedLog(folder / "archive")
    log = SimpleNamespace(source=EventSource(archive, site.engine), archive=archive)
    (folder / "mail").mkdir()
    return closing(Service(log, folder / "mail"))


@pytest.mark.parametrize(
    ("events", "expected"),
    [
        pytest.param([FLAG_DENIED], {FLAG: "rejected"}, id="denied"),
        pytest.param(
            [FLAG_DENIED, MERIT_APPROVED], {FLAG: "rejected", MERIT: "approved"}, id="lesser title"
        ),
        pytest.param(
            [FLAG_DENIED, MERIT_APPROVED, council(MERIT, {"LCA": 9}, correction="Chép nhầm")],
            {FLAG: "rejected"},
            id="corrected vote",
        ),
        pytest.param(
            [FLAG_DENIED, MERIT_APPROVED, withdrawal(b.CouncilVoted, title=MERIT)],
            {FLAG: "rejected"},
            id="withdrawn vote",
        ),
        pytest.param(
            [
                MERIT_APPROVED,
                merit_for("LCA"),
                withdrawal(b.AwardDecidedV2, unit="LCA", award=MERIT),
            ],
            {FLAG: "proposed", MERIT: "approved"},
            id="withdrawn award",
        ),
    ],
)
async def test_a_draft_has_a_lesser_title_only_if_the_judge_accepts_it(tmp_path, events, expected):
    is_drafted = MERIT in expected
    with site_before(tmp_path / "before", DECISION, *events) as site:
        assert await states(site, "LCA") == expected
        paper = await draft(site, MERIT)
    assert ("Lào Cai" in paper) == is_drafted
    assert f"tổng cộng {'14.900.000' if is_drafted else '11.920.000'} đồng" in paper
    decision = merit_for("LCA", expect=None if is_drafted else "DECISION_UNFOUNDED")
    with site_before(tmp_path / "after", DECISION, *events, decision) as site:
        assert ((await states(site, "LCA")).get(MERIT) == "decided") == is_drafted


async def test_a_proposal_that_was_answered_with_another_title_awaits_nothing(tmp_path):
    with site_before(tmp_path, DECISION, FLAG_DENIED, MERIT_APPROVED, merit_for("LCA")) as site:
        assert await states(site, "LCA") == {FLAG: "answered", MERIT: "decided"}
        rows = (await api(site, "awards"))["rows"]
        assert [row["state"] for row in rows if row["unit"] == "LCA"] == ["proposed", "decided"]
        for path in ("/don-vi/LCA", f"{BOARD}/don-vi/LCA"):
            page = await text(site, path)
            assert "Được tặng hình thức khác" in page
            assert "chờ quyết định" not in page
        assert "không qua đề nghị" not in await text(site, f"{BOARD}/khen-thuong")
        notice = await text(site, f"{PAPERS}/thong-bao/ca-nam", "//article")
        answered, _, waiting = notice.partition("Các đề nghị chưa có quyết định")
        assert "Lào Cai" in answered.partition("được tặng hình thức khác")[2]
        assert "Lào Cai" not in waiting
        assert "Lào Cai" not in await draft(site, FLAG)
        assert authority_work(site)["decide"] == 6


async def test_a_unit_that_received_an_excluding_title_is_asked_for_no_dossier(tmp_path):
    sent = line_of("dossier-submitted", unit="LCA")
    data = {"unit": "LCA", "award": MERIT, "decision": "5/QĐ", "decided_on": "2020-11-30"}
    from_file = act(b.AwardDecidedV2, data | {"reward": 2_980_000, "document": "1" * 64})
    with site_before(tmp_path, sent, from_file) as site:
        [(units, _)] = await owed_dossiers(site)
        assert "LCA" not in units
        assert "dossier-submitted" not in await required_tasks(site, "LCA")
        assert "dossier-submitted" in await required_tasks(site, "LCH")


async def required_tasks(site, unit):
    response = await site.visitor().get(f"/v1/units/{unit}/tasks")
    tasks = response.raise_for_status().json()["data"]
    return [task["event"] for task in tasks if task["required"]]


async def test_a_revoked_or_refused_award_is_not_drafted_again(tmp_path):
    ending = {"decision": "7/QĐ", "decided_on": "2021-02-05", "reason": "Khai sai"}
    revoked = act(b.AwardRevoked, {"unit": "SLA", "award": MERIT, **ending})
    refused = act(b.AwardRefused, {"unit": "HGI", "title": MERIT, "reason": "Chưa đủ thành tích"})
    with site_before(tmp_path, DECISION, merit_for("SLA"), revoked, refused) as site:
        paper = await draft(site, f"{MERIT}-lan-2")
        assert "chưa ghi mức" not in await text(site, f"{BOARD}/khen-thuong")
    assert "tổng cộng 5.960.000 đồng" in paper
    assert "Sơn La" not in paper
    assert "Hà Giang" not in paper


@pytest.mark.parametrize(("places", "is_over"), [(3, True), (4, False)])
async def test_a_draft_says_when_it_exceeds_the_quota(tmp_path, places, is_over):
    with site_before(tmp_path, DECISION, quota(MERIT, places)) as site:
        assert ("vượt số lượng còn được tặng" in await draft(site, MERIT)) == is_over


async def test_nothing_awaits_a_decision_once_the_quota_is_used_up(tmp_path):
    refused = merit_for("HGI", expect="QUOTA_EXCEEDED")
    with site_before(tmp_path, DECISION, quota(MERIT, 1), merit_for("SLA"), refused) as site:
        assert await states(site, "HGI") == {MERIT: "rejected"}
        assert "Hà Giang, vì đã tặng đủ số lượng" in await text(site, PAPERS)


async def test_drafts_of_titles_that_exclude_each_other_name_their_common_unit(tmp_path):
    with site_before(tmp_path, DECISION, MERIT_APPROVED) as site:
        for title, other in ((FLAG, "Bằng khen"), (MERIT, "Cờ thi đua")):
            paper = await draft(site, title)
            assert f"Lào Cai cũng có tên trong dự thảo quyết định tặng {other}" in paper
            assert paper.count("cũng có tên") == 1


GRANT = act(RecordingGranted, {"recorder": "BVHTTDL", "units": ["LSN"]})
COMPLETED = act(b.DossierCompleted, COMPLETION.data, "LSN")
RECORDED = act(
    b.DossierCompleted,
    COMPLETION.data,
    onbehalfof="LSN",
    document="CV 12",
    stated=date(2020, 12, 10),
)
RETURNED_AGAIN = act(b.DossierReturned, RETURN.data | {"reason": "Chưa đóng dấu"})


@pytest.mark.parametrize(
    ("events", "until"),
    [
        pytest.param([], "2020-12-17", id="returned"),
        pytest.param([RETURNED_AGAIN | {"correction": "Ghi thiếu"}], "2020-12-17", id="corrected"),
        pytest.param([withdrawal(b.DossierReturned, unit="LSN")], None, id="return withdrawn"),
        pytest.param([COMPLETED], None, id="completed"),
        pytest.param([GRANT, RECORDED], None, id="completed on behalf"),
        pytest.param(
            [COMPLETED, withdrawal(b.DossierCompleted, "LSN", unit="LSN")],
            "2020-12-17",
            id="completion withdrawn",
        ),
        pytest.param([COMPLETED, RETURNED_AGAIN], "2020-12-23", id="returned twice"),
    ],
)
async def test_the_board_owes_a_returned_dossier_while_the_judge_asks_for_it(
    tmp_path, events, until
):
    with site_before(tmp_path, COMPLETION, *events) as site:
        assert await owed_dossiers(site) == ([(["LSN"], until)] if until else [])
        assert ("dossier-completed" in await required_tasks(site, "LSN")) == bool(until)
        assert ("Bổ sung hồ sơ bị trả lại" in await text(site, BOARD)) == bool(until)
        [dossier] = (one for one in await api(site, "dossiers") if one["unit"] == "LSN")
    open_limits = [one for one in dossier["limits"] if one["by"] == "unit" and not one["done"]]
    assert [one["until"] for one in open_limits] == ([until] if until else [])


@pytest.mark.parametrize(("events", "recipient"), [([], "LSN"), ([merger("2020-12-10")], "CBG")])
async def test_the_digest_reminds_the_unit_or_its_successor(tmp_path, events, recipient):
    events = [one | {"time": local("2020-12-11 06:00")} for one in events]
    with site_before(tmp_path, COMPLETION, *events) as site, mail_service(site, tmp_path) as mail:
        mail.subscribe("LSN", "CBG")
        digests = mail.digests_on("2020-12-11 07:30")
        assert list(digests) == [recipient]
        assert "Bổ sung hồ sơ bị trả lại: hạn cuối ngày 17/12/2020" in digests[recipient].body
        assert await owed_dossiers(site) == [(["LSN"], "2020-12-17")]


async def test_the_mail_and_its_link_lead_to_the_completion_of_a_returned_dossier(tmp_path):
    site = OpenDesk(tmp_path, lambda line: line == RETURN)
    with mail_service(site, tmp_path) as mail:
        mail.subscribe("LSN")
        site.play_on(lambda line: line == COMPLETION)
        assert "Hạn bổ sung: hết ngày 17/12/2020" in mail.mails()["LSN"].body
    link = await site.visitor().get(f"/ban-lam-viec/LSN/den-viec/{CYCLE}/dossier")
    assert "dossier-completed" in link.headers["location"]
    site.engine.dispose()


async def test_a_dossier_that_was_not_completed_in_time_bars_the_award(tmp_path):
    year = [line for line in YEAR.lines if line != COMPLETION]
    refused = act(
        b.DossierAppraised, {"unit": "LSN", "result": "qualified"}, expect="DEADLINE_PASSED"
    )
    with site_before(tmp_path, APPRAISAL, refused, year=year) as site:
        assert await states(site, "LSN") == {FLAG: "rejected"}
        assert "Lạng Sơn" not in await draft(site, FLAG)
        assert "Lạng Sơn, vì hồ sơ bị trả lại không được bổ sung" in await text(site, PAPERS)
        assert await owed_dossiers(site) == []
        [row] = (row for row in (await api(site, "board"))["rows"] if row["unit"] == "LSN")
        assert row["cells"][-1]["state"] == "missed"
        assert authority_work(site)["appraise"] == 7
