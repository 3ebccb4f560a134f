"""Whatever hides text in a paper, or adds to it, is a difference; only the rebuilt paper says where the blanks are."""

import io
import re
from datetime import UTC, datetime

import pytest
from docx import Document

from services.portal.papers import blocks as a
from services.portal.papers.details import Details
from services.portal.papers.provenance import Provenance
from services.portal.papers.word import to_word
from services.portal.papers.workbook import to_workbook
from services.tools.auditing.paper_blanks import BlankSearch
from thidua.audit.paper_differences import side_by_side
from thidua.audit.paper_files import read_content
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


@pytest.mark.parametrize("escape", ["_x000a_", "_x005F_x000a_"])
def test_an_escaped_line_break_is_no_difference(escape):
    _, differences = compare_edited(SHEET, "Trang", f"{escape}Trang")
    assert differences == ()


def differs_after(*edits):
    """Return whether a paper differs once each pattern has been replaced in its part."""
    write = {False: to_word, True: to_workbook}[edits[0][0].startswith("xl/")]
    parts = unpacked(write(build(Details()), FOOTER))
    for part, pattern, new in edits:
        text, count = re.subn(pattern, new, parts.get(part, b"").decode(), flags=re.DOTALL)
        assert count, pattern
        parts[part] = text.encode()
    return bool(compare(parts, write)[1])


@pytest.mark.parametrize(
    ("cell", "run", "differs"),
    [
        ("FFFF00", "", False),
        ("auto", '<w:highlight w:val="green"/>', False),
        ("auto", '<w:shd w:val="pct15"/>', False),
        ("002060", '<w:color w:val="FFFFFF"/>', False),
        ("002060", "", True),
        ("FF0000", '<w:color w:val="FF0000"/>', True),
        ("auto", '<w:color w:val="FFFF00"/>', True),
        ("auto", '<w:color w:val="000000" w:themeColor="background1"/>', True),
        ("auto", '<w:highlight w:val="black"/><w:shd w:fill="FFFFFF"/>', True),
        ("auto", '<w:shd w:val="solid" w:fill="FFFFFF"/>', True),
        ("auto", '<w:color w:val="FFFFFF"/><w:shd w:val="nil" w:fill="000000"/>', True),
        ("002060", '<w:color w:val="FFFFFF"/><w:highlight w:val="white"/>', True),
        ("FFFF00", "<w:strike/>", True),
    ],
)
def test_colours_in_word_are_judged_by_their_contrast(cell, run, differs):
    pattern = f"(</w:tcPr>(?:(?!</w:tcPr>).)*?)({FIGURE})"
    assert differs_after((BODY, pattern, rf'<w:shd w:fill="{cell}"/>\1{run}\2')) == differs


@pytest.mark.parametrize(
    ("fill", "ink", "differs"),
    [
        ('rgb="FFFFFF00"', 'theme="1"', False),
        ('indexed="13"', 'indexed="8"', False),
        ('theme="3" tint="0.79998168889431442"', 'auto="1"', False),
        ('theme="0" tint="-4.9989318521683403E-2"', 'theme="1"', False),
        ('theme="3"', 'theme="0"', False),
        ('theme="0" tint="-0.9"', 'theme="1"', True),
        ('rgb="FFFFFF00"', 'indexed="13"', True),
        ('theme="0"', 'indexed="9"', True),
        ('theme="99"', 'theme="1"', True),
        ('theme="0" tint="x"', 'theme="1"', True),
    ],
)
def test_colours_in_a_workbook_are_judged_by_their_contrast(fill, ink, differs):
    added = f'<fill><patternFill patternType="solid"><fgColor {fill}/></patternFill></fill></fills>'
    edits = {"</fills>": added, 'fillId="0"': 'fillId="2"', "<color [^>]*>": f"<color {ink}/>"}
    assert differs_after(*(("xl/styles.xml", *edit) for edit in edits.items())) == differs


@pytest.mark.parametrize(
    ("anchor", "place", "differs"),
    [
        ("oneCellAnchor", r"\1<xdr:ext \4/>", False),
        ("oneCellAnchor", r'\1<xdr:ext cx="9000000" cy="9000000"/>', True),
        ("oneCellAnchor", r"\1", True),
        ("absoluteAnchor", r"<xdr:pos \3/><xdr:ext \4/>", False),
        ("absoluteAnchor", r'<xdr:pos x="0" y="600000"/><xdr:ext \4/>', True),
    ],
)
def test_a_sheets_picture_is_judged_by_its_place_and_size(anchor, place, differs):
    part = "xl/drawings/drawing1.xml"
    pattern = "(<xdr:from>.*</xdr:from>).*</xdr:to>(.*<a:off (.*?)/><a:ext (.*?)/>)"
    assert differs_after((part, "twoCellAnchor", anchor), (part, pattern, rf"{place}\2")) == differs


def part_with_picture():
    parts = unpacked(to_word(build(Details()), FOOTER))
    return next(name for name, part in parts.items() if b"<wp:inline" in part)


@pytest.mark.parametrize(
    ("offset", "wrap", "differs"),
    [(635, "Square", False), (-3_000_000, "Square", True), (0, "None", True)],
)
def test_an_anchored_picture_must_stay_in_place_and_cover_nothing(offset, wrap, differs):
    place = (
        '<wp:positionH relativeFrom="column"><wp:posOffset>0</wp:posOffset></wp:positionH>'
        f'<wp:positionV relativeFrom="paragraph"><wp:posOffset>{offset}</wp:posOffset></wp:positionV>'
        f"<wp:wrap{wrap}/><wp:extent "
    )
    part = part_with_picture()
    assert differs_after((part, "wp:inline", "wp:anchor"), (part, "<wp:extent ", place)) == differs


@pytest.mark.parametrize(("position", "differs"), [("", False), (";position:absolute", True)])
def test_a_picture_of_the_older_format_must_be_in_the_line(position, differs):
    def shape(found):
        side = f"{int(found[1]) / 12_700:.1f}pt"
        return f'<w:pict><v:shape style="width:{side};height:{side}{position}"><v:imagedata/></v:shape></w:pict>'

    assert (
        differs_after((part_with_picture(), r'<w:drawing>.*?cx="(\d+)".*?</w:drawing>', shape))
        == differs
    )


@pytest.mark.parametrize(
    ("form", "marker", "differs"),
    [("none", "", False), ("none", "%1", False), ("none", "Không", True), ("decimal", "%1", True)],
)
def test_a_list_adds_text_only_with_a_visible_marker(form, marker, differs):
    numbering = (
        '<numbering><abstractNum abstractNumId="7"><lvl ilvl="0">'
        f'<numFmt val="{form}"/><lvlText val="{marker}"/></lvl></abstractNum>'
        '<num numId="3"><abstractNumId val="7"/></num></numbering>'
    )
    link = r'\g<0><Relationship Id="list" Type="a/numbering" Target="list.xml"/>'
    edits = (
        (BODY, "</w:pPr>", '<w:numPr><w:numId w:val="3"/></w:numPr></w:pPr>'),
        ("word/_rels/document.xml.rels", "<Relationships [^>]*>", link),
        ("word/list.xml", "^", numbering),
    )
    assert differs_after(*edits) == differs
