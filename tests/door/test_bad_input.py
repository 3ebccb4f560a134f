"""Every way in which an event can be wrong: its answer, and what the log keeps of it."""

import json
import re
from typing import Any, Final

import pytest

from tests.door.bad_input import (
    ROWS,
    SECRET,
    Row,
    keys_with,
)
from tests.door.stack import (
    AUTHORITY,
    CYCLE,
    REPORT,
    WAIT,
    DoorStack,
)
from thidua.clock import to_ms
from thidua.refusals import CATALOGUE
from thidua.words.terms import BLOCK, CLUSTER

pytestmark = pytest.mark.asyncio(loop_scope="module")

KEPT_OUT: Final = "no"
ENGLISH: Final = re.compile(
    r"\b(the|other|another|should|value|text|bytes|input|required|not)\b", re.IGNORECASE
)


# Not a signed event.


# Not from whom it says, not for this log.


# Not the next of its chain.


# The form of its data.


# State and rules.


@pytest.mark.parametrize("row", ROWS, ids=lambda row: row.name)
async def test_bad_input_is_named_and_harms_nobody_else(year: DoorStack, row: Row) -> None:
    await year.heads_from_log()
    bad = await row.make(year)
    other = "SOA" if row.publisher == "SOB" else "SOB"
    fine, own = year.new_unit(), replace_me(year, other)

    batch = await year.post(json.dumps([fine, bad, own]))

    told = batch.json()["results"]
    assert [told[n]["outcome"] for n in (0, 2)] == ["recorded", "recorded"], batch.text
    year.moved(AUTHORITY, fine)
    year.moved(other, own)
    problem = told[1]
    assert_problem(problem, row, problem["http_status"])
    entry = await year.entry_of(bad) if problem.get("hash") else None
    if row.in_log == "no":
        assert entry is None
    else:
        assert entry is not None
        assert entry.position == problem["position"]
        assert (entry.said is not None) == (row.in_log == "said")
        assert (entry.jws is None) == (row.in_log == "said")
        year.moved(row.publisher, bad)

    alone = await year.post(bad)

    assert alone.headers["content-type"] == "application/problem+json"
    assert_problem(alone.json(), row, alone.status_code)
    assert alone.json().get("position") == problem.get("position")
    after = await year.send(row.publisher, replace_me(year, row.publisher))
    assert after.json().get("position"), "the key's own chain goes on where it was"
    await year.goes_on()
    assert await keys_with(year, SECRET) == set()


@pytest.mark.parametrize("dry", ["", "?dry_run=true"])
async def test_a_sandbox_rejects_an_arrival_before_the_subjects_latest(
    year: DoorStack, dry: str
) -> None:
    await year.heads_from_log()
    late = replace_me(year, "SOB")
    headers = {"thidua-arrival": "2016-01-01T00:00:00Z", "prefer": f"wait={WAIT}"}

    told = (await year.http.post(f"/v1/events{dry}", content=late, headers=headers)).json()

    assert (told["code"], told["given"]) == ("CLOCK_BACKWARD", "2016-01-01T00:00:00.000Z")
    assert told["expected"].startswith(">= 20")
    assert await year.entry_of(late) is None


async def test_an_event_dated_today_in_a_past_sandbox_makes_nobody_late(
    year: DoorStack,
) -> None:
    await year.heads_from_log()
    today = year.publishers["SOB"].sign(REPORT, CYCLE, {"unit": "SOB", "kind": "half-year"})

    told = await year.http.post("/v1/events", content=today, headers={"prefer": f"wait={WAIT}"})

    entry = await year.entry_of(today)
    assert entry is not None, told.text
    assert entry.rx_ms <= to_ms(year.now)
    year.moved("SOB", today)
    await year.goes_on()


def replace_me(house: DoorStack, code: str) -> str:
    """A report that the unit may send as often as it likes."""
    return house.sign(code, REPORT, {"unit": code, "kind": "half-year"})


def assert_problem(problem: dict[str, Any], row: Row, status: int) -> None:
    words = CATALOGUE[row.code]
    assert (problem["code"], status) == (row.code, row.status), problem
    assert problem["status"] == status
    # What is refused in the year's khối is told in its own words.
    terms = BLOCK if row.in_log == "refused" else CLUSTER
    titles = (terms.say(words.title_vi), words.title_en)
    assert (problem["title_vi"], problem["title_en"]) == titles
    assert problem["retryable"] is words.retryable
    assert problem["outcome"] == ("answered" if row.in_log == "no" else "refused")
    for text in ("detail_vi", "detail_en", "fix_vi", "fix_en"):
        assert problem[text], text
        assert "—" not in problem[text], f"a fact is missing: {problem[text]}"
    assert not ENGLISH.search(problem["detail_vi"]), problem["detail_vi"]
    assert {name: problem[name] for name in row.says} == row.says
