"""What the Rules tab suggests for a year that is being set up."""

from services.portal.features.rulebook.default_rules import likely_template
from tests.portal.features.hand_over.elected import MEETING, NEXT, after_conference
from tests.portal.features.workspace.correcting.finished_year import votes
from tests.portal.features.workspace.office import RANKED, new_cluster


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
    assert page.index("Dùng lại bảng chấm điểm") < page.index("Tiêu chí mới")


async def test_the_former_chair_stays_after_a_conference_without_an_election(tmp_path):
    authority = await after_conference(tmp_path, chair=None)
    assert {"officer-carried-over", "rulebook-adopted"} <= set(await authority.sign({}, NEXT))


def test_a_bloc_of_schools_starts_from_the_template_for_schools():
    names = ("Khối thi đua số 3", "Sở Giáo dục và Đào tạo")
    schools = ["Trường THPT số 1", "Trường THPT số 2"]
    assert likely_template(*names, schools) == "truong-hoc"
    assert likely_template(*names, [*schools, "Văn phòng Sở"]) == "khoi-thuoc-so"
    assert likely_template(*names, []) == "khoi-thuoc-so"
