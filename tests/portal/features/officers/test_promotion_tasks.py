"""The desks lead from a chair's resignation to its deputy's promotion, also after a conference that a secretary entered."""

from datetime import date

import pytest
from lxml import html

from tests.portal.features.hand_over.elected import NEXT, after_conference
from tests.portal.features.hand_over.handing_over import GRANT, NEW_YEAR, hand_over, read
from tests.portal.features.officers.vacancies import morning
from tests.portal.features.workspace.correcting.finished_year import votes
from tests.portal.following.clerk import VISIBLE
from tests.portal.support.open_desk import AUTHORITY
from tests.support.clock import LAST_YEAR
from thidua.contracts import ballots as b

JUNE = date(LAST_YEAR + 1, 6, 18)


def event(kind, **data):
    return {"type": kind.TYPE, "subject": NEXT, "data": data}


async def visible_links(authority, word):
    page = html.fromstring(
        (await authority.client.get(f"/ban-lam-viec/{AUTHORITY}/nam/{NEXT}")).text
    )
    return page.xpath(f"//main//a[contains(@href, $word)][{VISIBLE}]", word=word)


@pytest.fixture
async def authority(tmp_path, time_machine):
    time_machine.move_to(morning(date(LAST_YEAR + 1, 1, 5)))
    office = await after_conference(tmp_path, more=votes("deputy", 0, DD=4))
    await hand_over(office, GRANT)
    await office.unit("CC").sign({"quy-che/nhu-nam-truoc": "yes", "quy-che/ngay": NEW_YEAR}, NEXT)
    time_machine.move_to(morning(JUNE))
    return office


def end_chairs_term(authority):
    ended = {"ended_on": str(JUNE), "decision": "210/QĐ", "reason": "Xin thôi"}
    authority.send([event(b.OfficerTermEnded, office="chair", unit="CC", **ended)])


async def test_each_seat_links_to_ending_its_term(authority):
    links = await visible_links(authority, "officer-term-ended")
    assert [link.text_content()[-2:] for link in links] == ["CC", "DD"]


async def test_the_authoritys_desk_shows_a_vacancy_that_the_members_must_fill(authority):
    assert "Đang khuyết" not in await read(authority, AUTHORITY)
    end_chairs_term(authority)
    assert "Đơn vị DD cần tổ chức bầu bổ sung" in await read(authority, AUTHORITY)


async def test_a_promotion_is_a_task_and_the_meeting_says_what_follows_it(authority):
    assert await visible_links(authority, "officer-recognised") == []
    end_chairs_term(authority)
    meeting = {"conference": "hn-1"}
    count = {
        "issued": 4,
        "returned": 4,
        "valid": 4,
        "marks": {"DD": {"yes": 4, "no": 0, "none": 0}},
    }
    authority.unit("DD").send([
        event(b.ConferenceConvened, **meeting, starts=f"{JUNE}T01:00:00Z", place="Hội trường", agenda=["Bầu"]),
        event(b.ConferenceOpened, **meeting),
        event(b.AttendanceRecorded, **meeting, present=["AA", "BB", "CC", "DD"]),
        event(b.VoteRecorded, **meeting, **count, ballot="bau-1", about="chair", for_year=JUNE.year, method="paper", record="Biên bản 1"),
    ])  # fmt: skip
    assert await visible_links(authority, "officer-recognised")
    assert "Sau đó mới bầu được Cụm phó mới" in await read(authority, f"DD/hoi-nghi/{NEXT}")
