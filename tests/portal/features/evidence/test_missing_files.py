"""The task that names a file that is missing after a restore."""

from datetime import date, datetime, timedelta

import pytest

from tests.portal.features.evidence.restored_year import (
    CYCLE,
    FILE,
    LOST,
    NEXT,
    OTHER_FILE,
    RestoredYear,
    report,
)
from tests.portal.support.html import Page
from tests.portal.support.open_desk import AUTHORITY
from thidua.clock import LOCAL
from thidua.contracts import units as u
from thidua.contracts.recording import RecordingGranted

HEADING = "Tệp thiếu sau khi khôi phục sổ"
ADVICE = "Upload it again if you had uploaded it, unless it was taken down."
REASON = "Gửi nhầm"


@pytest.fixture
def year(tmp_path):
    restored = RestoredYear(tmp_path)
    restored.restore()
    return restored


async def read(year, path):
    async with year.visitor() as client:
        response = await client.get(path)
    assert response.status_code == 200
    return response.text


async def hashes(year, unit="LCA"):
    return [task["file"]["sha256"] for task in await year.uploads(unit)]


async def test_a_resent_event_gives_its_unit_an_optional_task_for_each_missing_file(year):
    year.store("LCA", OTHER_FILE)
    position = year.send("LCA", report(FILE, OTHER_FILE), signed=LOST)

    [task] = await year.uploads()
    assert task["file"] == {
        "sha256": FILE,
        "name": "Báo cáo sáu tháng",
        "position": position,
        "refusal": None,
    }
    assert (task["event"], task["subject"], task["required"]) == ("evidence-stored", CYCLE, False)
    for fact in ("Báo cáo sáu tháng", FILE[:8], f"entry {position}", ADVICE):
        assert fact in task["title"]
    [vietnamese] = await year.uploads(language="vi")
    assert "Nếu trước đây đã tải tệp này lên thì hãy tải lên lại, trừ khi" in vietnamese["title"]
    for path in ("/ban-lam-viec/LCA", f"/ban-lam-viec/LCA/nam/{CYCLE}"):
        assert vietnamese["url"] in Page.read(await read(year, path)).links
    form = await read(year, task["url"])
    assert Page.read(form).faults == []
    assert f'data-missing="{FILE}"' in form
    assert f'id="{task["id"]}"' in form
    for other in ("LCH", "CBG", AUTHORITY):
        assert HEADING not in await read(year, f"/ban-lam-viec/{other}")


async def test_only_an_event_signed_before_a_restore_and_recorded_after_it_gets_a_task(tmp_path):
    year = RestoredYear(tmp_path)
    year.send("LCA", report(FILE), signed=LOST)
    year.restore()
    year.send("LCH", report(FILE).model_copy(update={"unit": "LCH"}))
    assert await hashes(year, "LCA") == []
    assert await hashes(year, "LCH") == []


async def test_an_event_that_is_resent_before_the_restore_is_announced_gets_a_task(tmp_path):
    year = RestoredYear(tmp_path)
    position = year.send("LCA", report(FILE), signed=LOST)
    year.restore(kept=position - 1)
    assert await hashes(year) == [FILE]


async def test_each_of_two_restores_names_its_files(year):
    year.send("LCA", report(FILE), signed=LOST)
    between = year.now + timedelta(seconds=1)
    year.restore()
    year.send("LCA", report(OTHER_FILE).model_copy(update={"kind": "yearly"}), signed=between)
    assert await hashes(year) == [FILE, OTHER_FILE]


async def test_the_upload_ends_the_task_but_another_units_private_upload_does_not(year):
    year.send("LCA", report(FILE), signed=LOST)
    year.store("CBG")
    assert await hashes(year) == [FILE]
    year.store("LCA")
    assert await hashes(year) == []
    assert HEADING not in await read(year, "/ban-lam-viec/LCA")
    assert "Không có tệp nào cần" in await read(year, "/ban-lam-viec/LCA/tep-thieu")


async def test_a_file_that_another_member_has_uploaded_and_cited_is_not_missing(year):
    year.store("CBG")
    year.send("CBG", report(FILE).model_copy(update={"unit": "CBG"}))
    year.send("LCA", report(FILE), signed=LOST)
    assert await hashes(year) == []


async def test_a_takedown_ends_the_task(year):
    year.send("LCA", report(FILE, OTHER_FILE), signed=LOST)
    year.send(AUTHORITY, u.FileTakenDown(file=FILE, reason="Có dữ liệu cá nhân"), AUTHORITY)
    assert await hashes(year) == [OTHER_FILE]


async def test_a_correction_keeps_the_task_only_for_the_files_that_it_still_cites(year):
    year.send("LCA", report(FILE, OTHER_FILE), signed=LOST)
    corrected = year.send("LCA", report(FILE, "ef" * 32), correction=REASON)
    [task] = await year.uploads()
    assert (task["file"]["sha256"], task["file"]["position"]) == (FILE, corrected)


async def test_the_task_follows_the_report_in_force(year):
    withdrawal = u.ReportWithdrawn(unit="LCA", kind="half-year", reason=REASON)
    year.send("LCA", report(FILE), signed=LOST)
    year.send("LCA", report())
    assert await hashes(year) == []
    year.send("LCA", withdrawal)
    assert await hashes(year) == [FILE]
    year.send("LCA", withdrawal)
    assert await hashes(year) == []


async def test_a_file_cited_by_its_hash_alone_has_a_task_until_the_event_is_withdrawn(year):
    year.send("LCA", report())
    event = year.last_event_hash()
    year.send("LCA", u.PaperAttached(event=event, document=FILE), signed=LOST)
    [task] = await year.uploads()
    assert task["file"]["name"] == "Signed paper"
    item = {"event": event, "document": FILE}
    year.send("LCA", u.CycleEventWithdrawn(event="paper-attached", item=item, reason=REASON))
    assert await hashes(year) == []


@pytest.mark.parametrize("recorder", ["LCH", AUTHORITY])
async def test_a_record_on_a_units_behalf_gives_the_task_to_its_recorder(year, recorder):
    year.send(AUTHORITY, RecordingGranted(recorder=recorder, units=("LCA",)))
    paper = {"onbehalfof": "LCA", "document": OTHER_FILE, "stated": "2020-06-30"}
    year.send(recorder, report(FILE), signed=LOST, **paper)
    assert await hashes(year, "LCA") == []
    desk = Page.read(await read(year, f"/ban-lam-viec/{recorder}")).text
    assert "Thiếu tệp “Báo cáo sáu tháng”" in desk
    assert "Thiếu tệp “Văn bản gốc”" in desk
    year.store(recorder, FILE)
    year.store(recorder, OTHER_FILE)
    assert HEADING not in await read(year, f"/ban-lam-viec/{recorder}")


async def test_the_source_of_a_registry_decision_is_uploaded_for_a_year_of_the_authority(year):
    salary = u.BaseSalarySet(amount=1_600_000, valid_from=date(2020, 7, 1), basis="NĐ 1")
    year.send(AUTHORITY, salary, AUTHORITY, signed=LOST, document=FILE, stated="2020-06-30")
    assert f'data-subject="{CYCLE}"' in await read(year, f"/ban-lam-viec/{AUTHORITY}/tep-thieu")
    year.store(AUTHORITY)
    assert HEADING not in await read(year, f"/ban-lam-viec/{AUTHORITY}")


async def test_a_closed_year_says_so_until_a_later_year_takes_the_file(year):
    year.send("LCA", report(FILE), signed=LOST)
    year.now = datetime(2021, 1, 5, tzinfo=LOCAL)
    year.send(AUTHORITY, u.CycleClosed(reason="Dừng năm thi đua"))
    [task] = await year.uploads()
    assert task["file"]["refusal"] == "CYCLE_CLOSED"
    assert "The log cannot accept it at present: The cycle" in task["title"]
    assert "data-missing" not in await read(year, task["url"])

    year.send(AUTHORITY, u.CycleOpened(), NEXT)
    [moved] = await year.uploads()
    assert (moved["id"], moved["subject"], moved["file"]["refusal"]) == (task["id"], NEXT, None)
    year.store("LCA", cycle=NEXT)
    assert await hashes(year) == []


async def test_with_two_open_years_a_file_is_uploaded_for_the_year_that_cites_it(year):
    year.send(AUTHORITY, u.CycleOpened(), NEXT)
    year.send("LCA", report(FILE), signed=LOST)
    assert [task["subject"] for task in await year.uploads()] == [CYCLE]
    assert HEADING not in await read(year, f"/ban-lam-viec/LCA/nam/{NEXT}")


async def test_a_unit_that_has_left_is_told_that_the_door_would_refuse_the_file(year):
    year.send("LCA", report(FILE), signed=LOST)
    ended = u.MembershipEnded(cluster="BGPB", unit="LCA", last_day=date(2020, 7, 1), basis="QĐ 2")
    year.send(AUTHORITY, ended, AUTHORITY)
    assert [task["file"]["refusal"] for task in await year.uploads()] == [None]
    year.now += timedelta(days=1)
    year.send(AUTHORITY, u.ClockAdvanced(to=year.now + timedelta(minutes=1)), AUTHORITY)
    [task] = await year.uploads()
    assert task["file"]["refusal"] == "UPLOAD_FORBIDDEN"
    assert "is not a member" in Page.read(await read(year, "/en/ban-lam-viec/LCA")).text


async def test_a_files_name_stays_text_and_is_hidden_with_its_event(year):
    position = year.send("LCA", report(FILE, name="<img src=x> bà Trần.pdf"), signed=LOST)
    paths = ("/ban-lam-viec/LCA", "/ban-lam-viec/LCA/tep-thieu")
    for path in paths:
        assert "<img src=x> bà Trần" in Page.read(await read(year, path)).text
    year.send(AUTHORITY, u.TextWithheld(position=position, reason="Dữ liệu cá nhân"), AUTHORITY)
    assert await hashes(year) == [FILE]
    for path in (*paths, "/v1/units/LCA/tasks"):
        assert "bà Trần" not in await read(year, path)
