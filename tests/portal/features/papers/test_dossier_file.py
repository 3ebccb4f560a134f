"""A unit's dossier as one file: what it holds, what it names as missing, and the same bytes from archive, page and desk."""

import io
import json
import subprocess
import zipfile
from collections.abc import Iterator
from hashlib import sha256
from pathlib import Path

import httpx
import pytest
lazy from sqlalchemy import Engine

from services.portal.core import desk
from services.portal.features.papers.dossier import Dossier, build_dossier
from services.portal.papers.ballot_archives import BallotArchiveCache
from services.portal.papers.provenance import Provenance
from services.reporting.engine.snapshot import read_snapshot
from services.tools.auditing import dossiers
from services.tools.auditing.dossiers import DossierIncompleteError, EvidenceFolder
from tests.portal.support.html import Page
from tests.portal.support.sites import followed, site_on
from tests.portal.support.word_files import read_word
from tests.reporting.entries import CYCLE, MINISTRY, unit
from tests.reporting.year import year_2020
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.base import EvidenceV2

SENT = {"to-trinh": b"%PDF submission", "bao-cao-thanh-tich": b"%PDF achievements"}
SIGNED = "5c" * 32
ASKED = {**dict.fromkeys(SENT, ()), "bien-ban": (), "cua-hinh-thuc-khac": ("khac",)}


@pytest.fixture(scope="module")
def engine(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Engine]:
    """The year 2020, for which the authority has set a list; Hà Giang sent two papers of it."""
    log = year_2020()
    papers = tuple(
        u.RequiredPaper(kind=kind, name_vi=f"Văn bản {kind}", titles=titles)
        for kind, titles in ASKED.items()
    )
    log.publish_event(MINISTRY, u.DossierRequirementsSet(year=2020, basis="QĐ 45", papers=papers))
    hashes = {kind: sha256(content).hexdigest() for kind, content in SENT.items()}
    for kind, digest in hashes.items():
        stored = EvidenceV2(sha256=digest, bytes=len(SENT[kind]), name=f"{digest[:16]}.pdf")
        log.publish_event("/services/door", u.EvidenceStored(unit="HGI", evidence=stored))
    documents = tuple(b.Document(kind=kind, name=kind, sha256=one) for kind, one in hashes.items())
    head = u.LetterheadSet(unit="HGI", parent="UBND tỉnh Hà Giang", place="Hà Giang", symbol="SVH")
    log.publish_event(unit("HGI"), head)
    scan = EvidenceV2(sha256=SIGNED, bytes=9, name="ban-ky.pdf")
    kept = u.EvidenceStoredV2(
        unit="HGI", evidence=scan, signatures=("partial", "intact", "changed")
    )
    log.publish_event("/services/door", kept)
    checks = (
        u.SignatureCheck(validity="valid", changes="signatures"),
        u.SignatureCheck(validity="valid", changes="none"),
        u.SignatureCheck(validity="invalid"),
    )
    log.publish_event(
        "/services/door", u.EvidenceChecked(unit="HGI", sha256=SIGNED, signatures=checks)
    )
    registered = u.ParticipationRegistered(unit="HGI", aims=(u.Aim(title="co-bo"),))
    paper = u.PaperAttached(event=log.publish_event(unit("HGI"), registered), document=SIGNED)
    log.publish_event(unit("HGI"), paper)
    log.publish_event(
        unit("HGI"), b.DossierSubmitted(unit="HGI", titles=("co-bo",), documents=documents)
    )
    with followed(log, tmp_path_factory.mktemp("dossier")) as made:
        yield made


@pytest.fixture(scope="module")
def dossier(engine: Engine) -> Dossier:
    with read_snapshot(engine) as read:
        boxes = BallotArchiveCache(lambda: 0, lambda *_: iter(()))
        under = Provenance(read.position, None, sandbox=True)
        made = build_dossier(read, boxes, CYCLE, "HGI", under)
        assert build_dossier(read, boxes, CYCLE, "XXX", under) is None
    assert made is not None
    return made


def test_the_archive_holds_papers_and_files_with_the_fingerprints_that_its_list_names(
    dossier: Dossier,
) -> None:
    with zipfile.ZipFile(io.BytesIO(dossier.to_zip(SENT.values()))) as made:
        held = {name: made.read(name) for name in made.namelist()}
    sums = dict(line.split("  ")[::-1] for line in held.pop("SHA256SUMS").decode().splitlines())
    assert sums == {name: sha256(content).hexdigest() for name, content in held.items()}
    assert held["da-gui/01-to-trinh.pdf"] == SENT["to-trinh"]
    told = read_word(held["danh-muc.docx"]).text
    assert [digest for name, digest in sums.items() if name != "danh-muc.docx" and digest not in told] == []  # fmt: skip


def test_what_the_authority_asks_for_and_nobody_sent_is_named(dossier: Dossier) -> None:
    assert dossier.missing == ("Văn bản bien-ban",)
    [listed] = [one.content for one in dossier.files if one.name == "danh-muc.docx"]
    assert "- Văn bản bien-ban." in read_word(listed).lines


def test_a_units_papers_stand_under_its_letterhead(dossier: Dossier) -> None:
    [paper] = [one.content for one in dossier.files if "dang-ky" in one.name and "docx" in one.name]
    left, right = map("\n".join, zip(*read_word(paper).tables[0], strict=True))
    assert left.startswith("UBND TỈNH\xa0HÀ\xa0GIANG\n")
    assert "ĐK-SVH" in left
    assert "Hà Giang, ngày" in right


async def test_the_page_names_what_is_missing_and_gives_the_part_that_is_public(
    engine: Engine, dossier: Dossier
) -> None:
    transport = httpx.ASGITransport(site_on(engine))
    async with httpx.AsyncClient(transport=transport, base_url="http://site") as client:
        shown = (await client.get(f"/nam/{CYCLE}/van-ban")).text
        answer = await client.get(f"/nam/{CYCLE}/ho-so/HGI.zip")
        nobody = await client.get(f"/nam/{CYCLE}/ho-so/XXX.zip")
    page = Page.read(shown)
    assert page.faults == []
    assert "còn thiếu Văn bản bien-ban" in page.text
    assert "Sở VHTTDL Hà Giang đăng ký thi đua" in page.text
    assert SIGNED in shown
    assert "✓ chữ ký số nguyên vẹn, nơi cấp chưa được kiểm chứng (2)" in page.text
    assert "sau đó có ký thêm hoặc đóng dấu" in page.text
    assert "không gồm nội dung thêm vào" not in page.text
    assert "chưa xác minh với nơi cấp việc chứng thư có bị thu hồi hay không" in page.text
    assert "✗ tệp đã bị sửa sau khi ký số" in page.text
    assert answer.content == dossier.to_zip()
    assert dossier.name in answer.headers["content-disposition"]
    assert nobody.status_code == 404


@pytest.mark.page
def test_the_desk_adds_the_files_and_gets_the_archive_that_the_command_writes(
    dossier: Dossier, tmp_path: Path
) -> None:
    (tmp_path / "package.json").write_text('{"type": "module"}')
    (tmp_path / "archive.js").write_bytes(
        (Path(desk.__file__).parent / "static" / "archive.js").read_bytes()
    )
    (tmp_path / "public.zip").write_bytes(dossier.to_zip())
    parts = [
        [one.name, content.decode()]
        for one, content in zip(dossier.attached, SENT.values(), strict=True)
    ]
    (tmp_path / "run.js").write_text(
        'import { readFileSync, writeFileSync } from "node:fs";\n'
        'import { withFiles } from "./archive.js";\n'
        f"const files = {json.dumps(parts)}.map(([name, text]) => ({{ name, bytes: new TextEncoder().encode(text) }}));\n"
        'const made = await withFiles(new Uint8Array(readFileSync("public.zip")), files);\n'
        'writeFileSync("whole.zip", new Uint8Array(await made.arrayBuffer()));\n'
    )
    subprocess.run(["node", "run.js"], cwd=tmp_path, check=True)
    assert (tmp_path / "whole.zip").read_bytes() == dossier.to_zip(SENT.values())


def test_files_are_found_by_their_hash_in_a_copy_of_the_store_and_under_any_name(
    dossier: Dossier, tmp_path: Path
) -> None:
    kept, loose = dossier.attached
    place = tmp_path / "files" / kept.sha256[:2] / kept.sha256
    place.parent.mkdir(parents=True)
    place.write_bytes(SENT["to-trinh"])
    (tmp_path / "quét lại.pdf").write_bytes(SENT["bao-cao-thanh-tich"])
    assert EvidenceFolder(tmp_path).read_files("HGI", (kept, loose)) == [*SENT.values()]
    place.write_bytes(b"another")
    with pytest.raises(DossierIncompleteError, match=kept.sha256):
        EvidenceFolder(tmp_path).read_files("HGI", (kept, loose))


def test_a_dossier_that_is_too_large_for_one_file_is_not_written(
    dossier: Dossier, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name, content in SENT.items():
        (tmp_path / name).write_bytes(content)
    monkeypatch.setattr(dossiers, "MAX_DOSSIER_BYTES", 20)
    with pytest.raises(DossierIncompleteError, match="32 byte, nhiều nhất 20"):
        EvidenceFolder(tmp_path).read_files("HGI", dossier.attached)
