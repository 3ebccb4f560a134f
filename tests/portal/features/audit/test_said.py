"""What an entry's page tells of the event's own text, for people who read no JSON."""

import re

import pytest
lazy import httpx

from tests.portal.support.html import Page
from tests.reporting.year import year_2020
from thidua.log.entry import read_entry
from thidua.signing import parse_jws


def position_of(word: str) -> int:
    """Where the year first says an event."""
    for position, raw in year_2020().raw:
        jws = read_entry(position, raw).jws
        if jws and f".{word}.v".encode() in parse_jws(jws).payload:
            return position
    raise LookupError(word)


@pytest.mark.parametrize(
    ("word", "vietnamese", "english"),
    [
        ("unit-registered", "Áp dụng từ ngày 01/04/2008", "2008-04-01"),
        ("score-protested", "Lý do Có minh chứng bổ sung", "Có minh chứng bổ sung"),
        ("points-adjusted", "Điểm 1,5", "1.5"),
        ("vote-cast", "Sở VHTTDL Lào Cai tán thành", "yes"),
        ("rulebook-adopted", "Tỷ lệ có mặt tối thiểu từ 2/3", "at least 2/3"),
    ],
)
async def test_an_entry_is_told_member_by_member_in_the_words_of_its_form(
    client: httpx.AsyncClient, word: str, vietnamese: str, english: str
) -> None:
    at = position_of(word)
    page = Page.read((await client.get(f"/su-kien/{at}")).text)
    assert page.faults == []
    assert vietnamese in " ".join(page.text.split())
    assert english in (await client.get(f"/en/su-kien/{at}")).text


async def test_what_only_programs_read_stands_in_the_folds_and_the_cloud_event_alone(
    client: httpx.AsyncClient,
) -> None:
    text = (await client.get(f"/su-kien/{position_of('key-registered')}")).text
    assert "spki" not in re.sub(r"<details.*?</details>|<pre.*?</pre>", "", text, flags=re.DOTALL)
    assert "spki" in text
