"""A paper agrees with the record that it claims to be."""

import re

import pytest
from lxml import html

from tests.portal.features.hand_over.elected import NEXT, after_conference
from tests.portal.features.workspace.office import (
    CYCLE,
    RANKED,
    cluster_events,
    day,
    new_cluster,
    scores,
)
from tests.portal.features.workspace.year_end import FILE, MET, YEAR, votes
from tests.portal.staff_honours.example import words_of
from tests.portal.support.open_desk import AUTHORITY
from tests.support.clock import LAST_YEAR
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding.rule_versions import REJECTED_AWARD_REFUSED_SINCE

OTHER = f"{AUTHORITY}/K2/{LAST_YEAR}"
SENT = {"to-trinh/tep": FILE, "to-trinh/ngay": day("28/11")}
TITLE = "bang-khen-bo"
COUNCIL = "Hội đồng Thi đua - Khen thưởng"


@pytest.fixture
def office(tmp_path):
    return new_cluster(tmp_path)


async def paper(office, name, typed=None, cycle=CYCLE):
    form = {f"ghi/{key}": text for key, text in (typed or {}).items()}
    response = await office.client.post(f"/nam/{cycle}/van-ban/{name}.docx", data=form)
    return words_of(response.content)


async def asked(office, name):
    """Return the keys of the details that only this paper has."""
    page = await office.client.get(f"/ban-lam-viec/{AUTHORITY}/nam/{CYCLE}/van-ban")
    return re.findall(rf'name="ghi/(K1/{name}/[^"]+)"', page.text)


def send(office, kind, cycle=CYCLE, /, **data):
    office.send([{"type": kind.TYPE, "subject": cycle, "data": data}])


async def propose(office):
    await office.sign(YEAR | MET | votes("co-bo", CC=4) | votes(TITLE, BB=4, AA=4))
    await office.sign(SENT)


async def add_cluster(office):
    events = cluster_events(("EE", "GG", "HH", "KK"), "Cụm số 2")
    for event in events:
        if "cluster" in event["data"]:
            event["data"]["cluster"] = "K2"
    office.send(events)
    rules = {key: text for key, text in YEAR.items() if not key.startswith("cum-cham/")}
    points = scores(EE=(50, 30), GG=(55, 35), HH=(58, 38), KK=(40, 30))
    officers = {"lanh-dao/0": "EE", "lanh-dao/1": "GG"}
    await office.sign(rules | officers | points | MET | votes(TITLE, GG=4), OTHER)
    await office.sign(SENT, OTHER)


def decision(unit, title=TITLE, number="05/QĐ-B"):
    key = f"quyet-dinh/{unit}/{title}"
    return {f"{key}/so": number, f"{key}/ngay": day("30/12"), f"{key}/tep": FILE}


async def test_a_decision_for_several_clusters_or_titles_is_printed_as_an_extract(office):
    await propose(office)
    await add_cluster(office)
    await office.sign(decision("AA") | decision("BB"))
    assert "TRÍCH" not in await paper(office, f"quyet-dinh/{TITLE}")

    await office.sign(decision("GG", number="Quyết định số 05/QĐ-B"), OTHER)
    await office.sign(decision("CC", "co-bo"))
    own = await paper(office, f"quyet-dinh/{TITLE}")
    assert "QUYẾT ĐỊNH (TRÍCH)" in own
    assert "02 trong 04 trường hợp" in own
    assert "01 trong 04" in await paper(office, f"quyet-dinh/{TITLE}", cycle=OTHER)

    await office.sign(decision("CC", "co-bo", "06/QĐ-B"))
    assert "TRÍCH" not in await paper(office, "quyet-dinh/co-bo")
    assert "02 trong 03" in await paper(office, f"quyet-dinh/{TITLE}")


async def test_a_recognition_for_several_clusters_is_printed_as_an_extract(office):
    await propose(office)
    await add_cluster(office)
    recognised = {"office": "chair", "decision": "07/QĐ-B", "decided_on": f"{LAST_YEAR}-12-01"}
    send(office, b.OfficerRecognised, unit="AA", **recognised)
    name = f"cong-nhan/ngay-{LAST_YEAR}-12-01"
    assert "TRÍCH" not in await paper(office, name)
    send(office, b.OfficerRecognised, OTHER, unit="EE", **recognised)
    assert "01 trong 02 trường hợp" in await paper(office, name)


@pytest.mark.parametrize(
    ("result", "for_it", "is_claimed"),
    [
        ("qualified", 15, True),
        ("qualified", 1, False),
        ("qualified", None, False),
        ("not-qualified", None, False),
    ],
)
async def test_no_paper_claims_that_the_council_proposed_what_it_did_not_approve(
    tmp_path, result, for_it, is_claimed
):
    office = new_cluster(tmp_path, judge_version=REJECTED_AWARD_REFUSED_SINCE - 1)
    await propose(office)
    arrived = f"{LAST_YEAR}-11-29"
    send(office, b.DossierReceived, unit="AA", postmark=arrived, received_on=arrived)
    send(office, b.DossierAppraised, unit="AA", result=result, reason="Theo hồ sơ")
    if for_it:
        held = {"held_on": f"{LAST_YEAR}-12-10", "present": 15}
        send(office, b.CouncilVoted, title=TITLE, votes={"AA": for_it}, **held)
    decided = {"decision": "05/QĐ-B", "decided_on": f"{LAST_YEAR}-12-30", "document": "ab" * 32}
    send(office, b.AwardDecidedV2, unit="AA", award=TITLE, reward=0, **decided)

    text = await paper(office, f"quyet-dinh/{TITLE}")

    assert "Đơn vị AA" in text
    assert (COUNCIL in text) == is_claimed


async def test_the_list_marks_the_papers_whose_results_are_outdated(office):
    async def marked():
        page = await office.client.get(f"/ban-lam-viec/{AUTHORITY}/nam/{CYCLE}/van-ban")
        return set(
            html.fromstring(page.text).xpath("//li[.//summary[contains(., 'Cần xem lại')]]/@id")
        )

    await propose(office)
    assert await marked() == set()

    await office.sign(scores(DD=(60, 40)))

    assert "bao-cao-tong-ket" in await marked()
    assert "xep-hang" not in await marked()


async def test_a_corrected_ranking_does_not_inherit_a_number_and_date(office):
    await office.sign(RANKED)
    name = "xep-hang/ca-nam"
    number, signed = await asked(office, name)
    typed = {number: "071", signed: day("21/11"), "thu-truong/AA": "Zxq Thị A"}
    printed = ("Số: 071", f"ngày 21 tháng 11 năm {LAST_YEAR}", "Zxq Thị A")
    first = await paper(office, name, typed)
    assert all(text in first for text in printed)

    await office.sign(scores(DD=(60, 40)))

    corrected = await paper(office, name, typed)
    assert [text in corrected for text in printed] == [False, False, True]
    number, _ = await asked(office, name)
    assert "Số: 072" in await paper(office, name, typed | {number: "072"})


async def test_a_paper_never_has_the_place_of_a_former_chair(tmp_path):
    office = await after_conference(tmp_path)
    office.desk.publish_event(u.RecordingOfficeNamed(name_vi="Đơn vị AA", place="Đà Nẵng"))
    await office.sign(
        {"quy-che/nhu-nam-truoc": "yes", "quy-che/ngay": day("1/1", LAST_YEAR + 1)}, NEXT
    )
    report = "bao-cao-tong-ket/ca-nam"

    assert "Đà Nẵng" in await paper(office, report)
    assert "Đà Nẵng" not in await paper(office, report, {"dia-danh/K1": "Đà Nẵng"}, NEXT)
    assert "Huế, ngày" in await paper(office, report, {"dia-danh/CC": "Huế"}, NEXT)

    office.desk.publish_event(u.RecordingOfficeNamed(name_vi="Đơn vị CC", place="Hội An"))
    assert "Hội An, ngày" in await paper(office, report, cycle=NEXT)
    assert "Đà Nẵng, ngày" in await paper(office, report)
