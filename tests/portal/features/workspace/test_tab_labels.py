"""A tab's labels and hints describe what the signer sees."""

from lxml import html

from tests.portal.features.workspace.office import SET_UP, new_cluster
from tests.portal.features.workspace.year_end import MET, YEAR


async def test_no_checkbox_is_labelled_as_a_date(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(YEAR | MET)
    chair = office.unit("AA")

    labels = {}
    for tab in ("giao-uoc", "bao-cao", "diem", "khen-thuong"):
        boxes = html.fromstring(await chair.tab(tab)).xpath("//td/input[@type='checkbox']")
        labels |= {box.name: box.get("aria-label") for box in boxes}

    assert labels.keys() >= {"diem/ngay-chot", "to-trinh/ngay", "giao-uoc/ngay-gui"}
    assert [label for label in labels.values() if "ngày" in label.lower()] == []


async def test_the_grid_says_when_a_phone_hides_other_units(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP)

    hint = "chỉ hiện đơn vị đầu tiên"
    assert hint in await office.tab("diem?don-vi=tat-ca")
    assert hint in await office.tab("diem?don-vi=cum-cham")
    assert hint not in await office.tab("diem?don-vi=BB")
