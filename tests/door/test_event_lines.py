"""A search of the processes' logs for an event finds what happened to it, and nothing that must stay private."""

import logging

import pytest
import structlog
from structlog.testing import capture_logs

from tests.door.stack import AUTHORITY, REAL, UNIT_REGISTERED, payload_of, running_stack
from thidua.contracts.secret_ballots import SecretVoteCast
from thidua_server.service.event_lines import EventLines


@pytest.fixture
def lines():
    was_configured = structlog.is_configured()
    usual = structlog.get_config()["wrapper_class"]
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.DEBUG))
    with capture_logs() as captured:
        yield captured
    structlog.configure(wrapper_class=usual)
    if not was_configured:
        structlog.reset_defaults()


@pytest.mark.slow
async def test_an_event_is_followed_without_its_content_a_strangers_text_or_a_secret_vote(
    tmp_path, lines
):
    async with running_stack(tmp_path, origin=REAL, judges=("units", "ballots")) as house:

        async def follow(jws):
            lines.clear()
            answer = (await house.send(AUTHORITY, jws)).json()
            # A judge writes its lines before it takes up the next event.
            await house.post(barrier := house.new_unit())
            house.moved(AUTHORITY, barrier)
            later = payload_of(barrier)["id"]
            seen.add(later)
            return answer, [
                one
                for one in lines
                if one["event"].startswith("event_") and one.get("id") not in seen
            ]

        seen = set()
        first = house.new_unit()
        answer, found = await follow(first)
        named = {
            "id": payload_of(first)["id"],
            "hash": answer["hash"],
            "type": UNIT_REGISTERED,
            "log_level": "debug",
        }
        assert sorted(found, key=len) == [
            {"event": "event_admitted", **named},
            {"event": "event_recorded", "position": answer["position"], **named},
        ]

        root = house.publishers[AUTHORITY]
        answer, found = await follow(
            root.sign(UNIT_REGISTERED, AUTHORITY, payload_of(first)["data"], event_id="again")
        )
        [refusal] = (one for one in found if one["log_level"] == "info")
        assert [refusal[name] for name in ("id", "code", "position")] == [
            "again",
            answer["code"],
            answer["position"],
        ]

        forged = f"{house.new_unit().rpartition('.')[0]}.{first.rpartition('.')[2]}"
        _, [line] = await follow(forged)
        assert line["code"] == "SIGNATURE_INVALID"
        assert "id" not in line

        vote = root.sign(SecretVoteCast.TYPE, f"{AUTHORITY}/K1/2020", {})
        for jws in (vote[:-8] + first[-8:], vote):
            answer, found = await follow(jws)
            assert answer["code"]
            assert found == []


def test_a_flood_gets_a_limited_number_of_lines_in_each_minute(lines):
    now = [0]
    writer = EventLines("event_refused", logging.INFO, lambda: now[0])
    for now[0] in (0, 59, 60):
        for _ in range(100):
            writer.write("the sender's own text", code="X")
    assert [one["event"] for one in lines] == (["event_refused"] * 60 + ["event_lines_limited"]) * 2
    assert "type" not in lines[0]
