"""Every kind of paper is the log's however its blanks were filled, and differs after any other change."""

import io
import re
import subprocess
from zlib import crc32

import docx
import pytest
from docx.oxml.ns import qn

from services.portal.features.papers.catalogue import (
    DOCUMENT_KINDS,
    available_documents,
    build_document,
)
from services.portal.features.papers.files import file_extensions, render_file
from services.portal.papers.details import Details
from services.portal.papers.provenance import Provenance
from services.reporting.read_models.year.cycles import all_cycles
from services.tools.auditing.rebuilding import PaperFinder
from tests.audit.honest_logs import log_until
from thidua.audit.paper_differences import side_by_side
from thidua.audit.paper_files import read_content
from thidua.excel.container import unpacked
from thidua.tlog.notes import unsigned

pytestmark = [pytest.mark.foreign, pytest.mark.timeout(900)]

TEXTS = {
    "day": "5/2/2025",
    "amount": "1.500.000",
    "tick": "x",
    "person": "Bà Zxq Thị A",
    "line": "Zxq đã ghi",
    "text": "Zxq viết đoạn đầu.\nZxq viết đoạn hai, có số 12,5.\nZxq viết xong!",
}
POSITIONS = ("Phó Giám đốc", "Quyền Giám đốc", "Chánh Văn phòng")


class Papers:
    """The papers of the snapshots' years, which have every kind."""

    def __init__(self, read, boxes):
        self.read = read
        self.boxes = boxes
        self.footer = Provenance(
            read.position, unsigned("sandbox/a", read.position, bytes(32)), sandbox=True
        )
        self.finder = PaperFinder(read, boxes, self.footer)
        self.subjects = {
            kind.code: (cycle.cycle, subjects[0])
            for cycle in all_cycles(read)
            for kind, subjects in available_documents(read, boxes, cycle.cycle)
        }

    def build(self, code, details):
        return build_document(
            self.read, self.boxes, DOCUMENT_KINDS[code], *self.subjects[code], details
        )

    def file(self, code, ending="docx", fills=lambda blank: True):
        asked = Details()
        self.build(code, asked)
        typed = {key: text_for(blank) for key, blank in asked.blanks.items() if fills(blank)}
        document = self.build(code, Details(typed))
        return render_file(
            document, DOCUMENT_KINDS[code], *self.subjects[code], self.footer, ending
        ).content

    def compare(self, raw):
        return self.finder.find(read_content(unpacked(raw))).rebuilt

    def differences(self, raw):
        return list(side_by_side(self.compare(raw).differences))


def text_for(blank):
    if "chuc-vu" in blank.key:
        return POSITIONS[crc32(blank.key.encode()) % len(POSITIONS)]
    return TEXTS[blank.kind]


@pytest.fixture(scope="module")
def papers(tmp_path_factory):
    log = log_until(tmp_path_factory.mktemp("years"))
    with log.read() as read:
        yield Papers(read, log.boxes)
    log.engine.dispose()


@pytest.fixture(scope="module")
def folder(papers, tmp_path_factory):
    """Each paper with all its details, and in ``saved`` the same after LibreOffice has saved it."""
    folder = tmp_path_factory.mktemp("filled")
    for code, kind in DOCUMENT_KINDS.items():
        for ending in file_extensions(kind):
            (folder / f"{code}.{ending}").write_bytes(papers.file(code, ending))
    profile = f"-env:UserInstallation={(folder / 'profile').as_uri()}"
    for ending in ("docx", "xlsx"):
        command = [
            "soffice",
            profile,
            "--headless",
            "--convert-to",
            ending,
            "--outdir",
            folder / "saved",
        ]
        subprocess.run([*command, *folder.glob(f"*.{ending}")], check=True, capture_output=True)
    return folder


def saved(document):
    buffer = io.BytesIO()
    document.save(buffer)
    return buffer.getvalue()


@pytest.mark.parametrize("code", DOCUMENT_KINDS)
def test_a_paper_with_all_its_details_has_no_difference_even_after_libreoffice(
    papers, folder, code
):
    for ending in file_extensions(DOCUMENT_KINDS[code]):
        for path in (folder / f"{code}.{ending}", folder / "saved" / f"{code}.{ending}"):
            raw = path.read_bytes()
            found = papers.compare(raw)
            assert (found.kind, list(side_by_side(found.differences))) == (code, []), path
            has_details = any(
                "zxq" in line.text.lower() for line in read_content(unpacked(raw)).lines
            )
            assert any("zxq" in blank.text.lower() for blank in found.blanks) == has_details


@pytest.mark.parametrize("code", DOCUMENT_KINDS)
def test_a_paper_with_some_details_or_filled_by_hand_has_no_difference(papers, code):
    assert (
        papers.differences(papers.file(code, fills=lambda blank: crc32(blank.key.encode()) % 2))
        == []
    )

    document = docx.Document(io.BytesIO(papers.file(code, fills=lambda blank: False)))
    for text in document.element.iter(qn("w:t")):
        text.text = re.sub("…{2,}", "7", re.sub("^BẢN NHÁP.*", "", text.text or ""))
    assert papers.differences(saved(document)) == []


def replace_first(pattern, new):
    def forge(document):
        for text in document.element.iter(qn("w:t")):
            is_typed = re.search("(?i)zxq|ngày 05 tháng 02|1.500.000", text.text or "")
            if not is_typed and re.search(pattern, text.text or ""):
                text.text = re.sub(pattern, new, text.text, count=1)
                return True
        return False

    return forge


def exchange_rows(document):
    for table in document.tables:
        if table.style.name == "Table Grid" and len(table.rows) > 2:
            table.rows[2]._tr.addnext(table.rows[1]._tr)
            return True
    return False


def add_sentence(document):
    title = next(one for one in document.paragraphs if one.text)
    title.insert_paragraph_before("Đơn vị được thưởng thêm.")
    return True


FORGERIES = {
    "name": replace_first(r"(?i)bệnh viện|trung tâm|sở y tế", "Trạm xá"),
    "figure": replace_first(r"\d+", r"9\g<0>"),
    "date": replace_first(r"tháng \d+ năm", "tháng 13 năm"),
    "rows": exchange_rows,
    "sentence": add_sentence,
}


@pytest.mark.parametrize("code", DOCUMENT_KINDS)
def test_a_change_outside_the_blanks_is_a_difference(papers, code):
    honest = papers.file(code, fills=lambda blank: "chuc-vu" not in blank.key)
    made = set()
    for name, forge in FORGERIES.items():
        document = docx.Document(io.BytesIO(honest))
        if forge(document):
            made.add(name)
            assert papers.differences(saved(document)), name
    assert made >= {"name", "figure", "sentence"}


def test_a_date_across_a_change_of_the_salary_confirms_only_the_amount_of_that_date(tmp_path):
    log = log_until(tmp_path, lambda heading, value: value == ["quyet-dinh/co"])
    with log.read() as read:
        papers = Papers(read, log.boxes)
        undated = docx.Document(io.BytesIO(papers.file("quyet-dinh", fills=lambda blank: False)))
        dated = docx.Document(io.BytesIO(papers.file("quyet-dinh")))
        [old, new] = (
            re.search(r"là ([\d.]+) đồng", one.element.xml)[1] for one in (undated, dated)
        )
        assert old != new
        found = papers.compare(saved(dated))
        assert not found.differences
        assert not any(blank.is_amount for blank in found.blanks)

        assert replace_first(re.escape(new), old)(dated)
        assert papers.differences(saved(dated))
    log.engine.dispose()


def test_a_typed_amount_is_shown_as_one(papers, monkeypatch):
    monkeypatch.setitem(papers.subjects, "quyet-dinh", ("SYT/K2/2025", "khen-cum"))
    found = papers.compare(papers.file("quyet-dinh"))
    assert not found.differences
    assert [blank.text for blank in found.blanks if blank.is_amount] == ["1.500.000"]


@pytest.mark.parametrize("typed", [(), ("so", "ngay")], ids=["dots", "typed"])
def test_a_recognition_that_was_printed_without_its_recorded_number_agrees(
    papers, monkeypatch, typed
):
    monkeypatch.setitem(papers.subjects, "cong-nhan", ("SYT/K1/2024", "ca-nam"))
    present = papers.file("cong-nhan", fills=lambda blank: False)
    # Releases up to 0.10.0 left the number and the date to be typed.
    with monkeypatch.context() as earlier:
        earlier.setattr(Details, "assuming", lambda details, texts: details)
        raw = papers.file("cong-nhan", fills=lambda blank: blank.key.rpartition("/")[2] in typed)
    assert raw != present
    assert papers.differences(raw) == []


def test_a_date_in_a_later_year_does_not_make_a_paper_that_years(papers, monkeypatch):
    monkeypatch.setitem(TEXTS, "day", "5/8/2026")
    for cycle in ("SYT/K1/2023", "SYT/K1/2024"):
        monkeypatch.setitem(papers.subjects, "cong-nhan", (cycle, "ca-nam"))
        found = papers.compare(papers.file("cong-nhan"))
        assert (found.cycle, found.differences) == (cycle, ())
