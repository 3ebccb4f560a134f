"""Layouts that offices write are read exactly, and one that allows two readings is a question."""

import io
import zipfile

import pytest

from services.portal.features.importing.score_layouts import ScoreLayouts
from services.portal.features.importing.scores import Scores
from services.portal.features.importing.sentence_case import in_sentence_case, proper_names
from tests.portal.support.imports import (
    account_of,
    questions,
    read_awards,
    read_criteria,
    read_scores,
    read_targets,
    read_units,
    table_of,
    unread_texts,
)
from tests.portal.support.table_files import (
    LETTERHEAD,
    NAMESPACE,
    SIGNATURES,
    docx,
    html,
    pasted,
    rows_of,
    xlsx,
)
from thidua.excel.rules import Named

UNITS, CRITERIA, TARGETS = (
    "TT|Đơn vị|Ghi chú\n",
    "TT|Nội dung|Điểm chuẩn",
    "TT|Chỉ tiêu|ĐVT|Kế hoạch\n",
)
TWO = f"{CRITERIA}\n1|Thu ngân sách|60\n2|Cải cách hành chính|40\n"


def opened(source):
    return account_of(source if isinstance(source, bytes) else pasted(rows_of(source)))


def units(account):
    found = read_units(account)
    return "; ".join(
        f"{u.name}/{found.clusters.get(u.cluster, '')}/{u.office}" for u in found.units
    )


def criteria(account):
    found = read_criteria(account)
    lines = [
        f"{c.code} {c.name_vi} {c.maximum:.0f} {c.guidance or ''}".strip() for c in found.criteria
    ]
    bonuses = [f"{item.points or 0:.0f}/{item.maximum or 0:.0f}" for item in found.adjustment_items]
    return "; ".join([*lines, *bonuses, *([f"≤{found.bonus_cap:.0f}"] if found.bonus_cap else [])])


def scores(account):
    found = read_scores(account, table_of(read_criteria(opened(TWO))))
    return {key: value if isinstance(value, str) else int(value) for key, value in found.items()}


EXACT = {
    "offices above the table": (
        units,
        f"Cụm 1\nCụm trưởng: Xã An; Cụm phó: Xã Ba\n{UNITS}1|Xã An\n2|Xã Ba",
        "Xã An/Cụm 1/chair; Xã Ba/Cụm 1/deputy",
    ),
    "ditto": (
        units,
        "TT|Đơn vị|Cụm|Người đứng đầu\n1|Xã An|1|A\n2|Xã Ba|-nt-|B",
        "Xã An/Cụm 1/; Xã Ba/Cụm 1/",
    ),
    "crosses": (
        units,
        "TT|Đơn vị|Cụm 1|Cụm 2|Cụm trưởng\n1|Xã An|x||✓\n2|Xã Ba||x|",
        "Xã An/Cụm 1/chair; Xã Ba/Cụm 2/",
    ),
    "lettered sections": (
        units,
        f"{UNITS}A|Hành chính\n1|Sở Y tế\nB|Doanh nghiệp\n1|Công ty Hoa",
        "Sở Y tế/Hành chính/; Công ty Hoa/Doanh nghiệp/",
    ),
    "a decision without a table": (
        units,
        docx(
            LETTERHEAD,
            "QUYẾT ĐỊNH",
            "Điều 1. Chia cụm như sau:",
            "Cụm 1 gồm các xã: An, Ba",
            "Điều 2. Quyết định có hiệu lực từ ngày ký.",
            SIGNATURES,
        ),
        "Xã An/Cụm 1/; Xã Ba/Cụm 1/",
    ),
    "footnotes": (
        criteria,
        f"{CRITERIA}\n1|Thu*|6\n2|Chi (1)|4\n* Trừ đất\n(1) Cả năm",
        "1 Thu 6 * Trừ đất; 2 Chi 4 (1) Cả năm",
    ),
    "paragraphs with a title": (
        criteria,
        "BẢNG TIÊU CHÍ\nI. Tài chính (10 điểm)\n1. Thu: 6 điểm. Hụt trừ 2 điểm.\n2. Chi (4đ; đúng hạn)",
        "I.1 Thu 6 Hụt trừ 2 điểm.; I.2 Chi 4 đúng hạn",
    ),
    "bonus items": (
        criteria,
        f"{CRITERIA}|Điểm trừ\n1|Thu|9|2\nII|Điểm thưởng không quá 8 điểm, gồm\n1|Sáng kiến (2 điểm/lần)|6\n2|Cờ|4\n3|Khác (tối đa)|3",
        "1 Thu 9 Điểm trừ: 2; 2/6; 0/4; 0/3; ≤8",
    ),
    "a row for each side": (
        scores,
        f"{CRITERIA}|Sở Tài chính\n1|Thu NS|60\n|Tự chấm||20\n|Cụm chấm||18",
        {"tu-cham/TC/1": 20, "cum-cham/TC/1": 18},
    ),
    "a section for each side": (
        scores,
        "TT|Đơn vị|Thu ngân sách|Phạt\nI|Tự chấm\n1|Sở Tài chính|55\nII|Thẩm định\n1|Sở Tài chính|54|1",
        {"tu-cham/TC/1": 55, "cum-cham/TC/1": 54, "cum-cham/TC/tru-nhap-thay": 1},
    ),
    "stacked sheets": (
        scores,
        "".join(
            f"Sở {name}\n{CRITERIA}|Điểm trừ|Tự chấm\n1|Thu ngân sách|60|{lost}|{60 - lost}\n"
            for name, lost in (("Tài chính", 5), ("Xây dựng", 9))
        ),
        {"tu-cham/TC/1": 55, "tu-cham/XD/1": 51},
    ),
    "numbered units": (
        scores,
        "TT|Đơn vị|Tiêu chí|Tự chấm\n1|Sở Tài chính|Thu ngân sách|55\n||Cải cách hành chính|35\n|Tổng cộng||90",
        {"tu-cham/TC/1": 55, "tu-cham/TC/2": 35},
    ),
    "the reason for a bonus": (
        scores,
        f"Sở Tài chính\n{CRITERIA}|Tự chấm\nII|Điểm thưởng|5\n1|Sáng kiến|3|2",
        {"tu-cham/TC/thuong-nhap-thay": 2, "ghi-chu/TC/thuong-nhap-thay": "Sáng kiến"},
    ),
    "crosses under awards": (
        read_awards,
        "Năm 2023\nTT|Đơn vị|Cờ thi đua|Bằng khen\n1|Xã A|x|2021, 2022",
        [("XA", 2023, "Cờ thi đua"), ("XA", 2021, "Bằng khen"), ("XA", 2022, "Bằng khen")],
    ),
    "units under awards": (
        read_awards,
        "Năm|Cờ thi đua|Bằng khen\n2022|Xã A|Xã B",
        [("XA", 2022, "Cờ thi đua"), ("XB", 2022, "Bằng khen")],
    ),
    "sections of awards": (
        read_awards,
        "Năm 2023\nTT|Đơn vị\nI|Cờ và BK (QĐ 1/QĐ)\n1|Xã A",
        [("XA", 2023, "Cờ"), ("XA", 2023, "BK")],
    ),
    "a decision for each year": (
        read_awards,
        "Đơn vị|2022||2023|\n|Danh hiệu|Số QĐ|Danh hiệu|Số QĐ\nXã A|Cờ|1/QĐ|BK|2/QĐ",
        [("XA", 2022, "Cờ"), ("XA", 2023, "BK")],
    ),
}


@pytest.mark.parametrize(("read", "source", "expected"), EXACT.values(), ids=EXACT)
def test_a_layout_is_read_without_a_question(read, source, expected):
    account = opened(source)
    assert (read(account), questions(account)) == (expected, [])


ONE_UNIT = f"Sở Tài chính\n{CRITERIA}|"


@pytest.mark.parametrize(
    ("read", "source", "asked"),
    [
        (units, f"{UNITS}1|Xã An*", "“*” sau tên"),
        (units, f"{UNITS}1|Xã An (đã giải thể)", "sau tên"),
        (units, f"{UNITS}1|Xã An|Nguyên cụm phó", "Nguyên cụm phó"),
        (units, f"{UNITS}1|Xã An|Cụm trưởng\n2|Xã Ba|Cụm trưởng", "đều được ghi"),
        (units, f"{UNITS}1|Xã An\nGhi chú: Xã An là Cụm phó", "Chưa áp dụng"),
        (units, f"{UNITS}1|Sở Y tế - Sở Nội vụ", "tên của một đơn vị"),
        (units, "Đơn vị|Cụm\nXã An|1\nXã Ba|-", "không thuộc cụm nào"),
        (criteria, docx(rows_of(TWO), "3. Báo cáo: 10 điểm"), "3. Báo cáo"),
        (units, "Khối|Thành viên\nKinh tế|Sở Y tế, Kho bạc, Sở Nội vụ", "một hay nhiều"),
        (units, "TT|Đơn vị|Cụm\n1|Xã An|1\n2|Xã Ba|1\n3|Xã Cao", "không thuộc cụm nào"),
        (
            scores,
            f"{ONE_UNIT}Tự chấm\n1|Thu ngân sách|60\n-|Thu||30\n-|Trừ do chậm||2",
            "cộng lại thành",
        ),
        (scores, f"{ONE_UNIT}Tự chấm|Cụm chấm (%)\n1|Thu ngân sách|60|30|50", "Cụm chấm (%)"),
        (
            scores,
            f"{CRITERIA}|Điểm trừ\n|||Sở Tài chính|Sở Xây dựng\n1|Thu ngân sách|60|3|2",
            "Điểm trừ – Sở",
        ),
        (
            scores,
            f"Điểm của Sở Xây dựng\n{CRITERIA}|Sở Tài chính\n1|Thu ngân sách|60|3",
            "đạt được",
        ),
        (criteria, f"Thang điểm 110\n{TWO}", "Thang điểm 110"),
        (criteria, f"{TWO}3|Thưởng sáng kiến|5", "hay là điểm thưởng"),
        (criteria, f"{TWO}3|Báo cáo (30 điểm)|20", "Tên tiêu chí ghi 30"),
        (criteria, f"{TWO}2.1|Tốt|40\n2.2|Khá|30\n|Tổng|100", "Các dòng dưới"),
        (criteria, f"{TWO}II|Điểm thưởng (5% tổng điểm)", "mức điểm thưởng"),
        (read_targets, f"{TARGETS}1|Tỷ lệ hộ nghèo|%|2", "ít nhất hay nhiều nhất"),
        (read_targets, f"{TARGETS}1|Lúa (nghìn tấn)|tấn|2", "nghìn tấn"),
        (read_targets, f"{TARGETS}I|Không vượt quá\n1|Hồ sơ chờ|hồ sơ|2", "Không vượt quá"),
        (
            read_targets,
            docx("Chỉ tiêu 1 chỉ tính khối sở.", rows_of(f"{TARGETS}1|Lúa|ha|2")),
            "khối sở",
        ),
        (scores, f"{ONE_UNIT}Điểm\n1|Thu ngân sách|60|55", "tự chấm hay do Cụm"),
        (scores, f"{ONE_UNIT}Tự chấm\n1|Chi ngân sách|60|55", "là tiêu chí nào"),
        (
            scores,
            f"{ONE_UNIT}Tự chấm|Điểm trừ\n1|Thu ngân sách|60|55|2",
            "Cột “Điểm trừ”: sổ không đọc",
        ),
        (
            scores,
            f"{ONE_UNIT}Tự chấm|Đề nghị của Khối\n1|Thu ngân sách|60|55|50",
            "Đề nghị của Khối",
        ),
        (scores, f"Sơ kết 6 tháng\n{ONE_UNIT}Tự chấm\n1|Thu ngân sách|60|55", "cả năm"),
        (scores, f"BẢNG ĐIỂM TRỪ\n{ONE_UNIT}Tự chấm\n1|Thu ngân sách|60|5", "đạt được"),
        (read_awards, "Đơn vị|2022\nXã A|Đang đề nghị Cờ", "B2: Danh hiệu"),
        (read_awards, "Đơn vị|Năm|Danh hiệu\nXã A|2021-2023|Cờ", "năm thành tích"),
        (read_awards, "Đơn vị|Năm|Danh hiệu|Ngày\nXã A|2021|Cờ|5/1/2025", "có đúng là của"),
    ],
    ids=lambda value: value if isinstance(value, str) and "\n" not in value else "",
)
def test_what_allows_two_readings_is_a_question(read, source, asked):
    read(account := opened(source))
    assert any(asked in question for question in questions(account))


def test_a_sheet_of_deductions_gives_scores_once_the_user_agrees():
    raw = pasted(
        rows_of(f"Tự chấm: {ONE_UNIT}Điểm trừ\n1|Thu ngân sách|60|5\n2|Cải cách hành chính|40")
    )
    scores(account := opened(raw))
    answered = account_of(raw, {account.doubts[0].key: "co"})
    assert (scores(answered), questions(answered)) == ({"tu-cham/TC/1": 55, "tu-cham/TC/2": 40}, [])


def with_part(raw, name, change):
    target = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(raw)) as old, zipfile.ZipFile(target, "w") as new:
        parts = {part: old.read(part).decode() for part in old.namelist()}
        for part, text in (parts | {name: change(parts.get(name))}).items():
            new.writestr(part, text)
    return target.getvalue()


def test_a_table_in_a_text_box_is_read_once():
    def boxed(text):
        table = text[text.index("<w:tbl>") : text.index("</w:body>")]
        box = f"<w:txbxContent>{table}</w:txbxContent>"
        choices = f"<w:Choice><w:drawing>{box}</w:drawing></w:Choice><w:Fallback>{box}</w:Fallback>"
        return text.replace(
            table, f"<w:p><w:r><w:AlternateContent>{choices}</w:AlternateContent></w:r></w:p>"
        )

    account = opened(with_part(docx(rows_of(TWO)), "word/document.xml", boxed))
    assert (read_criteria(account).total, questions(account)) == (100, [])


def test_a_footnote_is_highlighted_until_it_is_confirmed():
    note = f"<w:footnotes {NAMESPACE}><w:footnote><w:p><w:r><w:t>Còn 50</w:t></w:r></w:p></w:footnote></w:footnotes>"
    raw = with_part(docx(rows_of(TWO)), "word/footnotes.xml", lambda _: note)
    read_criteria(account := opened(raw))
    [question] = questions(account)
    read_criteria(answered := account_of(raw, {account.doubts[0].key: "co"}))
    assert ("Còn 50" in question, questions(answered)) == (True, [])


@pytest.mark.parametrize("save", [xlsx, docx, html])
def test_struck_out_text_is_listed(save):
    [note] = opened(save(rows_of(f"{CRITERIA}\n1|Thu ~tiền đất~|60"))).notes
    assert "tiền đất" in note.vi


def test_a_units_total_adds_up_its_files():
    files = {f"{n}.csv": pasted(rows_of(f"{ONE_UNIT}Tự chấm\n{n}|||{n * 10}")) for n in (1, 2)}
    account = account_of(files)
    found = Scores(account, table_of(read_criteria(opened(TWO))), lambda *_: None)
    for sheet in ScoreLayouts(account, [Named(code="TC", name="Sở Tài chính")], None).sheets():
        found.read(sheet)
    assert found.totals == {("TC", "tu-cham"): 30}


@pytest.mark.parametrize(
    "name", ["Cụm Tây Bắc", "Khối các xã huyện Ba Vì", "Khối các huyện miền núi", "Cụm Đông Anh"]
)
def test_a_name_in_capitals_keeps_its_places(name):
    assert in_sentence_case(name.upper(), proper_names(["UBND xã Đông Anh"])) == name


def test_a_documents_pictures_are_mentioned():
    picture = "<w:p><w:r><w:pict><w:imagedata/></w:pict></w:r></w:p></w:body>"
    raw = with_part(
        docx(rows_of(TWO)), "word/document.xml", lambda xml: xml.replace("</w:body>", picture)
    )
    assert ["hình ảnh" in note.vi for note in opened(raw).notes] == [True]


def test_last_years_column_is_only_confirmed():
    account = opened("TT|Chỉ tiêu|ĐVT|Thực hiện 2024|Kế hoạch 2025\n1|Nợ xấu|%|4|3% hoặc ít hơn")
    assert (read_targets(account), unread_texts(account)) == (["at-most 3 %"], ["4"])


def test_means_and_verdicts_beside_scores_are_only_confirmed():
    rows = "1|Thu NS|60\n|Tự chấm||20|20\n|Cụm chấm||18|18\n|Xếp loại||Tốt"
    account = opened(f"{CRITERIA}|Sở Tài chính|Bình quân\n{rows}")
    assert scores(account) == {"tu-cham/TC/1": 20, "cum-cham/TC/1": 18}
    assert sorted(unread_texts(account)) == ["18", "20", "Tốt"]
