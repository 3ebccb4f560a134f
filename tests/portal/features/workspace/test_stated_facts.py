"""Events, reviews and papers state what happened, whoever enters it, when, and in which language."""

from services.portal.core.workspace.draft import Change, format_draft
from tests.portal.features.workspace.office import (
    ANSWERS,
    CYCLE,
    LAST_YEAR,
    RANKED,
    SET_UP,
    new_cluster,
    scores,
    scoring_table,
    text_of,
)
from tests.portal.features.workspace.year_end import DECIDED, YEAR


async def test_the_language_of_the_page_changes_no_event(tmp_path):
    office = new_cluster(tmp_path)
    points = {"cum-cham/AA/thuong-nhap-thay": "2", "cum-cham/BB/tru-nhap-thay": "1"}
    mistyped = {"cum-cham/DD/1": "41", "ky/go-nham": "yes", "ky/ban-goc": "bản giấy"}
    for draft in (YEAR | DECIDED | points, mistyped):
        form = {"nhap": format_draft({key: Change(x) for key, x in (ANSWERS | draft).items()})}
        path = f"/en/ban-lam-viec/{office.code}/nam/{CYCLE}/ky"
        english = await office.client.post(path, data=form)
        events, _ = await office.plan(draft)
        assert english.json()["events"] == events
        office.send(events)
    assert "typing-error-stated" in events[0]["type"]


async def test_a_count_that_the_chair_types_later_bears_the_day_of_the_meeting(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(YEAR)
    await office.unit("AA").sign(DECIDED)
    ballot = (await office.api("ballots"))[0]["ballot"]
    paper = await office.client.get(f"/nam/{CYCLE}/van-ban/bien-ban-kiem-phieu/{ballot}")
    letterhead = text_of(paper.text).partition("BIÊN BẢN")[0]
    assert f"ngày 25 tháng 11 năm {LAST_YEAR}" in letterhead


async def test_the_review_names_a_class_that_changes(tmp_path):
    office = new_cluster(tmp_path)
    classes = {"+0/ten": "Tốt", "+0/tu": "80", "+1/ten": "Khá", "+1/tu": "0"}
    await office.sign(RANKED | {f"xep-loai/{key}": text for key, text in classes.items()})
    for draft in ({"cum-cham/AA/1": "49"}, {"xep-loai/tot-1/tu": "81"}):
        assert "Đơn vị AA Tốt Khá" in text_of((await office.post("", draft)).text)
    assert "Xếp loại thay đổi" not in (await office.post("", {"cum-cham/AA/1": "51"})).text


async def test_a_self_score_has_the_listed_bonus_alone_and_warns_above_the_scale(tmp_path):
    office = new_cluster(tmp_path)
    item = {"code": "sang-kien", "name_vi": "Sáng kiến", "points": "1", "times": 10}
    table = scoring_table(("1", 60), ("2", 40), bonus_items=[item])
    await office.sign(SET_UP | {"quy-che/bang-diem": table})
    member = office.unit("CC")
    draft = scores("tu-cham", CC=(60, 38))
    page = await member.tab("diem?viec=tu-cham", draft | {"tu-cham/CC/sang-kien": "2"})
    assert "thuong-nhap-thay" not in page
    assert "vượt thang điểm" not in page
    page = await member.tab("diem?viec=tu-cham", draft | {"tu-cham/CC/sang-kien": "4"})
    assert "vượt thang điểm 100, trong đó có 4 điểm thưởng" in page
