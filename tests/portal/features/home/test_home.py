"""The public home page, the page frame and the ranking chart."""

from __future__ import annotations

import re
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
from tests.reporting.entries import CYCLE, MINISTRY
from tests.reporting.year import year_2020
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
    everything = (await client.get("/don-vi?bang=1.csv")).text
    monkeypatch.setattr(routes, "UNITS_PER_PAGE", 3)

    assert len((await main_of(client, "/don-vi")).xpath(".//tbody/tr")) == 3
    assert (await client.get("/don-vi?bang=1.csv")).text == everything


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
    assert len(header.xpath(".//a")) <= 5
    assert "Liên hệ: Bộ phận thi đua, khen thưởng của Bộ Văn hóa" in text_of(footer)
    assert not re.search(r"mục \d|[0-9a-f]{32}|JSON", text_of(page.find(".//main")))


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
