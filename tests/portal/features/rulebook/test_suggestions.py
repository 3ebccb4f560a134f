"""What the Rules tab suggests for a year that is being set up."""

import pytest
from lxml import html

from services.portal.features.rulebook.default_rules import likely_template
from tests.portal.features.hand_over.elected import MEETING, NEXT, after_conference
from tests.portal.features.workspace.correcting.finished_year import votes
from tests.portal.features.workspace.office import RANKED, new_cluster
from thidua.contracts import units as u


async def test_a_year_that_is_set_up_early_leaves_its_chair_to_the_election(tmp_path, time_machine):
    time_machine.move_to("2025-12-01T03:00:00+00:00")
    authority = new_cluster(tmp_path)
    await authority.sign(RANKED)
    events = await authority.sign({}, NEXT)
    assert {"regulation-issued", "cycle-opened"} <= set(events)
    assert "officer-carried-over" not in events

    await authority.sign(MEETING | votes("chair", 0, CC=4))
    page = (await authority.client.get("/ban-lam-viec/CC")).text
    assert "được bầu làm" in page
    page = (await authority.client.get(f"/ban-lam-viec/CC/nam/{NEXT}/quy-che")).text
    assert page.index("Thông qua quy chế năm nay") < page.index("Tiêu chí mới")


async def test_the_former_chair_stays_after_a_conference_without_an_election(tmp_path):
    authority = await after_conference(tmp_path, chair=None)
    assert {"officer-carried-over", "rulebook-adopted"} <= set(await authority.sign({}, NEXT))


def test_a_bloc_of_schools_starts_from_the_template_for_schools():
    names = ("Khối thi đua số 3", "Sở Giáo dục và Đào tạo")
    schools = ["Trường THPT số 1", "Trường THPT số 2"]
    assert likely_template(*names, schools) == "truong-hoc"
    assert likely_template(*names, [*schools, "Văn phòng Sở"]) == "khoi-thuoc-so"
    assert likely_template(*names, []) == "khoi-thuoc-so"


@pytest.mark.parametrize(
    ("authority", "template"),
    [
        ("Ủy ban nhân dân tỉnh Lào Cai", "khoi-so"),
        ("UBND TP Huế", "khoi-so"),
        ("Sở Y tế tỉnh Lào Cai", "khoi-thuoc-so"),
        ("Bộ Tư pháp", "cum-so"),
    ],
)
def test_the_suggested_titles_are_those_of_the_authoritys_level(authority, template):
    assert likely_template("Cụm thi đua số 1", authority, ["Đơn vị A"]) == template


async def test_the_basis_with_which_a_year_was_opened_is_not_asked_again(tmp_path):
    authority = await after_conference(tmp_path)
    basis = "Kế hoạch số 3/KH-UBND"
    authority.send([{"type": u.CycleOpened.TYPE, "subject": NEXT, "data": {"basis": basis}}])

    hand_over = await authority.client.get(f"/ban-lam-viec/{authority.code}/ban-giao/{NEXT}")

    assert f'value="{basis}"' in hand_over.text
    assert (await authority.values("quy-che", cycle=NEXT))["quy-che/can-cu"] == basis


@pytest.mark.parametrize(("name", "word"), [("Cụm các xã", "Cụm"), ("Các xã vùng cao", "Khối")])
async def test_the_suggested_template_keeps_the_word_in_the_clusters_name(tmp_path, name, word):
    page = html.fromstring(await new_cluster(tmp_path, name=name).tab("quy-che", {}))
    assert page.xpath("//*[@name='to-chuc/kind_vi']/@value") == [word]
