"""The public home page, the page frame and the ranking chart."""

import re
from datetime import date
from types import SimpleNamespace

import pytest
from fastapi import FastAPI
from lxml import html
from pydantic import ValidationError

from services.archive.store import SealedLog
from services.portal.core.rendering.branding import Branding
from services.portal.features.home import home_page
from services.portal.features.registry import routes
from services.portal.features.scoring.ranking_chart import ranking_chart
from services.portal.site import STATIC, add_site
from services.reporting.settings import ArchiveReaderSettings
from tests.portal.support.html import Page
from tests.portal.support.sites import followed, site_on
from tests.reporting.entries import CYCLE, MINISTRY, NEXT, Entries, unit
from tests.reporting.year import founding, spring, year_2020
from thidua.contracts import ballots as b
from thidua.contracts import units as u

YEAR = f"/nam/{CYCLE}"


async def main_of(client, path):
    response = await client.get(path)
    assert response.status_code == 200, path
    assert Page.read(response.text).faults == []
    return html.fromstring(response.text).find(".//main")


def text_of(element):
    return " ".join(element.text_content().split())


def summaries(main):
    return [card.find(".//h2/a").get("href") for card in main.find_class("summary")]


async def test_the_home_page_shows_the_latest_results_and_no_late_reporters(client):
    main = await main_of(client, "/")

    assert summaries(main) == [YEAR]
    assert "1 Sở VHTTDL Lào Cai 98,5" in text_of(main)
    assert "Cờ thi đua của Bộ Đã tặng Sở VHTTDL Lào Cai Sở VHTTDL Lai Châu" in text_of(main)
    assert not re.search("muộn|quá hạn|từ chối", text_of(main), re.IGNORECASE)


async def test_the_home_page_names_next_years_officers_and_counts_reports_and_signatures(client):
    [story] = (await main_of(client, "/")).find_class("story")

    assert [text_of(part) for part in story] == [
        "Báo cáo năm 7/7 đơn vị đã nộp",
        (
            "Điều hành năm 2021 Cụm trưởng: Sở VHTTDL Lào Cai, được bầu và được công nhận"
            " Cụm phó: Sở VHTTDL Hà Giang, được bầu và được công nhận"
        ),
        "Giao ước thi đua 2020: 7/7 đơn vị đã ký 2021: 7/7 đơn vị đã ký",
    ]


async def test_the_home_page_names_only_those_who_reported_and_a_chair_without_a_vote(
    tmp_path, visit
):
    log = Entries()
    founding(log)
    spring(log)
    report = u.ReportSubmitted(unit="CBG", kind="yearly", summary="Hoàn thành")
    log.publish_event(unit("CBG"), report, at="2020-10-20 08:00")
    log.publish_event(MINISTRY, u.CycleOpened(), NEXT)
    named = b.OfficerCarriedOver(
        office="chair", unit="HGI", elected_on=date(2020, 10, 20), basis="QĐ 2"
    )
    log.publish_event(MINISTRY, named, NEXT)
    with followed(log, tmp_path) as engine:
        async with visit(site_on(engine)) as client:
            [(reports, officers, _)] = (await main_of(client, "/?nam=2020")).find_class("story")

    assert text_of(reports) == "Báo cáo năm 1/7 đơn vị đã nộp Sở VHTTDL Cao Bằng"
    assert text_of(officers).endswith("Sở VHTTDL Hà Giang, do cơ quan chủ trì ghi nhận")


async def test_a_value_links_to_its_entry_and_the_download_keeps_its_column(client):
    path = "/cum/BVHTTDL/BGPB"
    members = (await main_of(client, path)).xpath(".//table")[-1]
    [link] = members.xpath("./tbody/tr[1]//a[starts-with(@href, '/su-kien/')]")
    download = (await client.get(f"{path}?bang=thanh-vien.csv")).text.splitlines()

    assert link.text == "01/04/2008"
    assert "Bản ghi" not in text_of(members)
    assert download[0].endswith(",Bản ghi")
    assert {line.count(",") for line in download} == {3}


async def test_the_progress_page_folds_its_history(client):
    main = await main_of(client, YEAR)
    [history] = main.xpath("./details[not(@open)]")

    assert [text_of(heading) for heading in history.iter("h2")] == ["Các mốc của cụm", "Mới nhất"]


@pytest.mark.everyday("home")
async def test_the_home_page_filters_and_pages_the_clusters(tmp_path, visit, monkeypatch):
    log = year_2020()
    formed = u.ClusterFormed.model_validate_json(
        '{"cluster": "SONG", "name_vi": "Cụm Sông Xanh", "valid_from": "2020-01-01", "basis": "QĐ 1"}'
    )
    log.publish_event(MINISTRY, formed, subject="BVHTTDL")
    log.publish_event(MINISTRY, u.CycleOpened(), subject="BVHTTDL/SONG/2020")
    second = "/nam/BVHTTDL/SONG/2020"
    monkeypatch.setattr(home_page, "CLUSTERS_PER_PAGE", 1)
    with followed(log, tmp_path) as engine:
        async with visit(site_on(engine)) as client:
            first = await main_of(client, "/")
            [next_page] = first.xpath(".//a[@rel='next']/@href")
            assert summaries(first) == [YEAR]
            assert summaries(await main_of(client, next_page)) == [second]
            assert summaries(await main_of(client, "/?cum=BVHTTDL/SONG")) == [second]
            assert summaries(await main_of(client, "/?nam=2021&cum=")) == ["/nam/BVHTTDL/BGPB/2021"]
            none = await main_of(client, "/?nam=2021&cum=BVHTTDL/SONG")
            assert "Không có năm thi đua phù hợp" in text_of(none)


async def test_the_list_of_units_is_paged_and_exported_whole(client, monkeypatch):
    everything = (await client.get("/don-vi?bang=don-vi.csv")).text
    monkeypatch.setattr(routes, "UNITS_PER_PAGE", 3)

    assert len((await main_of(client, "/don-vi")).xpath(".//tbody/tr")) == 3
    assert (await client.get("/don-vi?bang=don-vi.csv")).text == everything


@pytest.mark.parametrize(
    "path",
    ["/", "/tro-giup", "/don-vi/LCA", "/cum/BVHTTDL/BGPB"]
    + [
        f"{YEAR}/{page}"
        for page in ("xep-hang", "khen-thuong", "bo-phieu", "giao-uoc", "don-vi/LCA")
    ],
)
async def test_a_page_has_a_short_header_and_a_contact_and_no_log_positions(path, client):
    page = html.fromstring((await client.get(path)).text)
    [header], [footer] = page.find_class("masthead"), page.find_class("footer")

    assert "Bộ Văn hóa, Thể thao và Du lịch" in text_of(header)
    assert len(header.xpath(".//nav//a")) <= 5
    assert header.xpath(".//a[@hreflang='en']/@href") == [f"/en{path}"]
    assert "Liên hệ: Bộ phận thi đua, khen thưởng của Bộ Văn hóa" in text_of(footer)
    assert not re.search(r"mục \d|chi tiết|[0-9a-f]{32}|JSON", text_of(page.find(".//main")))


async def test_an_installation_shows_its_own_logo_and_contact(engine_2020, tmp_path, visit):
    logo = tmp_path / "logo.png"
    logo.write_bytes(b"\x89PNG")
    settings = ArchiveReaderSettings(
        origin="sandbox.test/p0", site_logo=str(logo), site_contact="Phòng <TĐKT>"
    )
    app, branding = FastAPI(), Branding.from_settings(settings)
    add_site(app, engine_2020, SealedLog(tmp_path), sandbox=True, branding=branding)

    async with visit(app) as client:
        image = await client.get("/static/logo")
        assert (image.content, image.headers["content-type"]) == (b"\x89PNG", "image/png")
        assert "Phòng &lt;TĐKT&gt;" in (await client.get("/khong-co")).text
    with pytest.raises(ValidationError, match="PNG, JPEG"):
        ArchiveReaderSettings(origin="sandbox.test/p0", site_logo=str(tmp_path / "absent.png"))


def test_the_style_sheets_use_nothing_that_office_browsers_lack():
    sheets = [*STATIC.glob("*.css"), STATIC.parents[3] / "ballots/page/static/page.css"]
    for sheet in sheets:
        assert not re.search(r":has\(|color-mix|&|@container|subgrid", sheet.read_text("utf-8")), (
            sheet
        )


def ranked(*scores):
    rows = [SimpleNamespace(unit=unit, total=total) for unit, (total, _) in enumerate(scores)]
    return rows, {unit: own for unit, (_, own) in enumerate(scores)}


def test_the_chart_spreads_close_scores_over_a_labelled_axis():
    chart = ranking_chart(*ranked(("98.5", "98"), ("94", "95.5")))

    assert [tick for tick, _ in chart.ticks] == [94, 95, 96, 97, 98, 99]
    assert [(dot.total_at, dot.self_score_at) for dot in chart.dots] == [
        ("90.0", "80.0"),
        ("0.0", "30.0"),
    ]


@pytest.mark.parametrize("scores", [("1000", "0"), ("0.02", "0.01"), ("3", "-7.5")])
def test_the_axis_holds_every_score_with_few_labels(scores):
    chart = ranking_chart(*ranked(*((score, score) for score in scores)))

    assert 2 <= len(chart.ticks) <= 7
    assert all(0 <= float(dot.total_at) <= 100 for dot in chart.dots)


def test_equal_scores_have_no_chart():
    assert ranking_chart(*ranked(("90", "90.0"), ("90.00", "90"))) is None
