"""What receivers see: submissions, their files, and what an answer form answers."""

from __future__ import annotations

import io
import json
import re
import zipfile
from html import unescape

import httpx
import pytest

from tests.portal.desk.open_desk import OpenDesk
from tests.portal.pages.html import Page

CYCLE = "BVHTTDL/BGPB/2020"
DESK = "/ban-lam-viec"


@pytest.fixture(scope="module")
def client(tmp_path_factory):
    """Provide the seed year just before the first protest is answered."""
    folder = tmp_path_factory.mktemp("receiving")
    with (
        OpenDesk(folder, lambda line: "protest-resolved" in line.type) as desk,
        httpx.Client(base_url=desk.url(""), timeout=60) as client,
    ):
        yield client


def text_of(response):
    page = Page.read(response.text)
    assert page.faults == []
    return " ".join(page.text.split())


def report_of(client, unit):
    links = re.findall(
        rf'href="({DESK}/ban-nop/\d+)">Báo cáo năm', client.get(f"/nam/{CYCLE}/don-vi/{unit}").text
    )
    return client.get(links[0])


def test_a_submission_shows_its_sender_its_files_and_a_named_receipt(client):
    response = report_of(client, "LCA")
    assert "Nơi gửi: Sở VHTTDL Lào Cai" in text_of(response)
    assert re.search(r'data-file="Sở VHTTDL Lào Cai - [^"]+ - 2020"', response.text)
    assert 'download="Biên nhận - Sở VHTTDL Lào Cai - Báo cáo năm - 2020.json"' in response.text
    assert f"{DESK}/LCA/sua-sai?muc=" in response.text


def test_a_visitor_without_a_key_is_told_how_to_get_access(client):
    [link, *_] = re.findall(rf'href="({DESK}/mo-tep/[^"]+)"', report_of(client, "LCA").text)
    assert "Chưa có khóa: hãy đề nghị" in text_of(client.get(unescape(link)))


def test_a_position_without_a_submission_leads_to_the_entry_page(client):
    assert client.get(f"{DESK}/ban-nop/99999").headers["location"] == "/su-kien/99999"


def test_the_archive_has_every_report_under_the_name_of_its_unit(client):
    page = client.get(f"/en{DESK}/bao-cao/{CYCLE}")
    archive = client.get(re.search(r'data-archive="([^"]+)"', page.text)[1])
    names = zipfile.ZipFile(io.BytesIO(archive.content)).namelist()
    assert "so-vhttdl-lao-cai-bao-cao-nam-2020.docx" in names
    assert len(set(names)) == page.text.count(f"{DESK}/ban-nop/") >= 7
    for part in json.loads(re.search(r"data-parts='([^']*)'", page.text)[1]):
        assert f"{part['stem'].rpartition('-tep-')[0]}.docx" in names
