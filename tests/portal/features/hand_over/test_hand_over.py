"""The hand-over to next year's chair, and the office to which each secretary's records are credited."""

import re

import pytest

from services.portal.core.rendering.navigation import CYCLE_PAGES
from tests.portal.features.conference.hall import PLEDGE
from tests.portal.features.hand_over.elected import NEXT, after_conference
from tests.portal.features.hand_over.handing_over import GRANT, NEW_YEAR, PAGE, hand_over, read
from tests.portal.features.hand_over.secretary import secretary
from tests.portal.features.workspace.correcting.finished_year import votes
from tests.portal.features.workspace.office import CYCLE, KEEPS_VERSION, day, new_cluster, text_of
from tests.portal.support.open_desk import AUTHORITY, ORIGIN
from tests.support.clock import LAST_YEAR
from thidua.client.invitation_link import InvitationLink
from thidua.contracts import units as u
from thidua.deciding.judge_versions import NEWEST


def report(unit):
    return {f"bao-cao/yearly/{unit}/ngay": NEW_YEAR}


def invitation():
    return InvitationLink().to_invitation_event(ORIGIN, AUTHORITY)


async def test_an_election_tells_the_chair_who_opens_her_year_and_one_batch_does_it(tmp_path):
    authority = await after_conference(tmp_path, office="Văn phòng Bộ")
    chair = authority.unit("CC")
    desk = await read(chair, "CC")
    assert "Đơn vị CC được bầu làm Cụm trưởng" in desk
    assert "Du lịch mở năm thi đua" in desk
    assert "Bàn giao" not in await read(chair, "DD")
    # The Documents tab needs no open year.
    for tab in CYCLE_PAGES.keys() - {"/van-ban"}:
        assert "Nơi mở năm là Bộ Văn hóa" in await read(chair, f"CC/nam/{NEXT}{tab}"), tab
    assert "secretary" not in await read(authority, PAGE, "/en")

    role = {"ban-giao/thu-ky": "yes", "giay-moi": invitation().model_dump_json()}
    events = await hand_over(authority, GRANT | role)
    assert events[-2:] == ["cycle-opened", "recording-granted"]
    assert await chair.sign(report("DD"), NEXT) == ["report-submitted"]
    assert "rulebook-adopted" in await chair.sign(
        {"quy-che/nhu-nam-truoc": "yes", "quy-che/ngay": NEW_YEAR}, NEXT
    )

    decision = {"ban-giao/quyet-dinh": "Số 9/QĐ-B"}
    for wrong in ("", "hôm qua", day("1/1", LAST_YEAR + 3)):
        typed = decision | {"ban-giao/ngay": wrong}
        response = await authority.client.post(f"/ban-lam-viec/{PAGE}", data=typed)
        assert response.status_code == 422
        assert 'value="Số 9/QĐ-B"' in response.text
    typed = decision | {"ban-giao/ngay": NEW_YEAR}
    assert await hand_over(authority, typed) == ["officer-recognised"]
    assert await hand_over(authority, GRANT | typed) == []


async def test_two_secretaries_overlap_until_the_old_year_is_closed(tmp_path):
    authority = await after_conference(tmp_path)
    former = secretary(authority, "cu")
    link = invitation()
    authority.desk.publish_event(link)
    found = await authority.client.get(f"/tham-gia/{link.kid.rpartition('-')[2]}.json")
    assert found.json()["next"] == f"/ban-lam-viec/{PAGE}?moi=1"
    successor = secretary(authority, "moi")
    assert "recording-granted" not in await hand_over(successor, {"ban-giao/don-vi": "CC"})

    keys = (await former.client.get("/ban-lam-viec/khoa/da-dang-ky.json")).json()["keys"]
    assert {key["kid"]: key["works_at"] for key in keys}[successor.signer.kid] == "Đơn vị CC"

    # The successor's key belonged to the recording office until she named her own.
    for office, own in ((former, "AA"), (successor, "CC"), (successor, "AA")):
        assert f"Đơn vị {own} là bên nhập" in await office.obstacles(report(own), NEXT)
    await former.sign(report("CC"), NEXT)
    await successor.sign(report("BB"), NEXT)
    page = text_of((await former.client.get(f"/nam/{NEXT}/nhap-thay")).text)
    assert "do Đơn vị AA, Đơn vị CC nhập từ văn bản giấy" in page
    assert "liên quan đến chính bên nhập" not in page
    page = text_of((await former.client.get(f"/nam/{CYCLE}/nhap-thay")).text)
    assert "do Đơn vị AA nhập từ văn bản giấy" in page

    async def reminded():
        desks = (AUTHORITY, "AA", "BB", "CC")
        return [code for code in desks if "Đơn vị AA vẫn giữ khóa" in await read(former, code)]

    assert await reminded() == []
    former.send([{"type": u.CycleClosed.TYPE, "subject": CYCLE, "data": {}}])
    assert await reminded() == [AUTHORITY, "AA", "CC"]
    authority.desk.publish_event(u.KeyRevoked(kid=former.signer.kid, reason="Đã bàn giao"))
    assert await reminded() == []


async def test_a_rotating_chair_is_named_and_invited_in_the_same_batch(tmp_path):
    authority = await after_conference(tmp_path, None, more={"to-chuc/leadership": "rotation"})
    former = secretary(authority, "cu")
    assert "Mở trang bàn giao" in await read(former, "AA")
    assert (await former.client.post(f"/ban-lam-viec/{PAGE}", data=GRANT)).status_code == 422
    role = {"ban-giao/thu-ky": "yes", "giay-moi": invitation().model_dump_json()}
    events = await hand_over(former, GRANT | role | {"lanh-dao/0": "BB"})
    assert {"officer-carried-over", "recording-granted", "invitation-issued"} <= set(events)
    desk = await read(former, "BB")
    assert "Đơn vị BB được ghi tên là Cụm trưởng" in desk
    assert "Đơn vị BB mở giấy mời" in desk
    role["giay-moi"] = invitation().model_dump_json()
    assert await hand_over(former, role) == [
        "invitation-revoked",
        "invitation-issued",
        "key-office-named",
    ]


@pytest.mark.parametrize("reason", ["re-elected", "two clusters", "older rules"])
async def test_the_year_is_handed_over_where_the_role_cannot_be(tmp_path, reason):
    chair = "AA" if reason == "re-elected" else "CC"
    authority = await after_conference(
        tmp_path, chair, judge_version=6 if reason == "older rules" else 7
    )
    if reason == "two clusters":
        cluster = {
            "cluster": "K2",
            "name_vi": "Cụm số 2",
            "valid_from": "2020-01-01",
            "basis": "QĐ 2",
        }
        authority.send([{"type": u.ClusterFormed.TYPE, "subject": AUTHORITY, "data": cluster}])
    former = secretary(authority, "cu")
    page = await read(former, PAGE)
    assert "Chuyển vai trò thư ký" not in page
    assert ("Áp dụng quy tắc mới" in page) is (reason == "older rules")
    events = await hand_over(former, GRANT | KEEPS_VERSION)
    assert events[-2:] == ["cycle-opened", "recording-granted"]


async def test_a_hand_over_that_opens_the_year_asks_whether_to_activate_the_newest_rules(tmp_path):
    authority = await after_conference(tmp_path, judge_version=8)
    assert "Người kiểm tra sổ phải cập nhật" in await read(authority, PAGE)
    assert (await authority.client.post(f"/ban-lam-viec/{PAGE}", data=GRANT)).status_code == 422
    assert "cycle-opened" in await hand_over(authority, GRANT | {"ky/phien-ban": "ap-dung"})
    assert authority.desk.ledger.judge_version == NEWEST


async def test_a_year_that_is_already_open_changes_its_recorder(tmp_path):
    authority = await after_conference(tmp_path, office="Văn phòng Bộ")
    await authority.sign({"quy-che/nhap-thay": "AA"}, NEXT)
    assert "Cụm trưởng cần được sự cho phép của Bộ" in await read(authority, "CC")
    assert await hand_over(authority, {}) == []
    assert await hand_over(authority, GRANT) == ["recording-ended", "recording-granted"]
    assert await authority.unit("CC").sign(report("DD"), NEXT) == ["report-submitted"]


async def test_a_year_that_the_conference_opened_is_not_said_to_need_opening(tmp_path):
    authority = await after_conference(tmp_path)
    authority.send([{"type": u.CycleOpened.TYPE, "subject": NEXT, "data": {"basis": "QĐ 1"}}])
    review = await authority.client.post(f"/ban-lam-viec/{PAGE}", data=GRANT)
    for text in (await read(authority, "CC"), await read(authority, PAGE), text_of(review.text)):
        assert "ghi danh hiệu và thời hạn" in text.lower()
        assert "mở năm thi đua" not in text.lower()


async def test_a_year_that_no_log_can_have_is_not_found(tmp_path):
    authority = new_cluster(tmp_path)
    for year in ("0000", "9999"):
        response = await authority.client.get(f"/ban-lam-viec/{PAGE.rpartition('/')[0]}/{year}")
        assert response.status_code == 404


@pytest.mark.everyday("hand_over")
async def test_the_hand_over_asks_for_the_new_years_legal_basis(tmp_path):
    authority = await after_conference(tmp_path, office="Văn phòng Bộ")
    page = (await authority.client.get(f"/ban-lam-viec/{PAGE}")).text
    [field] = re.findall(r'<input[^>]*name="quy-che/can-cu"[^>]*>', page)
    assert not re.search(r'value="[^"]', field)
    blank = await authority.client.post(f"/ban-lam-viec/{PAGE}", data={"quy-che/can-cu": ""})
    assert blank.status_code == 422
    assert text_of(blank.text).count("Cần điền ô này") == 2, "in the summary and at the field"
    assert "cycle-opened" in await hand_over(authority, {"quy-che/can-cu": "Kế hoạch số 2/KH-B"})


@pytest.mark.parametrize(("deputy", "leader"), [("DD", "DD"), (None, "BB")])
async def test_after_the_chair_has_merged_the_desks_say_who_leads(tmp_path, deputy, leader):
    more = votes("deputy", 0, **{deputy: 4}) if deputy else {}
    authority = await after_conference(tmp_path, office="Văn phòng Bộ", more=more)
    await hand_over(authority, GRANT)
    merger = {
        "units": ["CC"],
        "into": "BB",
        "on": f"{LAST_YEAR + 1}-01-02",
        "basis": "Nghị quyết 1",
    }
    authority.send([{"type": u.UnitMerged.TYPE, "subject": AUTHORITY, "data": merger}])
    acting = authority.unit(leader)
    for office in (authority, acting):
        desk = await read(office, office.code)
        assert "Đơn vị CC được bầu làm Cụm trưởng, nhưng không còn là thành viên" in desk
        assert f"Đơn vị {leader} làm nhiệm vụ Cụm trưởng" in desk
        assert f"Bước tiếp theo: Đơn vị {leader} ghi quy chế" in desk
        assert "Cụm trưởng cần được sự cho phép" in desk
    assert await hand_over(authority, GRANT) == ["recording-ended", "recording-granted"]
    assert await acting.sign(report("AA"), NEXT) == ["report-submitted"]


@pytest.mark.parametrize("had_pledge", [True, False])
async def test_reusing_last_years_rules_keeps_the_task_of_a_yearly_pledge(tmp_path, had_pledge):
    more = PLEDGE if had_pledge else {}
    authority = await after_conference(tmp_path, office="Văn phòng Bộ", more=more)
    await hand_over(authority, GRANT)
    chair = authority.unit("CC")
    await chair.sign({"quy-che/nhu-nam-truoc": "yes", "quy-che/ngay": NEW_YEAR}, NEXT)
    progress = await read(chair, f"CC/nam/{NEXT}")
    required = progress.partition("Cần làm")[2].partition("Phần việc của đơn vị")[0]
    assert ("Dự thảo giao ước" in required) == had_pledge


async def test_an_incomplete_target_is_the_only_error_of_a_pledge_with_signatures(tmp_path):
    authority = await after_conference(tmp_path)
    draft = {key: text for key, text in PLEDGE.items() if not key.endswith("/sense")}
    draft |= {f"ky-giao-uoc/{unit}": day("15/1") for unit in ("AA", "BB", "CC")}
    errors = await authority.obstacles(draft, CYCLE)
    assert errors == "Cần sửa các ô sau Chỉ tiêu mới: Mức : Cần điền ô này. Về năm thi đua"
