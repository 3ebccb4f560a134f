"""Official papers as Word files: the layout of Nghị định 30/2020, any text, and bytes that no clock has a say in."""

import io
import time
from datetime import UTC, datetime
from typing import Any

import pytest
from docx import Document
from docx.enum.text import WD_ALIGN_PARAGRAPH
from docx.oxml.ns import qn
from docx.shared import Length, Pt
from hypothesis import example, given, settings
from hypothesis import strategies as st

from services.portal.papers import blocks as a
from services.portal.papers.body import split_paragraphs
from services.portal.papers.packing import xml_safe
from services.portal.papers.provenance import SANDBOX_MARK, Provenance
from services.portal.papers.word import to_word
from services.portal.papers.word_template import blank_document
from tests.portal.support.word_files import WordFile, read_word

pytestmark = pytest.mark.slow

MADE = datetime(2020, 11, 21, 2, 0, tzinfo=UTC)


def made(text: str = "Sở", *, sandbox: bool = False) -> bytes:
    blocks = (
        a.Letterhead(text, text, text, text),
        a.DraftingInstruction(text),
        a.Title("BIÊN BẢN", text),
        a.Addressees((text,)),
        a.LegalBases((text, text)),
        a.Heading(text),
        a.BulletList((text, text)),
        a.CodeList(text, ("ab" * 32,)),
        a.Table(text, (a.Column("TT", 10, figures=True), a.Column(text, 100)), (("1", text),)),
        a.Signatures((a.Signature((text,), 2), a.Signature((text,))), (text,)),
        a.Annex(text, text),
    )
    return to_word(a.OfficialDocument(text, MADE, blocks, text), Provenance(7, None, sandbox))


def in_mm(length: Length | None) -> float:
    assert length is not None
    return round(length.mm, 1)


def test_the_page_and_its_type_are_those_of_the_decree() -> None:
    word = read_word(made()).word
    page = word.sections[0]
    assert (in_mm(page.page_width), in_mm(page.page_height)) == (210, 297)
    assert 20 <= in_mm(page.top_margin) <= 25
    assert 20 <= in_mm(page.bottom_margin) <= 25
    assert 30 <= in_mm(page.left_margin) <= 35
    assert 15 <= in_mm(page.right_margin) <= 20
    defaults: Any = word.styles.element.find(qn("w:docDefaults"))
    [fonts] = defaults.iter(qn("w:rFonts"))
    assert set(fonts.attrib.values()) == {"Times New Roman"}
    styles: Any = word.styles.element
    assert list(styles.iter(qn("w:color"))) == []
    body: Any = word.styles["Body Text"]
    assert body.font.size in (Pt(13), Pt(14))
    assert body.paragraph_format.alignment == WD_ALIGN_PARAGRAPH.JUSTIFY


def test_the_number_of_the_page_stands_in_the_top_margin_but_on_the_first_sheet() -> None:
    section = read_word(made()).word.sections[0]
    assert section.different_first_page_header_footer
    number: Any = section.header.paragraphs[0]
    fields = number.paragraph_format.element.iter(qn("w:fldSimple"))
    assert [one.get(qn("w:instr")) for one in fields] == ["PAGE"]
    assert number.style.paragraph_format.alignment == WD_ALIGN_PARAGRAPH.CENTER
    first: Any = section.first_page_header.paragraphs[0].paragraph_format.element
    assert list(first.iter(qn("w:fldSimple"))) == []


def test_state_and_motto_stand_on_the_right_and_the_issuer_in_capitals_on_the_left() -> None:
    [[left, right], _], *_ = read_word(made("Cụm thi đua")).tables
    assert left.split("\n")[:2] == ["CỤM THI ĐUA", "CỤM THI ĐUA"]
    assert right.split("\n")[:2] == [
        "CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM",
        "Độc lập - Tự do - Hạnh phúc",
    ]


def test_the_heading_of_a_table_is_repeated_and_no_row_is_torn() -> None:
    table = read_word(made()).word.tables[1]
    rows: Any = [row._tr for row in table.rows]
    marks = [[mark.tag for mark in row.trPr] for row in rows]
    assert marks == [[qn("w:tblHeader")], [qn("w:cantSplit")]]


def test_to_whom_a_paper_goes_stands_in_the_row_of_who_signs_it() -> None:
    def row(*signers: str) -> list[str]:
        places = tuple(a.Signature((one,)) for one in signers)
        blocks = (a.Paragraph("Hết"), a.Signatures(places, ("- Như trên;", "- Lưu: VT.")))
        return read_word(
            to_word(a.OfficialDocument("Thử", MADE, blocks), Provenance(7, None, False))
        ).tables[-1][0]

    goes = "Nơi nhận:\n- Như trên;\n- Lưu: VT."
    assert row("Giám đốc")[0] == goes
    left, right = row("Thư ký", "Chủ trì")
    assert left.endswith(goes)
    assert "Nơi nhận" not in right


def test_equal_content_gives_equal_bytes_whatever_the_clock_says(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def plain() -> bytes:
        packed = io.BytesIO()
        Document().save(packed)
        return packed.getvalue()

    found, as_it_comes = made(), plain()
    monkeypatch.setattr(time, "time", lambda: 2_000_000_000.0)
    blank_document.cache_clear()
    assert plain() != as_it_comes, "the changed clock changes nothing, so this test proves nothing"
    assert made() == found
    assert made("Sở khác") != found


def test_the_file_says_when_its_figures_were_made_and_nobodys_name() -> None:
    about = read_word(made()).word.core_properties
    assert (about.created, about.modified) == (MADE, MADE)
    assert (about.author, about.last_modified_by) == ("", "")


def told(file: WordFile) -> list[str]:
    return [*file.lines, *file.foot, *(cell for t in file.tables for row in t for cell in row)]


@settings(max_examples=25, deadline=None)
@given(st.text(alphabet=st.characters(), min_size=1, max_size=40))
@example("\x00\x0b\x1f\x7f\x85\ufffe\uffff\ud800")
@example("]]><w:p>&amp;</w:t>\r\n\t<!-- <?xml ?>")
@example("\r")
@example("{{ x }} %s \N{RIGHT-TO-LEFT OVERRIDE}\N{PARAGRAPH SEPARATOR}")
def test_no_text_that_anybody_wrote_breaks_the_file(text: str) -> None:
    file = read_word(made(text))
    if text.strip():
        assert f"- {xml_safe(text.rstrip().removesuffix('.'))}." in file.text
    assert file.tables[1][1][1] == xml_safe(text)


def test_a_blank_item_is_left_out_of_a_list_and_the_last_real_one_ends_it() -> None:
    assert of_blocks(a.BulletList(("một", "\r", "hai", " ", ""))).lines == ["- một;", "- hai."]


@given(st.text(alphabet=st.characters()))
def test_what_is_no_control_character_stays_as_it_was_written(text: str) -> None:
    kept = xml_safe(text)
    pairs = zip(kept, text.replace("\r\n", "\n"), strict=True)
    assert all(char == given or char in " \n\ufffd" for char, given in pairs)
    assert xml_safe(kept) == kept


def test_a_mark_stands_under_every_sheet() -> None:
    assert read_word(made(sandbox=True)).foot == [*read_word(made()).foot, SANDBOX_MARK]


def of_blocks(*blocks: a.Block) -> WordFile:
    return read_word(to_word(a.OfficialDocument("Thử", MADE, blocks), Provenance(7, None, False)))


def test_number_and_day_are_level_under_an_issuer_of_any_length() -> None:
    [[_, level]] = of_blocks(a.Letterhead("Bộ", "Cụm thi đua " * 9, "Số: 05/BC")).tables
    assert level == ["Số: 05/BC", a.place_and_date(None)]


def test_the_line_that_opens_a_list_stays_on_its_sheet() -> None:
    lines = of_blocks(a.Paragraph("Gồm:"), a.BulletList(("một",))).word.paragraphs
    assert [line.paragraph_format.keep_with_next for line in lines] == [True, None]


def test_a_decision_opens_in_the_middle_and_its_annex_names_it() -> None:
    file = of_blocks(
        a.Heading("QUYẾT ĐỊNH:", centred=True), a.Annex("DANH SÁCH", "Các đơn vị", "Quyết định")
    )
    assert file.word.paragraphs[0].alignment == WD_ALIGN_PARAGRAPH.CENTER
    assert file.lines[-1].startswith("(Kèm theo Quyết định số ")


def test_what_somebody_wrote_keeps_its_paragraphs() -> None:
    assert of_blocks(*split_paragraphs("Một.\r\n\nHai."), *split_paragraphs(" ")).lines == [
        "Một.",
        "Hai.",
        a.DOTS,
    ]


@pytest.mark.parametrize(
    ("signers", "rows", "is_kept"), [(3, 1, True), (4, 2, True), (6, 2, True), (7, 3, False)]
)
def test_signatures_begin_below_the_text_and_only_many_rows_may_run_on(
    signers, rows, is_kept
) -> None:
    file = of_blocks(a.Paragraph("Hết."), a.Signatures((a.Signature(("Giám đốc",)),) * signers))
    [table] = file.word.tables
    places = [cell.paragraphs[0] for row in table.rows for cell in row.cells if cell.text]
    kept = [line.paragraph_format.keep_with_next for line in (file.word.paragraphs[0], *places)]
    assert (len(table.rows), kept) == (rows, [True, *[is_kept] * signers])


def test_a_table_without_rows_has_one_to_fill() -> None:
    [table] = of_blocks(a.Heading("I"), a.Table("Chỉ tiêu", (a.Column("TT", 160),), ())).tables
    assert table == [["TT"], ["…"]]


def test_the_paragraph_after_a_last_table_is_too_small_to_start_a_page() -> None:
    table = a.Table("Bảng", (a.Column("TT", 160),), (("1",),), is_introduced=True)
    lines = of_blocks(a.Title("A", "b"), table, a.Annex("B", "c"), table).word.paragraphs
    annex = next(n for n, line in enumerate(lines) if line.text == "B")
    assert [lines[n].paragraph_format.line_spacing for n in (annex - 1, -1)] == [Pt(1)] * 2


def test_each_annex_numbers_its_own_pages() -> None:
    word = of_blocks(a.Title("A", "b"), a.Annex("B", "c"), a.Annex("C", "d")).word
    starts = [section._sectPr.xpath("w:pgNumType/@w:start") for section in word.sections]
    assert starts == [[], ["1"], ["1"]]


def test_a_title_longer_than_a_files_property_is_shortened_there() -> None:
    paper = a.OfficialDocument("ơ" * 300, MADE, (a.Paragraph("Hết"),))
    word = read_word(to_word(paper, Provenance(7, None, False))).word
    assert word.core_properties.title == "ơ" * 255
