"""The form that prepares a secret ballot: begun from what the log knows, and held to the judge's rules of its trustees."""

import re
from collections.abc import AsyncIterator
from typing import Final

import httpx
import pytest

from tests.portal.support.forms import to_be_signed
from tests.portal.support.html import Page
from tests.portal.support.open_desk import stopped_before
lazy from services.tools.demo.format import Line

CHAIR: Final = "/ban-lam-viec/LCH"
HALL: Final = f"{CHAIR}/hoi-nghi/BVHTTDL/BGPB/2020"
MINISTRY: Final = "/authorities/BVHTTDL"


def the_eve(line: Line) -> bool:
    """The conference is called and not open yet."""
    return line.type.endswith("conference-opened.v1")


@pytest.fixture
async def visitor(tmp_path_factory: pytest.TempPathFactory) -> AsyncIterator[httpx.AsyncClient]:
    eve = stopped_before(tmp_path_factory.getbasetemp() / "eve", the_eve)
    async with eve.visitor() as client:
        yield client


async def form_about(visitor: httpx.AsyncClient, matter: str) -> tuple[str, dict[str, list[str]]]:
    """The form that the conference's page has for a matter, and what stands in it when it is opened."""
    hall = (await visitor.get(HALL)).text
    found = re.search(rf'href="([^"]+)">Chuẩn bị phiếu kín: {matter}[^<]*<', hall)
    assert found, hall
    page = (await visitor.get(found[1])).text
    assert Page.read(page).faults == []
    typed: dict[str, list[str]] = {}
    for field in re.findall(
        r"<input[^>]+>", page.partition('id="form"')[2].partition("</form>")[0]
    ):
        given = dict(re.findall(r'(\w+)="([^"]*)"', field))
        if "name" in given and (given["type"] not in {"radio", "checkbox"} or " checked" in field):
            typed.setdefault(given["name"], []).append(given["value"])
    return found[1], typed


async def test_a_ballot_for_the_conference_is_prepared_on_its_eve_with_what_stands_in_the_form(
    visitor: httpx.AsyncClient,
) -> None:
    path, typed = await form_about(visitor, "Cờ thi đua")
    told = to_be_signed((await visitor.post(path, data=typed)).text)["data"]
    assert (told["about"], told["conference"]) == ("co-bo", "tong-ket-2020")
    assert "LCA" in told["nominees"]
    ministry, units = told["trustees"]
    assert [one["source"] for one in ministry["holders"]] == [MINISTRY, MINISTRY]
    assert (units["threshold"], len(units["holders"])) == (2, 3)


async def test_each_office_is_a_draft_of_its_own_for_the_year_after(
    visitor: httpx.AsyncClient,
) -> None:
    path, typed = await form_about(visitor, "Cụm trưởng")
    told = to_be_signed((await visitor.post(path, data=typed)).text)["data"]
    assert (told["about"], told["for_year"]) == ("chair", 2021)


async def test_keys_that_one_who_is_away_could_lock_are_refused_in_words(
    visitor: httpx.AsyncClient,
) -> None:
    path, typed = await form_about(visitor, "Cờ thi đua")
    answer = await visitor.post(path, data={**typed, "trustees/1/threshold": "3"})
    assert answer.status_code == 422
    assert "Cách chia khóa kiểm phiếu chưa an toàn" in answer.text

    nobody = {name: text for name, text in typed.items() if "trustees/1/holders" not in name}
    answer = await visitor.post(path, data=nobody)
    assert answer.status_code == 422
    assert 'href="#o-trustees-1-holders"' in answer.text
    assert Page.read(answer.text).faults == []


async def test_a_single_group_needs_more_than_half_of_its_trustees(visitor):
    path, typed = await form_about(visitor, "Cụm trưởng")
    typed = {name: text for name, text in typed.items() if "trustees/1/holders" not in name}
    typed |= {"mot-nhom": "yes", "nominees": ["LCA"]}
    for number, unit in enumerate(("DBN", "CBG", "SLA", "HGI")):
        typed[f"trustees/1/holders/{number}/source"] = f"/units/{unit}"
    assert "phải cần quá nửa" in (await visitor.post(path, data=typed)).text
    answer = await visitor.post(path, data=typed | {"trustees/1/threshold": "3"})
    [group] = to_be_signed(answer.text)["data"]["trustees"]
    assert (group["threshold"], len(group["holders"])) == (3, 4)


async def test_whoever_may_not_lead_it_is_offered_no_draft(visitor: httpx.AsyncClient) -> None:
    assert "Chuẩn bị phiếu kín" not in (await visitor.get("/ban-lam-viec/CBG")).text
