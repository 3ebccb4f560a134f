"""The year's papers: each from the page and from a copy of the archive, the same to the byte; no code where a name belongs."""

import io
import json
import re
from contextlib import suppress
from decimal import Decimal, InvalidOperation
from pathlib import Path
from typing import Final

import httpx
import openpyxl
import pytest

from services.portal.features.papers.catalogue import DOCUMENT_KINDS
from services.reporting.engine.database import open_engine
from tests.audit.commands import run
from tests.portal.support.html import Page
from tests.portal.support.sites import site_on
from tests.portal.support.word_files import read_word
from tests.support.empty_read_models import start_projector
lazy from tests.audit.copies import Copy

CYCLE = "BVHTTDL/BGPB/2020"
PAPERS = f"/nam/{CYCLE}/van-ban"
CODES = re.compile(
    r"\b(phieu-\d|truong-ban|uy-vien|co-bo|bang-khen-bo|doan-\d|khach-du-lich|ca-nam|LCA|HGI|cross-check|None)\b"
)
OF_2020: Final = {
    kind for kind in DOCUMENT_KINDS if not kind.endswith(("dot-xuat", "chinh-bien-ban"))
}
"""Nobody was commended beside the yearly awards."""


@pytest.fixture(scope="module")
def papers(sealed_year: Copy, tmp_path_factory: pytest.TempPathFactory) -> dict[str, bytes]:
    """Every paper of the seed year, written from its archive, by file name."""
    folder = tmp_path_factory.mktemp("papers")
    result = run(sealed_year, folder, "paper", CYCLE, "--into", str(folder / "to"))
    assert result.exit_code == 0, result.output
    return {path.name: path.read_bytes() for path in (folder / "to").iterdir()}


@pytest.fixture(scope="module")
def site(sealed_year: Copy, tmp_path_factory: pytest.TempPathFactory) -> httpx.AsyncClient:
    """The pages over the same archive."""
    folder = tmp_path_factory.mktemp("site")
    projector = start_projector(engine := open_engine(f"sqlite:///{folder}/read.sqlite3"))
    projector.apply(list(enumerate(sealed_year.entries(), 1)))
    transport = httpx.ASGITransport(site_on(engine, sealed_year.folder.parent))
    return httpx.AsyncClient(transport=transport, base_url="http://site")


def test_the_seed_year_has_every_kind_of_paper(papers: dict[str, bytes]) -> None:
    # In 2020 nobody was commended beside the yearly awards.
    expected = {
        kind for kind in DOCUMENT_KINDS if not kind.endswith(("dot-xuat", "chinh-bien-ban"))
    }
    assert {
        kind for kind in DOCUMENT_KINDS if any(n.startswith(f"{kind}-BGPB-") for n in papers)
    } == expected


def words(papers: dict[str, bytes]) -> dict[str, list[str]]:
    """The Word files: every text of each, without the name's ending."""
    return {
        name.removesuffix(".docx"): read_word(raw).lines
        for name, raw in papers.items()
        if name.endswith(".docx")
    }


def test_a_paper_says_names_and_no_codes(papers: dict[str, bytes]) -> None:
    for name, told in words(papers).items():
        assert [text for text in told if CODES.search(text)] == [], name


def plain(shown: object) -> str:
    """A text as it is, a figure without the places and dots that a paper or a sheet writes it with."""
    with suppress(InvalidOperation):
        figure = shown.replace(".", "").replace(",", ".") if isinstance(shown, str) else f"{shown}"
        return f"{Decimal(figure).normalize():f}"
    return f"{shown}".replace("\N{NO-BREAK SPACE}", " ")


def test_lists_are_workbooks_too_and_say_what_the_word_file_says(papers: dict[str, bytes]) -> None:
    books = {name.removesuffix(".xlsx"): raw for name, raw in papers.items() if "xlsx" in name}
    lists = {code for code in OF_2020 if DOCUMENT_KINDS[code].is_list}
    assert {name.partition("-BGPB-")[0] for name in books} == lists
    said = words(papers)
    for name, raw in books.items():
        book = openpyxl.load_workbook(io.BytesIO(raw))
        shown = {plain(cell) for sheet in book for row in sheet.values for cell in row}
        assert [text for text in said[name] if text and plain(text) not in shown] == [], name


@pytest.mark.system
async def test_each_page_shows_its_paper_and_gives_the_file_that_the_archive_gives(
    papers: dict[str, bytes], site: httpx.AsyncClient
) -> None:
    left = dict(papers)
    listed = Page.read((await site.get(PAPERS)).text)
    links = [link for link in listed.links if link.startswith(f"{PAPERS}/")]
    outlines = {
        f"{PAPERS}/{kind}/{rest.split('-')[0]}"
        for name in words(papers)
        for kind, _, rest in [name.partition("-BGPB-2020-")]
        if DOCUMENT_KINDS[kind].filled
    }.difference(links)
    assert f"{PAPERS}/bao-cao-thanh-tich/LCA" in outlines
    links += outlines
    assert len(links) == len(words(papers))
    for link in links:
        answer = await site.get(link)
        page = Page.read(answer.text)
        assert (answer.status_code, page.faults) == (200, []), link
        files = [one for one in page.links if one.startswith(f"{link}.")]
        assert f"{link}.docx" in files
        for one in files:
            file = await site.get(one)
            name = file.headers["content-disposition"].partition('"')[2].rstrip('"')
            assert file.content == left.pop(name), one
    assert left == {}


async def test_the_same_details_give_the_same_file_as_the_site(
    sealed_year: Copy, site: httpx.AsyncClient, tmp_path: Path
) -> None:
    typed = {"thu-truong/LCH": "Bà Zxq Thị A", "BGPB/to-trinh/ca-nam/so": "07"}
    given, words = tmp_path / "details.json", ("paper", CYCLE, "to-trinh", "--json", "--details")
    given.write_text(
        json.dumps(typed | {"authority": "BVHTTDL", "year": "2020"}), encoding="utf-8-sig"
    )
    result = run(sealed_year, tmp_path, *words, str(given), "--into", str(tmp_path / "to"))
    form = {f"ghi/{key}": text for key, text in typed.items()}
    served = await site.post(f"{PAPERS}/to-trinh/ca-nam.docx", data=form)

    [written] = (tmp_path / "to").glob("*.docx")
    assert written.read_bytes() == served.content
    assert "Zxq Thị A" in read_word(served.content).lines
    assert served.headers["cache-control"] == "no-store"
    left = json.loads(result.stdout)["blanks"]
    assert ("BGPB/to-trinh/ca-nam/ngay" in left, left.keys() & typed.keys()) == (True, set())
    by_address = await site.get(f"{PAPERS}/to-trinh/ca-nam.docx", params=form)
    assert "Zxq" not in read_word(by_address.content).text

    for wrong in ("[]", '{"year": "2019"}', '{"BGPB/to-trinh/ca-nam/ngay": "31/2/2020"}'):
        given.write_text(wrong, encoding="utf-8")
        refused = run(sealed_year, tmp_path, *words, str(given), "--into", str(tmp_path / "no"))
        assert (refused.exit_code, list(tmp_path.glob("no/*"))) == (2, [])
    form = {"ghi/BGPB/to-trinh/ca-nam/ngay": "31/2/2020"}
    page = await site.post(f"{PAPERS}/to-trinh/ca-nam.docx", data=form)
    assert (page.status_code, "Ngày ký" in page.text) == (422, True)


async def test_what_has_no_facts_yet_is_not_found(
    sealed_year: Copy, site: httpx.AsyncClient, tmp_path: Path
) -> None:
    for missing in (
        "to-trinh/ca-nam?as_of=60",
        "giao-uoc/ca-nam.xlsx",
        "to-trinh/ca-nam.pdf",
        "to-trinh/LCA",
        "dang-ky/XXX",
        "khac/ca-nam",
    ):
        assert (await site.get(f"{PAPERS}/{missing}")).status_code == 404, missing
    early = run(
        sealed_year, tmp_path, "paper", CYCLE, "to-trinh", "--at", "60", "--into", str(tmp_path)
    )
    assert early.exit_code == 2
    assert "chưa đủ số liệu" in early.output


def test_a_file_that_somebody_completed_is_not_overwritten(
    sealed_year: Copy, tmp_path: Path
) -> None:
    words = ("paper", CYCLE, "giao-uoc", "--into", str(tmp_path / "to"))
    assert run(sealed_year, tmp_path, *words).exit_code == 0
    [path] = (tmp_path / "to").iterdir()
    path.write_bytes(b"signed")
    assert "không ghi đè" in run(sealed_year, tmp_path, *words).output
    assert path.read_bytes() == b"signed"


async def test_a_dossier_has_the_same_bytes_from_the_archive_and_from_the_page(
    sealed_year: Copy, site: httpx.AsyncClient, tmp_path: Path
) -> None:
    """Before the units sent theirs: afterwards the page gives what is public, and the desk adds the rest."""
    words = ("--evidence", str(tmp_path), "--into", str(tmp_path / "to"), "--at", "2020-11-29")
    made = run(sealed_year, tmp_path, "paper", CYCLE, *words)
    assert made.exit_code == 0, made.output
    files = sorted((tmp_path / "to").iterdir())
    assert len(files) == 7
    unit, position = files[0].stem.split("-")[-2:]
    answer = await site.get(f"/nam/{CYCLE}/ho-so/{unit}.zip?as_of={position}")
    assert answer.content == files[0].read_bytes()


def test_dossiers_of_a_year_that_the_log_lacks_are_an_error(sealed_year, tmp_path):
    words = ("--evidence", str(tmp_path), "--into", str(tmp_path / "to"))
    result = run(sealed_year, tmp_path, "paper", "BVHTTDL/BGPB/2002", *words)
    assert result.exit_code == 2
    assert "BVHTTDL/BGPB/2002" in result.output


def test_files_that_are_not_in_the_folder_are_named_and_nothing_is_written(
    sealed_year: Copy, tmp_path: Path
) -> None:
    words = ("--evidence", str(tmp_path), "--into", str(tmp_path / "to"))
    lost = run(sealed_year, tmp_path, "paper", CYCLE, *words)
    assert lost.exit_code == 2
    assert "Tờ trình (mẫu 02)" in lost.output
    assert [*(tmp_path / "to").iterdir()] == []
