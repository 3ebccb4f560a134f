"""A secret ballot as clients and readers see it: set-up, box and keys over the API, and never a choice."""

from html import escape
from typing import Any

import httpx
import pytest

from tests.ballots.secret_ballots.phieu_kin import NAME
from tests.ballots.year_2020 import UNITS
from tests.reporting.entries import CYCLE
from tests.reporting.secret_ballot import counted
from thidua.voting.archive import roll_text
from thidua.voting.election import read_election
from thidua.voting.group import BELENIOS_2048
from thidua.voting.trustees import read_trustees
from thidua.voting.verifying import read_roll

BALLOT = f"/v1/cycles/{CYCLE}/ballots/{NAME}"


async def data(reader: httpx.AsyncClient, path: str) -> Any:
    answer = await reader.get(path)
    assert answer.status_code == 200, answer.text
    return answer.json()["data"]


@pytest.mark.everyday("secret_ballots")
async def test_a_client_learns_the_whole_set_up_and_recomputes_it(
    secret_reader: httpx.AsyncClient,
) -> None:
    told = await data(secret_reader, f"{BALLOT}/election")
    election = read_election(told["election"])
    trustees = read_trustees(BELENIOS_2048, told["trustees"])
    assert told["fingerprint"] == election.fingerprint
    assert trustees.election_key(BELENIOS_2048) == election.key
    assert read_roll(election, told["credentials"]) == {
        int(one) for one in told["registered"].values()
    }
    assert told["credentials"] == roll_text([int(one) for one in told["registered"].values()])
    assert (told["state"], told["counted"], told["result"]) == ("counted", 7, [[0, 7, 0, 6]])
    assert (told["drilled"], sorted(told["decryptions"])) == ([1, 2, 3, 4, 5], ["1", "3", "5"])


async def test_a_ballot_that_keeps_its_keys_shows_the_same_trustees(
    secret_reader: httpx.AsyncClient,
) -> None:
    first = await data(secret_reader, f"{BALLOT}/election")
    second = await data(secret_reader, f"/v1/cycles/{CYCLE}/ballots/phieu-2/election")
    assert second["state"] == "fixed"
    assert second["trustees"] == first["trustees"]
    assert second["fingerprint"] != first["fingerprint"]
    assert second["credentials"] is None


async def test_every_voter_finds_its_tracker_and_sees_which_vote_counts(
    secret_reader: httpx.AsyncClient,
) -> None:
    told = await data(secret_reader, f"{BALLOT}/trackers")
    assert [one["unit"] for one in told] == [*UNITS, "CBG"]
    assert [one["counts"] for one in told] == [True] * 6 + [False, True]
    cast = counted().story.state.elections[NAME].votes["CBG"]
    assert [one["tracker"] for one in told[-2:]] == [vote.tracker for vote in cast]


async def test_the_key_generation_is_shown_by_trustee(secret_reader: httpx.AsyncClient) -> None:
    told = await data(secret_reader, f"{BALLOT}/key-generation")
    assert [one["owner"] for one in told] == [1, 2, 3, 4, 5]
    assert [one["decrypted"] for one in told] == [True, False, True, False, True]
    assert all(one["published"] and one["sealed"] and one["confirmed"] for one in told)


async def test_a_draft_that_was_voided_is_told_and_is_no_ballot(
    secret_reader: httpx.AsyncClient,
) -> None:
    told = await data(secret_reader, f"/v1/cycles/{CYCLE}/ballots/phieu-3/election")
    assert (told["state"], told["void_reason"]) == ("void", "Chia lại người giữ khóa")
    ballots = await data(secret_reader, f"/v1/cycles/{CYCLE}/ballots")
    assert [one["ballot"] for one in ballots] == [NAME]
    for missing in ("election", "trackers", "key-generation"):
        answer = await secret_reader.get(f"/v1/cycles/{CYCLE}/ballots/khac/{missing}")
        assert answer.status_code == 404


async def test_the_page_of_a_secret_ballot_shows_figures_fingerprint_and_every_tracker(
    secret_reader: httpx.AsyncClient,
) -> None:
    told = await data(secret_reader, f"{BALLOT}/election")
    trackers = await data(secret_reader, f"{BALLOT}/trackers")
    for start in ("", "/en"):
        answer = await secret_reader.get(f"{start}/nam/{CYCLE}/bo-phieu/{NAME}")
        assert answer.status_code == 200, answer.text
        assert escape(told["fingerprint"]) in answer.text
        for one in trackers:
            assert escape(one["tracker"]) in answer.text


async def test_the_year_and_its_timeline_are_shown_with_a_secret_ballot_in_them(
    secret_reader: httpx.AsyncClient,
) -> None:
    for path in (f"/nam/{CYCLE}", f"/nam/{CYCLE}/bo-phieu", "/su-kien"):
        answer = await secret_reader.get(path)
        assert answer.status_code == 200, path
