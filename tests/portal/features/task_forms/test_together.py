"""The minister's decision about all units: its number and day once, one review, and every award signed."""

import re
from collections.abc import AsyncIterator

import httpx
import pytest

from services.portal.core.desk.tasks import available_tasks
from tests.portal.features.task_forms.award_decision import ALL, DECIDED, decides, events
from tests.portal.support.html import Page
from tests.portal.support.open_desk import AUTHORITY, OpenDesk, stopped_before
from thidua.contracts.declared import BY_WORD


@pytest.fixture(scope="module")
def council_over(tmp_path_factory: pytest.TempPathFactory) -> OpenDesk:
    """The council has voted, and nothing is decided yet."""
    return stopped_before(tmp_path_factory.mktemp("council"), decides)


@pytest.fixture
async def visitor(council_over: OpenDesk) -> AsyncIterator[httpx.AsyncClient]:
    async with council_over.visitor() as client:
        yield client


def picked(page: str) -> dict[str, str]:
    """What is ticked in the form, by name."""
    found = re.findall(r'name="viec"\s+value="([^"]+)" checked> ([^<]+)', page)
    return {name: called.partition(" · ")[0] for name, called in found}


async def test_number_and_day_of_a_decision_are_asked_once_for_all_units(
    visitor: httpx.AsyncClient,
) -> None:
    form = (await visitor.get(ALL)).text
    assert Page.read(form).faults == []
    known = picked(form)
    assert len(known) == 7
    assert "Cờ thi đua của Bộ, Sở VHTTDL Lào Cai" in known.values()

    answer = await visitor.post(ALL, data={**DECIDED, "viec": [*known]})
    assert Page.read(answer.text).faults == []
    told = events(answer.text)
    assert {one["data"]["decision"] for one in told} == {DECIDED["decision"]}
    assert sum(one["data"]["reward"] for one in told) == 47_680_000


async def test_everything_that_can_be_done_at_once_has_its_form(visitor: httpx.AsyncClient) -> None:
    home = f"/ban-lam-viec/{AUTHORITY}"
    links = re.findall(
        rf'href="({home}/cung-luc/[^"]+)"', (await visitor.get(f"{home}?nam=2021")).text
    )
    assert f"{home}/cung-luc/officer-recognised.2021" in links
    for link in links:
        answer = await visitor.get(link)
        assert answer.status_code == 200, link
        assert Page.read(answer.text).faults == [], link


async def test_what_is_missing_is_said_once_and_what_was_chosen_stays_chosen(
    visitor: httpx.AsyncClient,
) -> None:
    two = [*picked((await visitor.get(ALL)).text)][:2]
    wrong = await visitor.post(ALL, data={**DECIDED, "decision": "", "viec": two})
    assert wrong.status_code == 422
    assert wrong.text.count('href="#o-decision"') == 1
    assert [*picked(wrong.text)] == two
    none = await visitor.post(ALL, data=DECIDED)
    assert "Hãy chọn ít nhất một việc." in none.text


async def test_a_refusal_names_the_unit_that_it_is_about(visitor: httpx.AsyncClient) -> None:
    known = picked((await visitor.get(ALL)).text)
    early = await visitor.post(ALL, data={**DECIDED, "decided_on": "1/12/2020", "viec": [*known]})
    assert early.status_code == 422
    assert f"{next(iter(known.values()))}: " in early.text


@pytest.mark.parametrize("source", [f"/authorities/{AUTHORITY}", "/units/LCA", "/units/HGI"])
def test_asking_for_one_event_type_loses_none_of_its_tasks(council_over, source):
    asked = council_over.ledger, source, council_over.next_line.arrival_time
    every = available_tasks(*asked)
    assert every
    for event in BY_WORD:
        expected = [task for task in every if task.event_name == event]
        assert list(available_tasks(*asked, event=event)) == expected, event
