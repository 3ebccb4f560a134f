"""A filed paper is outdated exactly when what it states has changed, and the note lists each changed value once."""

import pytest

from services.portal.papers.statements import Statements
from services.tools.auditing.explaining import explain
from tests.audit.sealed import sealed
from tests.portal.features.workspace.office import CYCLE, day, new_cluster, scores, text_of
from tests.portal.features.workspace.year_end import DECIDED, FILE, YEAR, paper, votes
from thidua.audit.verified_archive import hold

NAME = {"thanh-vien/CC/ten": "Trường Hoa Sen"}
DATE = {"hoi-nghi/ngay": day("27/11")}
MISTYPED = {"ky/go-nham": "yes", "ky/ban-goc": "Biên bản số 5"}
NOTE = "dinh-chinh-bien-ban/hoi-nghi-1"


@pytest.fixture
async def office(tmp_path):
    office = new_cluster(tmp_path)
    filed = {"to-trinh/tep": FILE, "to-trinh/bien-ban": FILE, "to-trinh/ngay": day("28/11")}
    await office.sign(YEAR | DECIDED | filed)
    return office


async def changes(office):
    marks = await office.api("outdated")
    return {mark["kind"]: [change["after"] for change in mark["changes"]] for mark in marks}


async def test_a_corrected_name_is_one_change_in_the_review_the_notice_the_note_and_explain(
    office, tmp_path
):
    change = "Tên đơn vị: Đơn vị CC → Trường Hoa Sen"
    review = text_of((await office.post("", NAME)).text)
    assert review.count(f"sẽ được đánh dấu cần xem lại. {change}.") == 2

    await office.sign(NAME)

    marks = await office.api("outdated")
    assert [len(mark["changes"]) for mark in marks] == [1, 1]
    assert {mark["since"] for mark in marks} == {len(office.desk.door.raw)}
    assert change in text_of((await office.client.get(f"/nam/{CYCLE}/xep-hang")).text)
    assert (await office.values("quy-che"))["thanh-vien/CC/ten-ngan"] == "Trường Hoa Sen"
    assert "sửa 1 Tên đơn vị Đơn vị CC Trường Hoa Sen Nội dung do" in await paper(office, NOTE)
    log = list(enumerate(office.desk.door.raw, 1))
    (folder := tmp_path / "audit").mkdir()
    archive, policy, _ = sealed(office.desk.founding, log, folder, folder / "copy")
    chain = explain(hold(archive, policy), ["award", CYCLE, "CC", "co-bo"])
    assert [change in item.words.vi for item in chain.outdated] == [True, True]

    await office.sign({"thanh-vien/CC/ten": "Đơn vị CC"})
    assert await changes(office) == {}


async def test_a_score_that_the_submission_does_not_print_outdates_only_the_minutes(office):
    await office.sign(scores(DD=(10, 10)))
    await office.sign({"hoi-nghi/thong-qua": "yes"})

    assert list(await changes(office)) == ["minutes"]

    await office.sign(NAME | {"to-trinh/ngay": day("29/11")})
    assert (await changes(office))["cluster-report"] == ["Trường Hoa Sen"], "it is the same file"


def test_a_name_that_only_one_version_keeps_apart_is_no_change():
    key = "\0Tên đơn vị\0DD\0"
    member = Statements({("Danh sách", key): [f"khen {key}"]}, {key: "Đơn vị DD"})
    former = Statements({("Danh sách", "Đơn vị DD"): ["khen Đơn vị DD"]})

    assert member.differences(former) == former.differences(member) == []


async def test_a_typing_error_outdates_the_filed_papers_but_gives_no_note(office):
    await office.sign(DATE | MISTYPED)

    assert list(await changes(office)) == ["minutes", "cluster-report"]
    assert "đính chính" not in await paper(office, "bien-ban-hoi-nghi/hoi-nghi-1")


async def test_a_statement_about_the_originals_covers_only_its_own_typing_error(office):
    await office.sign({"hoi-nghi/dia-diem": "Nhà khách"})
    await office.sign(DATE | MISTYPED | {"ky/ban-nop-dung": "yes"})
    assert await changes(office) == {"minutes": ["Nhà khách"]}
    assert "sửa 1 Địa điểm Hội trường Nhà khách Nội dung do" in await paper(office, NOTE)

    await office.sign(NAME)
    assert (await changes(office))["cluster-report"] == ["Trường Hoa Sen"]


async def test_a_counting_record_prints_the_votes_against(office):
    await office.sign({"phieu/chair/0/co/DD": "3", "phieu/chair/0/khong/DD": "1"})

    [vote] = (x for x in await office.api("ballots") if x["about"] == "chair" and not x["annulled"])
    assert "Đơn vị DD 3 1 0" in await paper(office, f"bien-ban-kiem-phieu/{vote['ballot']}")


async def test_the_review_names_the_changes_that_a_file_of_the_same_draft_must_include(tmp_path):
    office, notice = new_cluster(tmp_path), "tệp vừa đính kèm phải có"
    first = {"to-trinh/tep": FILE, "to-trinh/bien-ban": FILE, "to-trinh/ngay": day("28/11")}
    again = dict.fromkeys(("to-trinh/tep", "to-trinh/bien-ban"), FILE.replace("ab", "cd"))

    async def review(draft):
        return text_of((await office.post("", draft)).raise_for_status().text)

    assert notice not in await review(YEAR | DECIDED | first)
    await office.sign(YEAR)
    assert notice not in await review(DECIDED | first)
    await office.sign(DECIDED)
    for files in (first, again):
        assert notice not in await review(files)
        assert (await review(files | NAME)).count(notice) == 2
        moved = await review(files | {"hoi-nghi/gio": "14:00"})
        assert moved.count(notice) == 1
        assert "→ 14 giờ" in moved
        await office.sign(files)


async def test_the_note_lists_only_the_counts_of_a_round_that_is_gone(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(YEAR | DECIDED | votes("chair", DD=2, CC=2) | votes("chair", 1, DD=3, CC=1))
    await office.sign(votes("chair", DD=3, CC=1) | votes("chair", 1, DD="", CC=""))

    note = await paper(office, NOTE)
    assert "vòng 2, Đơn vị DD số phiếu tán thành 3/4" in note
    assert "giơ tay" not in note
    assert "Tiếp theo" not in note
