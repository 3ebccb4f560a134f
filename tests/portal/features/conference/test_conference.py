"""The conference's page: what everybody reads, what each may say, and what stays unseen while a ballot is open."""

import re
from collections.abc import AsyncIterator, Callable

import pytest
lazy import httpx

from services.portal.features.conference.conference import members_without_keys
from tests.portal.features.conference.stages import CONFERENCE, first, stage
from tests.portal.support.html import Page
from tests.portal.support.moments import chair_opens
from tests.portal.support.open_desk import stopped_before
from thidua.contracts.units import KeyRevoked
from thidua.deciding.offers import hypothetical_event
lazy from services.tools.demo.format import Line

type Coming = Callable[[Callable[[Line], bool]], httpx.AsyncClient]


def sla_votes(line: Line) -> bool:
    return line.publisher == "SLA" and line.type.endswith("vote-cast.v1")


def board_signs(line: Line) -> bool:
    return line.type.endswith("count-signed.v1")


@pytest.fixture(scope="module")
def visiting(tmp_path_factory: pytest.TempPathFactory) -> Coming:
    """Somebody who comes before the first line of a kind."""

    def come(before: Callable[[Line], bool]) -> httpx.AsyncClient:
        year = stopped_before(tmp_path_factory.getbasetemp() / before.__name__, before)
        return year.visitor("http://site/ban-lam-viec")

    return come


@pytest.fixture
async def voting(visiting: Coming) -> AsyncIterator[httpx.AsyncClient]:
    async with visiting(sla_votes) as visitor:
        yield visitor


async def test_all_see_who_has_voted_and_nobody_how(voting: httpx.AsyncClient) -> None:
    page = (await voting.get(f"/SLA/{CONFERENCE}")).text
    assert "Cụm trưởng 2021" in stage(page)
    assert "Đã bỏ phiếu 6/7" in stage(page)
    assert "○ Sơn La" in stage(page)
    assert "Tán thành" not in page


async def test_a_member_is_led_to_its_vote_and_who_has_voted_is_not(
    voting: httpx.AsyncClient,
) -> None:
    assert first((await voting.get(f"/SLA/{CONFERENCE}")).text) == "Biểu quyết: Cụm trưởng"
    assert first((await voting.get(f"/CBG/{CONFERENCE}")).text) == ""


async def test_a_form_of_the_conference_leads_back_to_it(voting: httpx.AsyncClient) -> None:
    page = (await voting.get(f"/SLA/{CONFERENCE}")).text
    vote = re.search(r'id="first" href="/ban-lam-viec([^"]+)"', page)
    assert vote is not None
    form = (await voting.get(vote[1])).text
    assert f'href="/ban-lam-viec/SLA/{CONFERENCE}">← Hội nghị' in form


async def test_whoever_asks_again_is_answered_only_when_something_has_happened(
    voting: httpx.AsyncClient,
) -> None:
    page = await voting.get(f"/SLA/{CONFERENCE}")
    tag = page.headers["etag"]
    # The second is what a browser has of a page that was compressed on its way.
    for known in (tag, f"W/{tag}"):
        again = {"if-none-match": known}
        assert (await voting.get(f"/SLA/{CONFERENCE}", headers=again)).status_code == 304


@pytest.mark.everyday("conference")
async def test_two_counts_stand_beside_each_other_and_the_board_is_led_to_sign(
    visiting: Coming,
) -> None:
    async with visiting(board_signs) as visitor:
        page = (await visitor.get(f"/DBN/{CONFERENCE}")).text
        assert "Lần 1 Lần 2 Thu về 7 7" in stage(page)
        assert first(page).startswith("Ký biên bản kiểm phiếu")


async def test_before_it_opens_the_chair_is_led_to_open_it_and_the_deputy_may(
    visiting: Coming,
) -> None:
    async with visiting(chair_opens) as visitor:
        chair = (await visitor.get(f"/LCH/{CONFERENCE}")).text
        assert first(chair) == "Ký và khai mạc"
        assert 'name="chair_absent"' not in chair
        deputy = (await visitor.get(f"/LCA/{CONFERENCE}")).text
        assert 'name="chair_absent"' in deputy
        member = (await visitor.get(f"/SLA/{CONFERENCE}")).text
        assert first(member) == ""
        assert "Cụm trưởng vắng thì Sở VHTTDL Lào Cai" in member


def test_members_without_a_signing_key_are_named_before_they_are_to_vote(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    year = stopped_before(tmp_path_factory.getbasetemp() / chair_opens.__name__, chair_opens)
    ledger, members = year.ledger, ("LCA", "LCH")
    assert members_without_keys(ledger, "BVHTTDL", members) == []
    revocations = [
        hypothetical_event(
            "/units/LCA", "BVHTTDL", ledger.clock, KeyRevoked(kid=kid, reason="Mất máy tính")
        )
        for kid, key in ledger.registry("BVHTTDL").keys.items()
        if key.owner == "/units/LCA"
    ]
    assert members_without_keys(ledger.with_events_applied(revocations), "BVHTTDL", members) == [
        "LCA"
    ]


@pytest.mark.parametrize("language", ["", "/en"])
async def test_the_page_is_whole_in_both_languages(visiting: Coming, language: str) -> None:
    for moment in (chair_opens, board_signs, sla_votes):
        async with visiting(moment) as visitor:
            path = f"http://site{language}/ban-lam-viec/LCH/{CONFERENCE}"
            answer = await visitor.get(path)
            assert answer.status_code == 200
            assert Page.read(answer.text).faults == []
