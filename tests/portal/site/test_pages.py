"""The pages of the year 2020: linked, in words, readable by everybody, and calm about nonsense."""

import asyncio
import gzip
import re
from collections.abc import Callable
from urllib.parse import quote, urlencode

import httpx
import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
lazy from fastapi import FastAPI
lazy from sqlalchemy import Engine

from services.archive.check_results import INDICATOR_CHECKS
from services.portal.core.rendering.formatting import Formatter
from services.reporting.read_models.progress import STEPS
from services.reporting.read_models.year.cycles import MILESTONES
from tests.portal.site.crawler import crawled
from tests.portal.support.html import Page
from tests.portal.support.sites import site_on
from tests.reporting.entries import CYCLE, MINISTRY, Entries
from tests.reporting.year import founding
from tests.support.empty_read_models import start_projector
from thidua.audit.checks import Verdict
from thidua.contracts import ballots as b
from thidua.contracts import rulebook as r
from thidua.contracts import units as u
from thidua.contracts.base import EvidenceV2
from thidua.refusals import Code, problem
from thidua.words.codes import WORDS

YEAR = f"/nam/{CYCLE}"
CODES = {
    code
    for words in WORDS.values()
    for code, word in words.items()
    if "-" in code and code not in f"{word.vi} {word.en}".lower()
}
"""Codes that no page may show where a word is meant."""
ENGLISH = {"roll-call", "half-year", "cross-check", "self-score"}
ADDRESSES = [
    "/",
    "/don-vi",
    "/don-vi/{}",
    "/cum/{}/{}",
    "/su-kien",
    "/su-kien/{}",
    "/tu-choi",
    "/de-rieng",
    "/kiem-tra",
    "/bien-nhan",
    "/in-thu",
    "/in-thu.docx?layout={}",
    "/thong-ke?nam={}",
    "/thong-ke?co-quan={}",
    "/nam/BVHTTDL/BGPB/2020/in-bang-khen.docx?which={}",
    "/nam/{}/{}/{}",
    "/nam/BVHTTDL/BGPB/2020/bo-phieu/{}",
    "/nam/BVHTTDL/BGPB/2020/don-vi/{}",
    "/nam/BVHTTDL/BGPB/{}/xep-hang",
    "/v1/units/{}",
    "/v1/timeline/{}",
    "/v1/cycles/{}/{}/{}/board",
    "/v1/cycles/BVHTTDL/BGPB/{}/dossiers",
    "/v1/clusters/{}/{}/officers",
    "/v1/outcome",
    "/static/{}",
]


async def page_at(client: httpx.AsyncClient, path: str) -> Page:
    answer = await client.get(path)
    assert answer.status_code == 200, path
    return Page.read(answer.text)


@pytest.mark.system
async def test_every_link_leads_to_a_whole_page_in_words(client: httpx.AsyncClient) -> None:
    pages = await crawled(client)
    assert len(pages) > 200
    for path, page in pages.items():
        assert page.faults == [], path
        assert page.language == ("en" if path.startswith("/en/") else "vi"), path
        assert page.headings.count("h1") == 1, path
        assert "noi-dung" in page.ids, path
        assert "SỔ THỬ / SANDBOX" in page.text, path
        assert re.search(r"(vị trí nhật ký|log position) [0-9]", page.text), path
        assert not re.search(
            r"\bNone\b|\bundefined\b|\{\{|\{%|\}\}|<built-in|Traceback", page.text
        ), path
        stray = CODES.intersection(re.findall(r"[\w-]+", page.text))
        # What a step is called in English is sometimes its code.
        assert stray <= (ENGLISH if path.startswith("/en/") else set()), path
    assert len([path for path in pages if path.startswith("/en/")]) == len(pages) // 2


async def test_every_page_has_a_twin_in_the_other_language(client: httpx.AsyncClient) -> None:
    for path in ("/", "/don-vi/LCA", f"{YEAR}/xep-hang", f"{YEAR}/bo-phieu/phieu-1"):
        vietnamese, english = await page_at(client, path), await page_at(client, f"/en{path}")
        assert f"/en{path}" in vietnamese.links
        assert path in english.links
        assert (vietnamese.language, english.language) == ("vi", "en")


async def test_the_board_shows_each_step_and_where_it_stands_in_the_log(
    client: httpx.AsyncClient,
) -> None:
    board = await page_at(client, YEAR)
    assert "Tiến độ thực hiện, tính đến ngày 26/03/2021" in board.text
    assert "✓ Đã xong" in board.text
    assert "⚠ Hoàn thành quá hạn" in board.text
    assert "hạn 24/03/2020" in board.text
    assert "Báo cáo năm" in board.text
    assert "Báo cáo sáu tháng" not in board.text
    assert any(re.fullmatch(r"/su-kien/\d+", link) for link in board.links)


async def test_points_and_money_are_written_as_people_here_write_them(
    client: httpx.AsyncClient,
) -> None:
    assert "98,5" in (await page_at(client, f"{YEAR}/xep-hang")).text
    assert "47.680.000 đồng" in (await page_at(client, f"{YEAR}/khen-thuong")).text
    assert "47,680,000 đồng" in (await page_at(client, f"/en{YEAR}/khen-thuong")).text
    assert "05/02/2021" in (await page_at(client, f"{YEAR}/khen-thuong")).text


async def test_titles_units_and_states_are_named(client: httpx.AsyncClient) -> None:
    awards = await page_at(client, f"{YEAR}/khen-thuong")
    for word in ("Cờ thi đua của Bộ", "Bằng khen của Bộ trưởng", "Sở VHTTDL Lào Cai", "Đã tặng"):
        assert word in awards.text
    english = await page_at(client, f"/en{YEAR}/khen-thuong")
    for word in ("Emulation flag of the Ministry", "Department of Culture of Lào Cai", "Awarded"):
        assert word in english.text


async def test_a_ballot_shows_its_figures_and_the_threshold(client: httpx.AsyncClient) -> None:
    ballot = await page_at(client, f"{YEAR}/bo-phieu/phieu-1")
    for word in ("Cờ thi đua của Bộ", "Phát ra 7", "Thu về 7", "Hợp lệ 7", "Không hợp lệ 0"):
        assert word in ballot.text
    assert "Tỷ lệ cần đạt: từ 2/3 tổng số thành viên (5/7 phiếu)" in ballot.text


async def test_a_page_with_its_style_weighs_at_most_100_kb(client: httpx.AsyncClient) -> None:
    style = (await client.get("/static/thidua.css")).content
    for path in (
        "/",
        YEAR,
        f"{YEAR}/xep-hang",
        f"{YEAR}/bo-phieu",
        "/su-kien?most=500",
        "/du-lieu-mo",
    ):
        page = (await client.get(path)).content
        assert len(gzip.compress(page)) + len(gzip.compress(style)) < 100_000, path


async def test_neighbours_are_one_step_apart(client: httpx.AsyncClient) -> None:
    unit = await page_at(client, f"{YEAR}/don-vi/LCA")
    assert {f"{YEAR}/diem", f"{YEAR}/hoi-nghi", "/don-vi/LCA"} <= set(unit.links)
    assert any(link.startswith("/su-kien?") for link in unit.links)
    for path in (f"{YEAR}/xep-hang", f"{YEAR}/bo-phieu", f"{YEAR}/giao-uoc"):
        assert f"{YEAR}/don-vi/LCA" in (await page_at(client, path)).links


async def test_a_refused_event_says_why_and_what_to_do_on_its_page(
    client: httpx.AsyncClient,
) -> None:
    refused = await page_at(client, "/tu-choi")
    [position, *_] = [link for link in refused.links if re.fullmatch(r"/su-kien/\d+", link)]
    page = await page_at(client, position)
    assert "Vì sao bị từ chối" in page.text
    assert "Cách khắc phục" in page.text


@pytest.mark.parametrize(
    "path", ["/khong-co", "/don-vi/ZZZ", "/nam/BVHTTDL/BGPB/1999", f"{YEAR}/bo-phieu/khong-co"]
)
async def test_an_unknown_page_says_so_in_words(path: str, client: httpx.AsyncClient) -> None:
    for prefix, words in (("", "Không tìm thấy"), ("/en", "Not found")):
        answer = await client.get(prefix + path)
        assert answer.status_code == 404
        page = Page.read(answer.text)
        assert page.faults == []
        assert words in page.text


async def test_pages_take_nothing_from_elsewhere(client: httpx.AsyncClient) -> None:
    for path in ("/", "/khong-co", "/v1/units", "/static/thidua.css"):
        policy = (await client.get(path)).headers["content-security-policy"]
        assert policy.startswith("default-src 'self';")
        assert "unsafe" not in policy
    css = (await client.get("/static/thidua.css")).text
    assert "http" not in css
    assert "@import" not in css


@settings(max_examples=100, suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(
    address=st.sampled_from(ADDRESSES),
    parts=st.lists(
        st.text(max_size=12) | st.binary(max_size=6) | st.sampled_from(["0", "2020", "LCA"]),
        min_size=3,
    ),
    query=st.dictionaries(
        st.sampled_from(
            ["subject", "unit", "type", "before", "most", "version", "cycle", "as_of", "hash"]
        ),
        st.text(max_size=20) | st.integers().map(str) | st.just(CYCLE),
    ),
    english=st.booleans(),
)
def test_nonsense_in_an_address_never_breaks_the_site(
    site: FastAPI, address: str, parts: list[str | bytes], query: dict[str, str], english: bool
) -> None:
    path = address.format(*(quote(part, safe="") for part in parts))
    path = f"/en{path}" if english else path

    async def ask() -> httpx.Response:
        transport = httpx.ASGITransport(site)
        async with httpx.AsyncClient(transport=transport, base_url="http://site") as client:
            return await client.get(f"{path}?{urlencode(query)}")

    assert asyncio.run(ask()).status_code < 500


@pytest.mark.parametrize(
    ("kind", "codes"),
    [
        (
            "step",
            {
                *STEPS,
                "pledge-sent",
                "cluster-report",
                "period-report",
                "shortcoming",
                "target-results",
            },
        ),
        ("milestone", set(MILESTONES.values())),
        ("mode", set(b.Mode.__args__)),
        ("answer", set(b.Answer.__args__)),
        ("office", set(b.Office.__args__)),
        ("invalid", set(b.InvalidReason.__args__)),
        ("lamp", set(INDICATOR_CHECKS)),
        ("verdict", set(map(str, Verdict))),
        ("rule", set(r.Rule.__args__)),
        ("tie", {*r.TieStepV2.__args__, "equal", "ranking"}),
        ("next", set(b.OutcomeDecided.model_fields["next"].annotation.__args__)),
        ("closed by", set(b.BallotClosed.model_fields["reason"].annotation.__args__)),
    ],
)
def test_no_code_is_without_a_word(kind: str, codes: set[str]) -> None:
    assert set(WORDS[kind]) == codes


async def test_a_refusal_names_units_and_days_not_codes(client: httpx.AsyncClient) -> None:
    refused = (await page_at(client, "/tu-choi")).text
    assert "24/03/2020" in refused
    assert "2020-03-24" not in refused
    assert (
        "Sự kiện “đăng ký thi đua” của Sở VHTTDL Cao Bằng bị từ chối"
        in (await page_at(client, "/su-kien?most=500")).text
    )


async def test_the_site_reads_every_database(
    told: Engine, visit: Callable[[FastAPI], httpx.AsyncClient]
) -> None:
    async with visit(site_on(told)) as client:
        for under in ("", "/xep-hang", "/giao-uoc", "/bo-phieu", "/khen-thuong", "/ho-so"):
            await page_at(client, f"{YEAR}{under}")
        for path in ("/", "/don-vi/LCA", "/su-kien?unit=LCA", "/tu-choi", "/kiem-tra"):
            await page_at(client, path)
        assert (await client.get(f"/v1/timeline/{2**53}")).status_code == 404
        assert (await client.get(f"/v1/timeline?before={2**53}")).status_code == 200


@pytest.mark.parametrize(
    ("fact", "shown"),
    [
        ("2020-11-21T02:49:00+00:00", "09 giờ 49 ngày 21/11/2020"),
        ("2020-11-21T02:49:00.000Z", "09 giờ 49 ngày 21/11/2020"),
        ("2020-03-24", "24/03/2020"),
        ("2020-13-45", "2020-13-45"),
        ("2020-13-45T99:99:99Z", "2020-13-45T99:99:99Z"),
        ("9999-12-31T23:59:59Z", "9999-12-31T23:59:59Z"),
    ],
)
def test_a_moment_among_the_facts_of_a_refusal_is_shown_in_local_time_if_it_is_one(
    fact: str, shown: str
) -> None:
    told = problem(Code.BALLOT_CLOSED, {"ballot": "phieu-3", "closed": fact})
    assert shown in Formatter("vi").explain_refusal(told)["detail"]


def test_a_day_inside_a_phrase_is_written_as_in_the_language_of_the_page() -> None:
    told = problem(Code.DATE_INVALID, {"given": "2021-02-01", "expected": "<= 2021-01-15"})

    assert Formatter("vi").explain_refusal(told)["detail"] == (
        "Ngày, giờ phải ghi: không muộn hơn ngày 15/01/2021. Đã ghi: 01/02/2021."
    )
    assert Formatter("en").explain_refusal(told)["detail"] == (
        "The date should be: 2021-01-15 or earlier. Given: 2021-02-01."
    )


async def test_a_reason_that_looks_like_a_day_breaks_no_page(
    engine: Engine, visit: Callable[[FastAPI], httpx.AsyncClient]
) -> None:
    log = Entries()
    founding(log)
    log.publish_event(MINISTRY, u.CycleOpened(), at="2020-01-10 08:00")
    reasons = ("2020-99-99", "2020-99-99T99:99:99.000Z", "<script>alert(1)</script>")
    for reason in reasons:
        log.publish_event(MINISTRY, u.UnitSuspended(unit="LCA", reason=reason, basis=reason))
    projector = start_projector(engine)
    projector.apply(log.raw)
    async with visit(site_on(engine)) as client:
        page = await client.get(f"/su-kien?subject={CYCLE}")
    assert page.status_code == 200
    for reason in reasons[:2]:
        assert reason in page.text
    assert re.findall(r"<script[^>]*>", page.text) == [
        f'<script type="module" src="/ban-lam-viec/tep/{name}.js">'
        for name in ("events_page", "demo_control")
    ]
    assert Page.read(page.text).faults == []


async def test_a_units_page_says_which_files_the_store_holds_and_who_else_uses_them(
    engine: Engine, visit: Callable[[FastAPI], httpx.AsyncClient]
) -> None:
    log = Entries()
    founding(log)
    log.publish_event(MINISTRY, u.CycleOpened(), at="2020-01-10 08:00")
    held, missing = "a" * 64, "b" * 64
    files = tuple(
        EvidenceV2(sha256=one, bytes=10, name="Báo cáo <1>.pdf") for one in (held, missing)
    )
    log.publish_event("/units/LCA", u.ReportSubmitted(unit="LCA", kind="yearly", evidence=files))
    log.publish_event(
        "/units/HGI", u.ReportSubmitted(unit="HGI", kind="yearly", evidence=files[:1])
    )
    for code in ("LCA", "HGI"):
        stored = EvidenceV2(sha256=held, bytes=10, name="aaaaaaaa.pdf")
        log.publish_event("/services/door", u.EvidenceStored(unit=code, evidence=stored))
    projector = start_projector(engine)
    projector.apply(log.raw)
    async with visit(site_on(engine)) as client:
        page = await page_at(client, f"{YEAR}/don-vi/LCA")
        english = await page_at(client, f"/en{YEAR}/don-vi/LCA")
    assert "✓ đã nhận tệp" in page.text
    assert page.text.count("chưa nhận được tệp") == 1
    assert "Báo cáo <1>.pdf" in page.text
    assert f"{YEAR}/don-vi/HGI" in page.links
    assert "file not received yet" in english.text
    assert "the same file is used by" in english.text


@pytest.mark.parametrize("root", ["", "/en"])
async def test_the_menu_marks_the_page_one_is_on_and_no_other(
    root: str, client: httpx.AsyncClient
) -> None:
    for path in ("/", "/tim", "/tro-giup"):
        text = (await client.get(root + path)).text
        assert text.count('aria-current="page"') == 1
        assert f'href="{root}{path}" aria-current="page"' in text
    assert "aria-current" not in (await client.get(f"{root}/no-such-page")).text


async def test_a_page_of_a_year_that_has_nothing_yet_leads_to_what_is_next(
    client: httpx.AsyncClient,
) -> None:
    for under in ("xep-hang", "bo-phieu", "khen-thuong", "ho-so"):
        text = (await client.get(f"/nam/BVHTTDL/BGPB/2021/{under}")).text
        assert '<a href="/nam/BVHTTDL/BGPB/2021">Xem việc tiếp theo của năm</a>' in text, under
