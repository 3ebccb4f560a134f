"""What forms, desks and papers say about a unit that left and about a cancelled extension."""

import json
from datetime import datetime

import lxml.html
import pytest
import time_machine

from tests.portal.features.workspace.office import (
    CYCLE,
    LAST_YEAR,
    SET_UP,
    cluster_events,
    day,
    new_cluster,
    scores,
    scoring_table,
    text_of,
)
from tests.portal.support.open_desk import AUTHORITY
from thidua.clock import LOCAL
from thidua.contracts import units as u

LADDER = {"ladder": {"report": "yearly", "steps": [{"days": 0, "points": "10"}], "beyond": "0"}}
DESK = f"/ban-lam-viec/{AUTHORITY}"


async def page(office, path):
    return lxml.html.fromstring((await office.client.get(path, follow_redirects=True)).text)


def leave(office, unit, month_and_day):
    last_day = f"{LAST_YEAR}-{month_and_day}"
    data = {"cluster": "K1", "unit": unit, "last_day": last_day, "basis": "QĐ 9"}
    office.send([{"type": u.MembershipEnded.TYPE, "subject": AUTHORITY, "data": data}])


@pytest.fixture
def in_october():
    with time_machine.travel(datetime(LAST_YEAR, 10, 1, 9, tzinfo=LOCAL)):
        yield


@pytest.mark.usefixtures("in_october")
@pytest.mark.parametrize("version", [10, 11])
async def test_the_regulations_own_form_also_names_a_cluster_that_keeps_its_deadline(
    tmp_path, version
):
    office = new_cluster(tmp_path, judge_version=version)
    await office.sign(SET_UP)
    for extension in (day("20/11"), ""):
        await office.sign({"gia-han/yearly_report": extension})
    links = (await page(office, f"{DESK}/danh-muc/quy-dinh")).xpath(
        "//a[starts-with(normalize-space(), 'Sửa')]/@href"
    )
    address = next(link for link in links if "regulation-issued" in link)
    [form] = (await page(office, address)).xpath("//form[@id='form']")
    values = {}
    for name, text in form.form_values():
        values.setdefault(name, []).append(text)
    [deadline] = [name for name in values if "yearly_report" in name and name.endswith("date")]

    review = await office.client.post(
        address, data=values | {deadline: day("5/11"), "basis": "QĐ 2"}
    )

    assert review.status_code == 200
    assert ("Cụm số 1: hạn" in text_of(review.text)) == (version == 10)


@pytest.mark.parametrize(("left_on", "is_blamed"), [("09-30", False), ("12-01", True)])
async def test_a_former_member_is_blamed_only_for_a_report_that_it_owed(
    tmp_path, left_on, is_blamed
):
    office = new_cluster(tmp_path)
    table = {"quy-che/bang-diem": scoring_table(("1", 90), ("2", 10, LADDER))}
    await office.sign(SET_UP | table | scores(AA=(80,), CC=(85,)) | {"diem/ngay-cham": day("20/9")})
    former = office.unit("CC")
    leave(office, "CC", left_on)

    desk = text_of((await former.client.get("/ban-lam-viec/CC")).text)

    assert ("Không nộp báo cáo năm" in desk) == is_blamed
    for text in (desk, text_of((await former.client.get(f"/nam/{CYCLE}/don-vi/CC")).text)):
        assert ("không còn là thành viên khi đến hạn nộp" in text) != is_blamed


async def test_every_move_of_a_deadline_names_the_cluster_that_keeps_another(tmp_path):
    office = new_cluster(tmp_path, judge_version=10)
    await office.sign(SET_UP)
    for extension in (day("20/11"), ""):
        await office.sign({"gia-han/yearly_report": extension})
    second = CYCLE.replace("K1", "K2")
    office.send(json.loads(json.dumps(cluster_events(("EE", "FF"), "Cụm 2")).replace("K1", "K2")))
    own_rules = {key: text for key, text in SET_UP.items() if not key.startswith("han/")}
    await office.sign(own_rules | {"lanh-dao/0": "EE", "lanh-dao/1": "FF"}, second)
    await office.sign({"han/yearly_report": day("5/11")}, second)

    review = await office.post("", {"han/yearly_report": day("3/11")}, second)

    assert "Cụm số 1: hạn" in text_of(review.text)


@pytest.mark.parametrize(("version", "words"), [(10, "chấm điểm"), (11, "chấm đủ điểm")])
async def test_a_paper_keeps_the_reason_with_which_it_was_signed(tmp_path, version, words):
    office = new_cluster(tmp_path, judge_version=version)
    await office.sign(SET_UP)
    leave(office, "CC", "09-30")
    await office.sign(scores(AA=(60, 30), BB=(50, 30)) | {"diem/ngay-chot": day("20/11")})

    paper = await office.client.get(f"/nam/{CYCLE}/van-ban/xep-hang/ca-nam")

    assert f"CC (không còn là thành viên trước khi được {words})" in text_of(paper.text)


@pytest.mark.parametrize("path", ["moi", "danh-muc/don-vi"])
async def test_the_authoritys_lists_sort_clusters_by_name(tmp_path, path):
    office = new_cluster(tmp_path, units=("AA",), name="Cụm IX")
    formed, _, joined = json.loads(json.dumps(cluster_events(("AA",), "Cụm V")).replace("K1", "K2"))
    office.send([formed, joined])

    [main] = (await page(office, f"{DESK}/{path}")).xpath("//main")

    text = main.text_content()
    assert text.index("Cụm V") < text.index("Cụm IX")
