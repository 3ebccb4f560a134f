"""A page starts with what its reader has to do, and asks for no more than that needs."""

import html

from tests.portal.features.hand_over.elected import after_conference
from tests.portal.features.workspace.office import CYCLE, SET_UP, day, new_cluster
from tests.portal.support.navigation import listed_forms


async def desk(office, path=""):
    return (await office.client.get(f"/ban-lam-viec/{office.code}{path}")).text


async def test_a_units_tasks_precede_the_tabs_and_the_progress(tmp_path):
    authority = new_cluster(tmp_path)
    await authority.sign(SET_UP | {"quy-che/can-dang-ky": "yes", "quy-che/can-giao-uoc": "yes"})

    page = await desk(authority.unit("AA"))

    for later in (">Quy chế</a>", 'class="stages', "Tiến độ của các đơn vị"):
        assert page.index(">Cần làm") < page.index(later)


async def test_nobody_is_called_to_a_closed_conference_that_lacks_its_minutes(tmp_path):
    authority = await after_conference(tmp_path)
    chair = authority.unit("AA")
    assert "Vào hội nghị" not in await desk(authority.unit("BB"))
    assert "minutes-issued" in await desk(chair)

    await authority.sign({"hoi-nghi/be-mac": ""})

    assert "Vào hội nghị" in await desk(chair)


async def test_the_scores_tab_offers_its_import_to_those_who_can_supply_the_criteria(tmp_path):
    authority = new_cluster(tmp_path)
    link = f"nhap/diem/{CYCLE}"
    assert link in await authority.tab("diem")

    await authority.sign(SET_UP | {"quy-che/bang-diem": ""})

    assert link in await authority.unit("AA").tab("diem")
    assert link not in await authority.unit("CC").tab("diem")


async def test_a_new_unit_needs_neither_a_sector_nor_a_province(tmp_path):
    authority = new_cluster(tmp_path)
    forms = listed_forms(await desk(authority, "/danh-muc/don-vi"))
    form = next(path for path in forms if "unit-registered" in path)
    page = (await authority.client.get(form)).text
    assert 'name="kind"' not in page
    assert 'name="province"' not in page
    typed = {
        "name_vi": "Sở Tư pháp",
        "short_vi": "Tư pháp",
        "valid_from": day("1/8"),
        "basis": "QĐ 2",
    }

    review = await authority.client.post(form, data=typed | {"unit": "STP"})
    refusal = await authority.client.post(f"/en{form}", data=typed | {"unit": "?"})

    assert '"province":"STP"' in html.unescape(review.text).replace(" ", "")
    assert "1 error to fix" in refusal.text
