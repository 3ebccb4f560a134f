"""A voter looks for its tracker in the box, and finds the way to the voting page where one is set."""

import json
from pathlib import Path

import httpx
import pytest
lazy from sqlalchemy import Engine

from services.reporting.read_models.secret_ballots.tracker_search import MIN_PREFIX_LENGTH
from services.reporting.settings import ArchiveReaderSettings
from tests.ballots.secret_ballots.phieu_kin import NAME, VOTED, is_open
from tests.ballots.year_2020 import UNITS, accept
from tests.portal.support.html import Page
from tests.portal.support.sites import Visit, followed, site_on
from tests.reporting.entries import CYCLE
from tests.reporting.secret_ballot import counted, entries
from thidua.client.receipts import ReceiptClaims, hash_in, sign_receipt, tracker_in
from thidua.contracts import secret_ballots as s
from thidua.errors import SettingsError
from thidua.log.entry import read_entry
from thidua.signing import Algorithm, SigningKey

SEARCH = f"/v1/cycles/{CYCLE}/ballots/{NAME}/tracker"
PAGE = f"/nam/{CYCLE}/bo-phieu/{NAME}"
VOTING = "https://phieu.example.vn"


def cast_by(unit: str) -> list[str]:
    return [vote.tracker for vote in counted().story.state.elections[NAME].votes[unit]]


async def result(reader: httpx.AsyncClient, typed: str, language: str = "") -> str:
    answer = await reader.get(f"{language}{PAGE}", params={"ma": typed})
    assert answer.status_code == 200
    page = Page.read(answer.text)
    assert page.faults == []
    return answer.text.partition('<div role="status" class="notice')[2].partition("</div>")[0]


async def test_a_vote_that_counts_is_found_by_its_whole_tracker_and_by_its_beginning(
    secret_reader: httpx.AsyncClient,
) -> None:
    [tracker] = cast_by("LCA")
    for typed in (tracker, tracker[:MIN_PREFIX_LENGTH], f"  {tracker}\n"):
        told = (await secret_reader.get(SEARCH, params={"starts": typed})).json()["data"]
        [vote] = told["votes"]
        assert (vote["tracker"], vote["state"]) == (tracker, "counts")
        assert vote["proof"] == f"/v1/proofs/{vote['position']}"
        shown = await result(secret_reader, typed)
        assert "Có trong hòm phiếu và được tính" in shown
        assert f"/su-kien/{vote['position']}" in shown
        assert vote["proof"] in shown


async def test_a_vote_that_was_replaced_says_so_and_no_answer_names_the_voter(
    secret_reader: httpx.AsyncClient,
) -> None:
    first, second = cast_by("CBG")
    for tracker, state, words in (
        (first, "replaced", "đã thay bằng phiếu sau"),
        (second, "counts", "được tính"),
    ):
        answer = await secret_reader.get(SEARCH, params={"starts": tracker})
        assert [one["state"] for one in answer.json()["data"]["votes"]] == [state]
        assert "CBG" not in answer.text
        shown = await result(secret_reader, tracker)
        assert words in shown
        assert "Cao Bằng" not in shown


async def test_a_plus_that_a_form_lost_to_the_address_is_found_nevertheless(
    secret_reader: httpx.AsyncClient,
) -> None:
    trackers = [
        vote for unit in ("LCA", "LCH", "LSN", "SLA", "HGI", "CBG") for vote in cast_by(unit)
    ]
    with_plus = next(one for one in trackers if "+" in one)
    told = (await secret_reader.get(SEARCH, params={"starts": with_plus.replace("+", " ")})).json()
    assert [one["tracker"] for one in told["data"]["votes"]] == [with_plus]


async def test_a_tracker_that_is_in_no_box_is_not_there_and_a_short_one_is_not_asked_for(
    secret_reader: httpx.AsyncClient,
) -> None:
    told = (await secret_reader.get(SEARCH, params={"starts": "A" * 43})).json()["data"]
    assert told == {"asked": "A" * 43, "votes": []}
    assert "Không có trong hòm phiếu này" in await result(secret_reader, "A" * 43)
    for wrong in ("A" * (MIN_PREFIX_LENGTH - 1), "A" * 44, "không phải mã", "A" * 42 + "-"):
        answer = await secret_reader.get(SEARCH, params={"starts": wrong})
        assert (answer.status_code, answer.json()["code"]) == (404, "NOT_FOUND")
        assert "Không đọc được" in await result(secret_reader, wrong)
    assert "Cannot be read" in await result(secret_reader, "short", "/en")
    elsewhere = SEARCH.replace(NAME, "khac")
    assert (await secret_reader.get(elsewhere, params={"starts": "A" * 43})).status_code == 404


async def test_an_open_ballot_leads_to_the_voting_page_where_it_is_set_or_on_the_same_site(
    tmp_path: Path, visit: Visit
) -> None:
    address = f"{VOTING}/bo-phieu?nam={CYCLE}&phieu="
    with followed(entries(is_open()), tmp_path) as engine:
        client = visit(site_on(engine, voting_page=VOTING))
        assert f"{address}{NAME}" in Page.read((await client.get(PAGE)).text).links
        assert f"{address}{NAME}&lang=en" in Page.read((await client.get(f"/en{PAGE}")).text).links
        on_one_site = visit(site_on(engine, voting_page="/"))
        own = f"/bo-phieu?nam={CYCLE}&phieu={NAME}"
        assert own in Page.read((await on_one_site.get(PAGE)).text).links


async def test_a_counted_ballot_has_no_link_to_vote_and_a_fixed_one_has(
    engine_secret: Engine, visit: Visit
) -> None:
    listed = f"/nam/{CYCLE}/bo-phieu"
    async with visit(site_on(engine_secret, voting_page=VOTING)) as client:
        assert VOTING not in (await client.get(PAGE)).text
        page = Page.read((await client.get(listed)).text)
        assert page.faults == []
        assert [link for link in page.links if VOTING in link] == [
            f"{VOTING}/bo-phieu?nam={CYCLE}&phieu=phieu-2"
        ]


async def test_who_found_a_vote_that_counts_is_led_to_where_its_unit_can_sign_so(
    engine_secret: Engine, visit: Visit
) -> None:
    address = f"{VOTING}/bo-phieu?nam={CYCLE}&phieu={NAME}"
    replaced, counts = cast_by("CBG")
    async with visit(site_on(engine_secret, voting_page=VOTING)) as client:
        for tracker, led in ((counts, True), (replaced, False), ("A" * 43, False)):
            for language, query in (("", ""), ("/en", "&lang=en")):
                answer = await client.get(f"{language}{PAGE}", params={"ma": tracker})
                page = Page.read(answer.text)
                assert page.faults == []
                assert (address + query in page.links) is led


async def test_without_the_setting_nothing_leads_to_a_voting_page(
    secret_reader: httpx.AsyncClient,
) -> None:
    for path in (PAGE, f"/nam/{CYCLE}/bo-phieu"):
        assert "Bỏ phiếu tại" not in (await secret_reader.get(path)).text


@pytest.mark.parametrize("wrong", ["phieu.vn", "ftp://phieu.vn", "https://a.vn/x", 'https://a"b'])
def test_the_voting_page_is_an_origin_and_nothing_else(
    wrong: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("THIDUA_ORIGIN", "so.example.vn/p0")
    monkeypatch.setenv("THIDUA_VOTING_PAGE", wrong)
    with pytest.raises(SettingsError):
        ArchiveReaderSettings.from_environment()
    for right in (VOTING, "/"):
        monkeypatch.setenv("THIDUA_VOTING_PAGE", right)
        assert ArchiveReaderSettings.from_environment().voting_page == right


async def test_how_many_counting_votes_were_checked_is_what_their_voters_signed_and_names_nobody(
    tmp_path: Path, visit: Visit
) -> None:
    held = is_open().all_vote(dict.fromkeys(UNITS, ("LCA",))).all_vote({"CBG": ("LSN",)})
    votes = held.story.state.elections[NAME].votes
    for unit, vote in (("LCA", votes["LCA"][0]), ("CBG", votes["CBG"][0])):
        found = s.TrackerChecked(ballot=NAME, tracker=vote.tracker)
        accept(held.story, VOTED, found, f"/units/{unit}")
    with followed(entries(held), tmp_path) as engine:
        client = visit(site_on(engine))
        told = (await client.get(SEARCH.removesuffix("/tracker"))).json()["data"]
        # CBG looked for the vote that it has replaced since: of the seven that count one was checked.
        assert told["checked"] == {"checked": 1, "of": 7}
        page = Page.read((await client.get(PAGE)).text)
        assert "ký xác nhận là tìm thấy trong hòm: 1/7" in page.text
        assert page.faults == []


async def test_the_receipt_of_a_vote_leads_to_it_by_its_tracker_and_another_tracker_differs(
    secret_reader: httpx.AsyncClient,
) -> None:
    log = entries(counted())
    [tracker] = cast_by("LCA")
    entry = next(
        one for one in (read_entry(*each) for each in log.raw) if tracker_in(one) == tracker
    )
    receipt = ReceiptClaims.of("so.vn/p0", hash_in(entry), entry)
    key = SigningKey.generate(Algorithm.EDDSA)
    for typed in (json.dumps(receipt.document()), sign_receipt(receipt, key)):
        page = Page.read((await secret_reader.get("/bien-nhan", params={"hash": typed})).text)
        assert page.faults == []
        assert "Có trong nhật ký, đã ghi nhận" in page.text
        [found] = [link for link in page.links if "?ma=" in link]
        assert "được tính" in (await secret_reader.get(found)).text
    wrong = receipt.model_copy(update={"tracker": cast_by("LCH")[0]})
    for typed in (json.dumps(wrong.document()), sign_receipt(wrong, key)):
        page = Page.read((await secret_reader.get("/bien-nhan", params={"hash": typed})).text)
        assert "KHÔNG KHỚP" in page.text
