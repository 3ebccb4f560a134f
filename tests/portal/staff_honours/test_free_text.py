"""What clerks write in words is read with its year and its level, or is highlighted with a guess that gives nothing."""

import re

import pytest

from tests.portal.staff_honours.example import to_xlsx
from tests.portal.staff_honours.reading import exactly, person_with, read, reviewed_staff
from thidua.honours.records import Entry

LIST = [["Mã", "Họ tên", "Xếp loại 2026"], ["1", "Lê A", "Tốt"]]


def with_guesses(decision="", **sheets):
    """Return the records after each guess was accepted and the user made any *decision*, and the number of highlights."""
    _, doubts = reviewed_staff(**sheets)
    undecided = [doubt.key for doubt in doubts if not doubt.guess]
    assert len(undecided) == bool(decision)
    records, left = reviewed_staff(dict.fromkeys(undecided, decision), **sheets)
    assert all(doubt.guess for doubt in left)
    return records, len(doubts)


def each_year(value, *years):
    return dict.fromkeys(years, value)


@pytest.mark.parametrize(
    ("heading", "text", "field", "expected"),
    [
        ("LĐTT", "2021-2024 (trừ 2022)", "titles", each_year(["LĐTT"], 2021, 2023, 2024)),
        ("LĐTT", "2023→2024", "titles", each_year(["LĐTT"], 2023, 2024)),
        ("LĐTT", "2023 - nay", "titles", each_year(["LĐTT"], 2023, 2024, 2025)),
        ("LĐTT", "2022, 24", "titles", each_year(["LĐTT"], 2022, 2024)),
        ("LĐTT NH 23-24", "x", "titles", {2024: ["LĐTT"]}),
        ("Danh hiệu", "LĐTT 3 năm liền (2022-2024)", "titles", each_year(["LĐTT"], 2022, 2023, 2024)),
        ("Danh hiệu", "2022, 2023: LĐTT, 2024, 2025: GK", "titles", each_year(["LĐTT"], 2022, 2023) | each_year(["GK"], 2024, 2025)),
        ("Danh hiệu", "Năm 2024 đạt LĐTT", "titles", {2024: ["LĐTT"]}),
        ("Danh hiệu 2025", "BK UBND TP; GK Giám đốc", "titles", {2025: ["BK", "GK"]}),
        ("Bằng khen Bộ trưởng", "2019; 2023", "titles", each_year(["BK"], 2019, 2023)),
        ("Bằng khen", "Đang đề nghị 2025", "proposed", {2025: ["BK"]}),
        ("Đánh giá", "2023, 2024: HTXSNV; 2025: HTNV", "classes", each_year("excellent", 2023, 2024) | {2025: "completed", 2026: "good"}),
        ("Các năm HTXSNV", "2022, 2024", "classes", each_year("excellent", 2022, 2024) | {2026: "good"}),
        ("Tự xếp loại 2026", "Xuất sắc", "classes", {2026: "good"}),
        ("Xếp loại quý II", "Xuất sắc", "classes", {2026: "good"}),
        ("Sáng kiến", "2025 (02 đề tài)", "initiatives", {2025: ["office"] * 2, 2026: []}),
        ("Sáng kiến", "Số hóa hiện vật giai đoạn 1945-1975", "initiatives", {2026: ["office"]}),
        ("Sáng kiến", "Đề án chỉnh lý kho đến năm 2030", "initiatives", {2026: ["office"]}),
        ("Số SK", "Chưa có", "initiatives", {2026: []}),
        ("SKKN", "B", "initiatives", {2026: ["office"]}),
        ("Bị KL", "Cảnh cáo (Đảng)", "disciplined", [2026]),
        ("Kỷ luật", "Không bị kỷ luật năm 2026", "disciplined", []),
        ("Ghi chú", "Không bị kỷ luật", "disciplined", []),
        ("Ghi chú", "Nghỉ TS 3-8/2026", "classes", {2026: "good"}),
        ("Ghi chú", "Đề nghị khen; nghỉ 7 ngày", "classes", {2026: "good"}),
        ("Số tháng công tác", 12, "since", None),
        ("Số tháng công tác", 120, "since", 2016),
        ("Ông/Bà", "Bà", "sex", "female"),
        ("LĐTT", "2022; 23; 24", "titles", each_year(["LĐTT"], 2022, 2023, 2024)),
        ("LĐTT", "2022.2023", "titles", each_year(["LĐTT"], 2022, 2023)),
        ("Khen cao", "CSTĐ tỉnh 21-22", "titles", {2022: ["CSTĐ tỉnh"]}),
        ("Danh hiệu 2025", "Không xét LĐTT", "titles", {2025: []}),
        ("Danh hiệu 2025", "Cắt thi đua", "titles", {2025: []}),
        ("XLVC 2025", "HT tốt NV", "classes", {2025: "good", 2026: "good"}),
        ("Xếp loại CL 2025", "HTNV (Đảng viên: HTXS)", "classes", {2025: "completed", 2026: "good"}),
        ("Xếp loại 2025", "Chưa đánh giá", "classes", {2026: "good"}),
        ("SK/ĐT", "SK có phạm vi ảnh hưởng toàn tỉnh", "initiatives", {2026: ["province"]}),
        ("SKKN", "C (cấp trường)", "initiatives", {2026: ["office"]}),
        ("SKKN", "Loại A cấp TP", "initiatives", {2026: ["province"]}),
        ("Sáng kiến", "Có, không đạt", "initiatives", {2026: []}),
        ("Sáng kiến", "Đã nộp, chưa chấm", "initiatives", {2026: []}),
        ("Vi phạm, kỷ luật", "Cảnh cáo", "disciplined", [2026]),
        ("Ghi chú", "Nghỉ hưu từ 01/01/2027", "classes", {2026: "good"}),
        ("Ghi chú", "Phụ trách công tác tuyển dụng", "classes", {2026: "good"}),
        ("CSTĐCS 2025", "☐", "titles", {2025: []}),
        ("Xếp loại chuẩn nghề nghiệp 2025", "Tốt", "classes", {2026: "good"}),
        ("CV", "Kế toán", "post", "Kế toán"),
    ],
)  # fmt: skip
def test_a_cell_that_is_understood_whole_needs_no_question(heading, text, field, expected):
    assert getattr(person_with(heading, text), field) == expected


@pytest.mark.parametrize(
    ("heading", "text", "field", "expected"),
    [
        ("Danh hiệu 2025", "CSTĐ cấp TP", "titles", {2025: ["(CSTĐ cấp TP)"]}),
        ("CSTĐCS 2025", "○", "titles", {2025: []}),
        ("Xác nhận GK", "xem lại", "entries", {"GK": Entry()}),
        ("Giới tính", "N", "sex", ""),
        ("Sáng kiến", "xem sau", "initiatives", {2026: []}),
        ("Tên sáng kiến", "Ko có", "initiatives", {2026: []}),
        ("Danh hiệu 2025", "CSTĐCS (đã thu hồi)", "titles", {2025: []}),
        ("Danh hiệu 2025", "BK UBND TỈNH ĐÃ THU HỒI", "titles", {2025: []}),
        ("Danh hiệu 2025", "BK Tỉnh đoàn", "titles", {2025: ["(BK Tỉnh đoàn)"]}),
        ("Danh hiệu 2025", "BK Bộ CHQS", "titles", {2025: ["(BK Bộ CHQS)"]}),
        ("Danh hiệu năm trước", "LĐTT", "titles", {2025: ["LĐTT"]}),
        ("Xếp loại 2025", "A", "classes", {2026: "good"}),
        ("Xếp loại 2025", "Chưa hoàn thành tốt", "classes", {2026: "good"}),
        ("Sáng kiến 2026", "Kế hoạch tuyển sinh năm 2024", "initiatives", {2026: ["office"]}),
    ],
)  # fmt: skip
def test_a_guess_gives_only_what_was_recognised(heading, text, field, expected):
    [person], asked = with_guesses(DS=[[*LIST[0], heading], [*LIST[1], text]])
    assert (getattr(person, field), asked) == (expected, 1)


@pytest.mark.parametrize(
    ("heading", "text", "decision", "field", "expected"),
    [
        ("Ghi chú", "Bị phạt tù, hưởng án treo", "hold", "on_hold", True),
        ("Ghi chú", "KL khiển trách 3/2026", "2026", "disciplined", [2026]),
        ("Ghi chú", "Cảnh cáo năm 2021 do bỏ trực", "2021", "disciplined", [2021]),
        ("Ghi chú", "Buộc thôi việc", "unappraised", "classes", {2026: "none"}),
        ("Kỷ luật", "Đang xem xét", "hold", "on_hold", True),
        ("Kỷ luật", "Nhắc nhở", "no", "disciplined", []),
        ("Tạm dừng xét", "chờ ý kiến", "yes", "on_hold", True),
        ("Danh hiệu", "CSTĐCS", "2024", "titles", {2024: ["CSTĐCS"]}),
        ("Sáng kiến 2021-2025", "1", "2023", "initiatives", {2023: ["office"]}),
        ("Sáng kiến", "Trưng bày ảo (QĐ 45 ngày 12/11/2023)", "2023", "initiatives", {2023: ["office"], 2026: []}),
    ],
)  # fmt: skip
def test_the_user_decides_where_no_guess_is_safe(heading, text, decision, field, expected):
    [person], asked = with_guesses(decision, DS=[[*LIST[0], heading], [*LIST[1], text]])
    assert (getattr(person, field), asked) == (expected, 1)


@pytest.mark.parametrize(
    "text", ["2021-2024 (trừ 2019)", "4 năm liền (2022-2024)", "2024, 22", "2030 - nay"]
)
def test_years_that_do_not_add_up_are_a_question(text):
    _, [question] = read(to_xlsx({"DS": [[*LIST[0], "LĐTT"], [*LIST[1], text]]}))
    assert "A person's title" in question.problem.en


@pytest.mark.parametrize(
    ("heading", "text", "questions"),
    [
        ("Ngày quyết định", "02/06/2022", 0),
        ("Số quyết định", "12/QĐ-STC ngày 2/6/2022", 0),
        ("Năm kỷ luật", 2022, 0),
        ("Ngày", "02/06/2022", 0),
        ("Ghi chú", "Năm 2022", 1),
    ],
)
def test_a_sanction_takes_its_year_from_its_row(heading, text, questions):
    log = [["Mã", "Hình thức", heading], ["1", "Cảnh cáo", text]]
    [person], asked = with_guesses("2022" * questions, DS=LIST, KL=log)
    assert (person.disciplined, asked) == ([2022], questions)


def test_a_list_of_sanctions_without_years_is_a_question():
    _, [question] = read(to_xlsx({"DS": LIST, "KL": [["Mã", "Hình thức"], ["1", "Cảnh cáo"]]}))
    assert "For which year" in question.problem.en


def test_a_remark_is_about_the_year_of_its_row():
    rows = [
        ["Mã", "Họ tên", "Năm", "Xếp loại", "Ghi chú"],
        ["1", "Lê A", 2024, "Tốt", "Nghỉ ốm 4 tháng"],
        ["1", "Lê A", 2025, "HTNV", "Khiển trách"],
        ["1", "Lê A", 2026, "Tốt"],
    ]
    [person], asked = with_guesses("2025", DS=rows)
    assert (person.disciplined, person.classes[2026], asked) == ([2025], "good", 1)


@pytest.mark.parametrize(
    ("name", "issuer", "title", "questions"),
    [
        ("Chiến sĩ thi đua", "Cấp tỉnh", "CSTĐ tỉnh", 0),
        ("Chiến sĩ thi đua", "Sở Tài chính", "CSTĐCS", 0),
        ("Chiến sĩ thi đua cơ sở", "Bộ Tài chính", "CSTĐCS", 0),
        ("Lao động tiên tiến", "Bệnh viện Phổi", "LĐTT", 0),
        ("Bằng khen", "UBND tỉnh Phú Thọ", "BK", 0),
        ("Bằng khen", "Thủ tướng", "(Bằng khen – Thủ tướng)", 1),
        ("Chiến sĩ thi đua", "UBND thành phố", "(Chiến sĩ thi đua – UBND thành phố)", 1),
        ("Chiến sĩ thi đua", "Cấp thành phố", "(Chiến sĩ thi đua – Cấp thành phố)", 1),
    ],
)
def test_an_award_is_that_of_the_authority_beside_it(name, issuer, title, questions):
    log = [["Mã", "Năm", "Hình thức", "Cấp khen"], ["1", 2025, name, issuer]]
    [person], asked = with_guesses(DS=LIST, KT=log)
    assert (person.titles, asked) == ({2025: [title]}, questions)


def test_a_legend_explains_the_classes_and_a_total_is_no_person():
    rows = [
        ["Họ và", "Tên", "Xếp loại 2026"],
        ["Lê", "An", "B"],
        ["Cộng khoa: 1 người"],
        ["A: Hoàn thành; B: Hoàn thành xuất sắc"],
    ]
    [person] = exactly(DS=rows)
    assert (person.name, person.classes) == ("Lê An", {2026: "excellent"})


def test_a_footnote_is_shown_as_a_remark():
    _, [question] = read(to_xlsx({"DS": [*LIST, ["(*) Đã chuyển công tác"]]}))
    assert "These remarks are not applied" in question.problem.en


@pytest.mark.parametrize(("heading", "questions"), [("Họ tên - Chức vụ", 0), ("Họ tên", 1)])
def test_a_post_after_a_name_is_the_post(heading, questions):
    rows = [[heading, "Xếp loại 2026"], ["Lê A - Giám đốc", "Tốt"], ["Lê B - Lái xe", "Tốt"]]
    records, asked = with_guesses(DS=rows)
    assert [(each.name, each.post) for each in records] == [
        ("Lê A", "Giám đốc"),
        ("Lê B", "Lái xe"),
    ]
    assert asked == questions


@pytest.mark.parametrize(
    ("heading", "text"),
    [("Sáng kiến dự kiến", "1"), ("Xếp loại học kỳ I 2025", "Tốt"), ("Xếp loại quý III", "Tốt")],
)
def test_the_user_decides_about_a_column_whose_heading_qualifies_it(heading, text):
    [person], asked = with_guesses("-", DS=[["Họ tên", heading], ["Lê A", text]])
    assert (person.classes, person.initiatives, asked) == ({}, {}, 1)


def test_sheets_of_other_persons_are_one_list_and_one_choice_makes_them_divisions():
    head = ["Họ tên", "Xếp loại 2026"]
    sheets = {
        "BC": [head, ["Lê A", "Tốt"], ["Lê B", "Tốt"], ["Lê C", "Tốt"]],
        "HD": [head, ["Lê D", "Tốt"], ["Lê E", "HTNV"]],
    }
    records, asked = with_guesses("no", **sheets)
    assert ([each.classes[2026] for each in records], asked) == (["good"] * 4 + ["completed"], 1)
    records, _ = with_guesses("yes", **sheets)
    assert [each.division for each in records[:5]] == ["BC"] * 3 + ["HD"] * 2


@pytest.mark.parametrize(
    ("name", "answer", "titles"),
    [("Lê A", "moi", [{}, {2025: ["GK"]}]), ("Lế Văn A", "0.1", [{2025: ["GK"]}])],
)
async def test_the_person_whom_a_name_means_can_be_chosen_at_its_row(clerk, name, answer, titles):
    sheets = {"DS": LIST, "KT": [["Họ tên", "Năm", "Danh hiệu"], [name, 2025, "GK"]]}
    await clerk.open(to_xlsx(sheets))
    [key] = re.findall(rf'data-answer="([^"]*)" aria-label="“{name}” là"', clerk.page)
    records, _ = reviewed_staff({key: answer}, **sheets)
    assert [each.titles for each in records] == titles


def test_an_award_of_a_division_in_a_list_of_persons_goes_to_the_division():
    person, division = exactly(
        DS=[[*LIST[0], "Phòng"], [*LIST[1], "Văn phòng"]],
        KT=[["Họ tên", "Năm", "Danh hiệu"], ["Tập thể Văn phòng", 2025, "Tập thể LĐXS"]],
    )
    assert (person.titles, division.titles) == ({}, {2025: ["TTLĐXS"]})


def test_each_time_worked_below_a_year_is_highlighted_and_changes_nothing_by_itself():
    head = ["Họ tên", "Xếp loại 2026", "Số tháng công tác"]
    rows = [head, ["Lê A", "Tốt", 12], ["Lê B", "Tốt", 4], ["Lê C", "Tốt", 9]]
    _, [four, _] = reviewed_staff(DS=rows)
    records, _ = reviewed_staff({four.key: "unappraised"}, DS=rows)
    assert [each.classes[2026] for each in records] == ["good", "none", "good"]


def test_who_is_only_in_an_earlier_years_sheet_is_left_out_only_by_the_user():
    head = ["Mã", "Họ tên", "Xếp loại"]
    earlier = [head, LIST[1], ["2", "Lê B", "Tốt"]]
    records, _ = with_guesses("-", **{"2025": earlier, "2026": [head, LIST[1]]})
    assert [each.name for each in records] == ["Lê A"]
