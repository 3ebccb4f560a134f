"""Whatever hides text in a paper, or adds to it, is a difference; only the rebuilt paper says where the blanks are."""

import io
from datetime import UTC, datetime

import pytest
from docx import Document

from services.portal.core.documents import blocks as a
from services.portal.core.documents.details import Details
from services.portal.core.documents.provenance import Provenance
from services.portal.core.documents.word import to_word
from services.portal.core.documents.workbook import to_workbook
from services.tools.auditing.paper_blanks import BlankSearch
from thidua.audit._paper_differences import side_by_side
from thidua.audit._paper_files import read_content
from thidua.excel.container import unpacked
from thidua.tlog.notes import unsigned

pytestmark = pytest.mark.slow

FOOTER = Provenance(5, unsigned("so.example.vn/p0", 5, bytes(32)), sandbox=False)
BODY = "word/document.xml"
SHEET = "xl/worksheets/sheet1.xml"
FIGURE = "</w:rPr><w:t>98,5</w:t></w:r>"
RUN = "<w:r><w:t>9</w:t></w:r>"


def build(details):
    columns = (a.Column("Đơn vị", 100), a.Column("Điểm", 60, figures=True))
    blocks = (
        a.Paragraph(f"Họp tại {details.line('noi', 'Địa điểm')}, có 7 đơn vị."),
        a.Paragraph("Đơn vị viết: tăng …… lần."),
        a.Table("Xếp hạng", columns, (("Lào Cai", "98,5"), ("Sơn La", "93,0"))),
        a.Paragraph(f"Kết luận: {details.text('ket-luan', 'Kết luận')}"),
        a.Paragraph("Hết./."),
    )
    return a.OfficialDocument("Biên bản", datetime(2020, 1, 1, tzinfo=UTC), blocks)


def compare(parts, write=to_word):
    def render(document):
        return read_content(unpacked(write(document, FOOTER))).lines

    return BlankSearch(read_content(parts).lines, render(build(Details())), build, render).compare()


def compare_edited(part, old, new):
    write = {False: to_word, True: to_workbook}[part.startswith("xl/")]
    parts = unpacked(write(build(Details({"noi": "Sa Pa"})), FOOTER))
    assert old.encode() in parts[part]
    return compare(parts | {part: parts[part].replace(old.encode(), new.encode(), 1)}, write)


EDITS = {
    "dots that a unit wrote": (BODY, "tăng ……", "tăng 5"),
    "dots in place of a figure": (BODY, "98,5", "……"),
    "a figure beside a blank": (BODY, "có 7", "có 17"),
    "a paragraph in a short blank": (BODY, "Sa Pa", "Sa Pa</w:t><w:br/><w:t>Sơn La nhất"),
    "hidden text": (BODY, FIGURE, f"<w:vanish/>{FIGURE}"),
    "white text": (BODY, FIGURE, f'<w:color w:val="FFFFFE"/>{FIGURE}'),
    "a hidden style": ("word/styles.xml", '<w:name w:val="Body Text"/>', "<w:rPr><w:vanish/></w:rPr>"),
    "a tracked insertion": (BODY, FIGURE, f"{FIGURE}<w:ins>{RUN}</w:ins>"),
    "a tracked deletion": (BODY, FIGURE, f"{FIGURE}<w:del><w:r><w:delText>9</w:delText></w:r></w:del>"),
    "a text box": (BODY, FIGURE, f"{FIGURE}<w:r><w:pict><w:txbxContent><w:p>{RUN}</w:p></w:txbxContent></w:pict></w:r>"),
    "a field": (BODY, FIGURE, f'{FIGURE}<w:fldSimple w:instr="QUOTE 9"/>'),
    "a header": ("word/header2.xml", "</w:p>", f"{RUN}</w:p>"),
    "a footer": ("word/footer1.xml", "</w:p>", f"{RUN}</w:p>"),
    "another main part": ("_rels/.rels", "word/document.xml", "word/footer1.xml"),
    "a hidden row": (SHEET, '<row r="5"', '<row hidden="1" r="5"'),
    "a hidden column": (SHEET, '<col min="2"', '<col hidden="1" min="2"'),
    "a merged cell": (SHEET, 'ref="A1:B1"', 'ref="A5:B5"'),
    "a formula": (SHEET, "<v>98.5<", "<f>99</f><v>98.5<"),
    "a format with its own digits": ("xl/styles.xml", 'formatCode="0.0"', 'formatCode="\\9\\9"'),
    "a format that rounds": ("xl/styles.xml", 'formatCode="0.0"', 'formatCode="0"'),
    "a sheet's footer": (SHEET, "Trang", "Sơn La nhất"),
    "a picture over the table": ("xl/drawings/drawing1.xml", "<xdr:row>10<", "<xdr:row>4<"),
}  # fmt: skip


@pytest.mark.parametrize("name", EDITS)
def test_an_edit_outside_the_blanks_is_a_difference(name):
    _, differences = compare_edited(*EDITS[name])
    assert differences


@pytest.mark.parametrize("part", [BODY, "xl/sharedStrings.xml"])
def test_an_edit_inside_a_blank_is_shown_and_is_no_difference(part):
    blanks, differences = compare_edited(part, "Sa Pa", "Mộc Châu")
    assert ([blank.text for blank in blanks], differences) == (["Mộc Châu"], ())


def test_a_changed_row_stands_beside_the_logs():
    _, differences = compare_edited(BODY, "98,5", "99,5")
    assert list(side_by_side(differences)) == [("“Lào Cai | 98,5”", "“Lào Cai | 99,5”")]


def test_a_picture_is_a_difference_even_in_a_blank_for_running_text():
    document = Document(io.BytesIO(to_word(build(Details({"ket-luan": "Một\nHai\nBa"})), FOOTER)))
    document.paragraphs[-3].add_run().add_picture(FOOTER.qr_image())
    document.save(buffer := io.BytesIO())
    _, differences = compare(unpacked(buffer.getvalue()))
    assert "object" in [one.held.place for one in differences if one.held]


def test_an_escaped_line_break_is_no_difference():
    _, differences = compare_edited(SHEET, "Trang", "_x000a_Trang")
    assert differences == ()
