"""Withheld text appears nowhere: a year with a marker in every free-text field is withheld and then read in every way."""

import io
import json
import re
import zipfile
from collections import Counter
from html import unescape

import pytest

from services.reporting.engine.withholding import WITHHELD
from services.reporting.projector.fingerprint import compute_fingerprints
from services.reporting.read_models.catalogue import ALL
from tests.portal.features.takedowns.withheld_year import (
    MARKER,
    REASON,
    withheld_year,
)
from tests.portal.support.sites import followed, seal, site_on
from tests.reporting.entries import MINISTRY, Entries
from tests.reporting.year import founding
from thidua.contracts import units as u
from thidua.contracts.remedies import identifying_fields

SKIPPED = re.compile(r"^/(en|static)\b|\.xlsx$|\?.*&|as_of=|^/(du-lieu-mo|tro-giup)/")
"""Translations, Help, and other formats, filters and dates of what the crawl reads anyway."""


def text_of(content):
    if not content.startswith(b"PK"):
        return content.decode(errors="ignore")
    with zipfile.ZipFile(io.BytesIO(content)) as archive:
        return " ".join(text_of(archive.read(name)) for name in archive.namelist())


async def crawl(client, start, alike=1):
    """Return the text behind every kind of link, where links of one kind differ only in a number or a unit."""
    texts, waiting, kinds = {}, list(start), Counter()
    while waiting:
        path = waiting.pop()
        response = await client.get(path)
        assert response.status_code < 500, path
        texts[path] = text_of(response.content)
        for link in re.findall(r'(?:href|data-archive)="(/[^"#]*)', texts[path]):
            kind = re.sub(
                r"=[^&]*|\b([A-Z][A-Z0-9-]+|\d+|[0-9a-f]{8,}|[\w-]{43})\b", "…", unescape(link)
            )
            if not SKIPPED.search(link) and kinds[kind] < alike and unescape(link) not in texts:
                kinds[kind] += 1
                waiting.append(unescape(link))
    return texts


@pytest.mark.system
async def test_no_page_export_or_document_shows_withheld_text(tmp_path, visit):
    year, log, before, positions = withheld_year("cum-so+")
    with followed(log, tmp_path) as engine:
        async with visit(site_on(engine, seal(log, tmp_path / "archive"))) as client:
            types = {
                json.loads((await client.get(f"/v1/timeline/{n}")).text)["data"]["type"]: n
                for n in range(1, before + 1)
            }
            api = (await client.get("/v1/openapi.json")).json()["paths"]
            authority, cluster, number = year.cycle.split("/")
            unit = next(s.data.unit for s in year.steps if isinstance(s.data, u.ReportSubmitted))
            values = {"authority": authority, "cluster": cluster, "year": number, "code": unit}
            start = [
                "/",
                *(f"/ban-lam-viec/{code}" for code in (authority, unit)),
                *(
                    f"{page}/{n}"
                    for n in types.values()
                    for page in ("/su-kien", "/ban-lam-viec/ban-nop")
                ),
                *(f"/du-lieu-mo/{table.name}.csv" for model in ALL for table in model.tables),
                *(re.sub(r"{(\w+)}", lambda name: values.get(name[1], "1"), path) for path in api),
                *(
                    f"{page}?as_of={before}"
                    for page in (
                        f"/nam/{year.cycle}/don-vi/{unit}",
                        "/su-kien",
                        f"/su-kien/{positions[-1]}",
                    )
                ),
            ]
            texts = await crawl(client, start)
            found = (await client.get("/tim", params={"q": MARKER})).text
    leaks = {
        path: re.findall(f".{{0,60}}{MARKER}.{{0,60}}", text, re.IGNORECASE)[:2]
        for path, text in texts.items()
        if MARKER in text.lower()
    }
    assert leaks == {}
    assert "/su-kien/" not in found.partition("<main")[2].partition("</main>")[0]
    for kind in (".docx", ".csv", "as_of=", "/v1/", "/ban-lam-viec/", "/nam/"):
        assert any(kind in path and WITHHELD in text for path, text in texts.items()), kind


def report(unit, summary):
    return u.ReportSubmitted(unit=unit, kind="yearly", summary=summary)


@pytest.mark.everyday("takedowns")
async def test_a_withholding_covers_one_units_text_changes_no_row_and_can_be_withdrawn(
    tmp_path, visit
):
    secret, log = "Khiển trách một viên chức phòng Tổng hợp", Entries(judge=3)
    founding(log)
    log.publish_event("/units/HGI", report("HGI", secret))
    log.publish_event("/units/LCA", report("LCA", secret))
    position = len(log.raw)
    log.refuse(
        "/units/LCA",
        report("LCA", "Số căn cước 014085001234"),
        "CYCLE_UNKNOWN",
        {"given": "x", "subject": "x"},
    )
    withholding = u.TextWithheld(position=position, reason=REASON)
    log.publish_event(
        "/authorities/OTHER", withholding.model_copy(update={"position": position - 1}), "OTHER"
    )
    log.publish_event(MINISTRY, withholding)
    undo = u.RegistryEventWithdrawn(
        event=withholding.word(), item=identifying_fields(withholding), reason="Ẩn nhầm mục"
    )
    prints = []
    for is_withheld in (True, False):
        folder = tmp_path / str(is_withheld)
        folder.mkdir()
        with followed(log, folder) as engine:
            async with visit(site_on(engine, seal(log, folder / "archive"))) as client:
                own, other, refused = [
                    (await client.get(f"/su-kien/{position + n}")).text for n in (0, -1, 1)
                ]
                found = (await client.get("/tim", params={"q": "khien trach"})).text
            prints.append(compute_fingerprints(engine)["scores"])
        assert (secret not in own, REASON in own, 'class="bytes"' not in own) == (is_withheld,) * 3
        assert secret in other
        assert (f'/{position}"' not in found, f'/{position - 1}"' in found) == (is_withheld, True)
        assert "014085001234" not in refused
        assert 'class="bytes"' not in refused
        log.publish_event(MINISTRY, undo)
    assert prints[0] == prints[1]
