"""A certificate has each line at its place on the page, whatever the line says."""

import io
from dataclasses import replace
from datetime import date

import pytest
from docx import Document
from docx.oxml.ns import qn
from pydantic import ValidationError

from services.portal.papers.certificates import (
    LAYOUTS,
    MAX_OFFSET,
    Certificate,
    Printing,
    calibration_file,
    certificates_file,
)
from services.portal.papers.provenance import SANDBOX_MARK

ONE = Certificate(
    "Giám đốc Sở Tư pháp", "Chiến sĩ thi đua cơ sở", True, "Bà A", "Chuyên viên", "Đã có thành tích",
    "12/QĐ-STP", date(2026, 12, 5), "Nghệ An", "Giám đốc", "Ông B", 3,
)  # fmt: skip


def lines(content):
    return {line.text: line for line in Document(io.BytesIO(content)).paragraphs if line.text}


def place(line):
    frame = line._p.pPr.find(qn("w:framePr"))
    return [int(frame.get(qn(f"w:{axis}"))) * 25.4 / 1440 for axis in "xy"]


def test_plain_paper_gets_every_line_and_a_blank_only_what_it_lacks():
    heading = ["Cộng hòa xã hội chủ nghĩa Việt Nam", "Độc lập - Tự do - Hạnh phúc"]
    award = ["Giám đốc Sở Tư pháp", "Tặng danh hiệu", "Chiến sĩ thi đua cơ sở"]
    rest = [
        "Bà A", "Chuyên viên", "Đã có thành tích", "Nghệ An, ngày 05 tháng 12 năm 2026", "Giám đốc", "Ông B",
        "Quyết định số: 12/QĐ-STP\nngày 05 tháng 12 năm 2026\nSố sổ vàng: 03",
    ]  # fmt: skip
    expected = {"plain": heading + award + rest, "blank": award + rest, "named-blank": rest}
    for paper, texts in expected.items():
        assert list(lines(certificates_file([ONE], Printing(paper=paper)))) == texts


@pytest.mark.parametrize(("layout", "size"), [("a4", (297, 210)), ("360x237", (360, 237))])
def test_each_recipient_has_a_page_of_the_chosen_size(layout, size):
    word = Document(io.BytesIO(certificates_file([ONE] * 3, Printing(layout=layout))))
    (page,) = word.sections
    assert (round(page.page_width.mm), round(page.page_height.mm)) == size
    assert sum(bool(line.paragraph_format.page_break_before) for line in word.paragraphs) == 2


@pytest.mark.parametrize("layout", LAYOUTS.values(), ids=list(LAYOUTS))
def test_no_offset_moves_a_box_off_the_page(layout):
    for box in layout.boxes.values():
        right, bottom = layout.width - box.x - box.width, layout.height - box.y - box.height
        assert min(box.x, box.y, right, bottom) >= MAX_OFFSET


def test_the_offset_moves_certificates_and_the_calibration_page_alike():
    moved = Printing.model_validate({"offset_x": "1,5", "offset_y": "-3", "other": "field"})
    for build in (lambda printing: certificates_file([ONE], printing), calibration_file):
        before, after = (lines(build(each)).values() for each in (Printing(offset_x=""), moved))
        for (x, y), new in zip(map(place, before), map(place, after), strict=True):
            assert new == pytest.approx([x + 1.5, y - 3], abs=0.05)


@pytest.mark.parametrize(
    "given", [{"layout": "a5"}, {"paper": "x"}, {"offset_x": "21"}, {"offset_y": "nan"}]
)
def test_unknown_options_are_refused(given):
    with pytest.raises(ValidationError):
        Printing.model_validate(given)


def test_a_long_name_shrinks_and_is_never_cut():
    names = ["Bà A", *(" ".join(["Trung tâm Văn hóa"] * count) for count in (4, 12, 200))]
    found = lines(certificates_file([replace(ONE, recipient=name) for name in names], Printing()))
    sizes = [found[name].runs[0].font.size.pt for name in names]
    assert sizes[0] == LAYOUTS["a4"].boxes["recipient"].size
    assert sizes == sorted(set(sizes), reverse=True)


def test_users_text_stays_text():
    name = '=1+1 <b>&amp;"</w:t>\x00\ud800\nA'
    found = lines(certificates_file([replace(ONE, recipient=name)], Printing()))
    assert '=1+1 <b>&amp;"</w:t>\ufffd\ufffd A' in found


def test_only_a_sandbox_marks_its_certificates_as_void():
    assert SANDBOX_MARK in lines(certificates_file([ONE], Printing(), sandbox=True))
    assert SANDBOX_MARK not in lines(certificates_file([ONE], Printing()))
